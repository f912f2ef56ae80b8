import { truncateText } from '@synod/protocol';
import { RECORD_KIND_CODES } from '../system/read.ts';
import type { ComparedValue, DescribedFact, Diagnosis, Verdicts } from '../system/verdicts.ts';
import { formatTime } from '../time-text.ts';
import { explainViolation, type ViolationExplanation } from './explanation.ts';
import { type NarratedLine, narratedSentenceOf } from './lines.ts';
import type { Narrator } from './narrator.ts';
import { withFullStop } from './phrases.ts';

/** A sentence about one record. */
export interface ReportedStep {
  readonly index: number;
  readonly when: string;
  readonly text: string;
}

/** The deciding step, beside what a correct run does. */
export interface ReportedDecision extends ReportedStep {
  /** The heading for the correct run. */
  readonly other: string;
  /** What the original protocol does, as a sentence. */
  readonly instead: string | undefined;
  readonly rows: readonly ComparedValue[];
  readonly note: string;
  /** The `send` record of the message that triggered the step. */
  readonly message: number | undefined;
}

/** All that the page and the terminal say about a violation. */
export interface ViolationReport extends ViolationExplanation {
  /** The evidence in one sentence; empty if there is none. */
  readonly summary: string;
  readonly scenario: string | undefined;
  readonly meaning: string | undefined;
  readonly facts: readonly (DescribedFact & { readonly who: string; readonly when: string | undefined })[];
  readonly waits: readonly { readonly who: string; readonly on: string; readonly reason: string }[];
  /** The reasons that `steps` does not cover, such as a cycle or a message that never arrived. */
  readonly notes: readonly Omit<ReportedStep, 'when'>[];
  readonly deciding: ReportedDecision | undefined;
  /** The steps that matter, in order. */
  readonly steps: readonly ReportedStep[];
}

const MAX_STEPS = 6;
const MAX_CAUSES = 50;
const MAX_FAULTS = 2;
const MAX_VALUE = 110;
const MAX_SUMMARY = 200;

/** Describes a mutant's steps by what they did, because the story's templates describe the original. */
export function linesWithMutations(
  { lines, wording, trace }: Narrator,
  verdicts: Verdicts | undefined,
): readonly NarratedLine[] {
  const mutated = new Map(verdicts?.diagnosis?.mutatedSteps.map((step) => [step.record, step]));
  if (mutated.size === 0) return lines;
  return lines.map((line) => {
    const step = line.tone !== 'routine' && line.index >= trace.first && mutated.get(line.index);
    if (!step || trace.kind(line.index) !== 'transition') return line;
    return { ...line, detail: undefined, others: [], ...wording.stepAt(line.index, step) };
  });
}

/** Builds the report on a run's violation. */
export function reportViolation(narrator: Narrator, verdicts: Verdicts | undefined): ViolationReport | undefined {
  const explanation = explainViolation(narrator.trace, verdicts, narrator.unit);
  return explanation && new Reporter(narrator, verdicts?.diagnosis).report(explanation);
}

class Reporter {
  readonly #narrator: Narrator;
  readonly #lines: readonly NarratedLine[];
  readonly #diagnosis: Diagnosis | undefined;

  constructor(narrator: Narrator, diagnosis: Diagnosis | undefined) {
    this.#narrator = narrator;
    this.#lines = narrator.lines.filter(({ tone, index }) => tone !== 'routine' && this.#isKept(index));
    this.#diagnosis = diagnosis;
  }

  report(explanation: ViolationExplanation): ViolationReport {
    const { summary = '', scenario, facts = [], waits = [] } = this.#diagnosis ?? {};
    const {
      property: { name, kind, about, against },
      reasons,
      end,
    } = explanation;
    const isSafety = kind === 'always' || kind === 'step';
    const deciding = this.#deciding();
    const isStep = (role: string) => isSafety && (role === 'earlier' || role === 'later');
    const majority = isSafety ? undefined : this.#narrator.health.missingMajority;
    const notes = [
      ...reasons.filter(({ role, isTrigger }) => !isStep(role) && !(isTrigger && deciding)),
      ...(majority ? [{ index: end - 1, text: majority }] : []),
    ];
    const faults = this.#lines.filter(({ tone, index }) => tone === 'fault' && index < end).slice(-MAX_FAULTS);
    const culprits = [
      deciding?.index,
      ...reasons.flatMap(({ role, index }) => (isStep(role) ? index : [])),
      against,
      ...faults.map(({ index }) => index),
    ];
    const writers = facts.map(({ isWrong, record }) => (isWrong || !isSafety ? record : undefined));
    return {
      ...explanation,
      scenario,
      summary: this.#short(summary, MAX_SUMMARY),
      meaning: about && (kind === 'assertion' || kind === 'progress' ? about : `“${name}” means: ${about}`),
      facts: facts.map((fact) => ({
        ...fact,
        who: this.#short(fact.actor ?? ''),
        label: this.#short(fact.label),
        value: this.#short(fact.value),
        when: this.#isKept(fact.record) ? this.#when(fact.record) : undefined,
      })),
      waits: waits.map(({ actor, on, reason }) => ({
        who: this.#short(actor),
        on: this.#short(on),
        reason: this.#short(reason),
      })),
      notes: notes.map(({ index, text }) => ({
        index,
        text: withFullStop(text.replace(/^(the|no) /, (word) => word.charAt(0).toUpperCase() + word.slice(1))),
      })),
      deciding,
      steps: this.#withCauses(culprits.filter(this.#isKept), writers.filter(this.#isKept)).map((index) =>
        this.#step(index),
      ),
    };
  }

  #isKept = (index: number | undefined): index is number => index !== undefined && index >= this.#narrator.trace.first;
  #when = (index: number): string => formatTime(this.#narrator.trace.at(index), this.#narrator.unit);

  /** Replaces addresses with the names that the story uses, and limits the length. */
  #short = (text: string, most = MAX_VALUE): string =>
    truncateText(text.replaceAll(/\b[\w-]+@[\w-]+/g, this.#narrator.wording.named), most);

  /** The `send` record of the message that a step received. */
  #messageOf(index: number): number | undefined {
    const { trace, wording } = this.#narrator;
    const receive = trace.kind(index) === 'transition' ? wording.before(index, RECORD_KIND_CODES.receive) : -1;
    return [receive < 0 ? -1 : trace.link(receive)].find(this.#isKept);
  }

  /** The steps just before a step: the one that sent its message, and the previous one of its actor or crashed node. */
  #causesOf(index: number): number[] {
    const { trace, wording, unit } = this.#narrator;
    // In a simulation, the disk may delay a message beyond later steps of its sender.
    if (unit !== 'step') return [];
    const isOfNode = (line: NarratedLine) => line.index < index && trace.node(line.index) === trace.node(index);
    if (trace.kind(index) === 'crash') return [this.#lines.findLast(isOfNode)?.index].filter(this.#isKept);
    const effects = [this.#messageOf(index), index].filter(this.#isKept);
    return effects.map((effect) => wording.before(effect, RECORD_KIND_CODES.transition)).filter(this.#isKept);
  }

  /** Chooses the steps that matter: the culprits, their direct causes, the writers of the evidence, and notable earlier causes. */
  #withCauses(culprits: readonly number[], writers: readonly number[]): readonly number[] {
    const past = new Set([...culprits, ...writers]);
    for (const index of past) if (past.size < MAX_CAUSES) for (const cause of this.#causesOf(index)) past.add(cause);
    const direct = culprits.flatMap((index, at) => this.#causesOf(index).slice(0, at === 0 ? 2 : 1));
    const ranked = new Set([
      ...culprits,
      ...direct,
      ...writers,
      ...[...past].filter(this.#narrator.wording.hasTemplate),
      ...past,
    ]);
    return [...ranked].slice(0, MAX_STEPS).sort((a, b) => a - b);
  }

  #step(index: number): ReportedStep {
    const { trace, wording } = this.#narrator;
    const mutated = this.#diagnosis?.mutatedSteps.find(({ record }) => record === index);
    const sameTime = this.#lines.filter(({ at }) => at === trace.at(index));
    const line =
      trace.kind(index) === 'transition'
        ? wording.stepAt(index, mutated)
        : (sameTime.findLast((each) => each.index <= index) ?? sameTime[0]);
    const text = line ? narratedSentenceOf(line) : `${trace.node(index)}: ${trace.kind(index)} ${trace.label(index)}`;
    return { index, when: this.#when(index), text };
  }

  #deciding(): ReportedDecision | undefined {
    const { deciding, mutatedSteps: [first, ...later] = [] } = this.#diagnosis ?? {};
    if (!deciding || !this.#isKept(deciding.record)) return undefined;
    const { record, comparedWith, rows, note } = deciding;
    const step = first?.original && this.#narrator.wording.stepAt(record, first);
    const last = later.at(-1);
    const again = last
      ? ` It recurs ${later.length > 1 ? `${later.length} times, last ` : ''}at ${this.#when(last.record)}.`
      : '';
    return {
      ...this.#step(record),
      other: comparedWith === 'original' ? 'Correct protocol' : 'Passing run',
      instead: step?.instead && `${step.who} ${step.instead}`,
      rows: rows.map(({ label, actual, expected }) => ({
        label: this.#short(label),
        actual: this.#short(actual),
        expected: this.#short(expected),
      })),
      note: comparedWith === 'original' ? `The bug: ${note}${again}` : note,
      message: this.#messageOf(record),
    };
  }
}

/** A report as lines of text. The first is the headline. */
export function reportLines({
  verdict,
  summary,
  meaning,
  scenario,
  facts,
  waits,
  notes,
  deciding,
  steps,
}: ViolationReport): string[] {
  const section = (title: string, lines: readonly string[]) =>
    lines.length > 0 ? [title, ...lines.map((line) => `  ${line}`)] : [];
  return [
    `${verdict} ${summary}`.trimEnd(),
    ...(meaning ? [meaning] : []),
    ...(scenario ? [`The intended scenario: ${scenario}`] : []),
    ...section('What is wrong:', [
      ...facts.map(
        ({ isWrong, who, label, value, when }) =>
          `${isWrong ? '!' : '·'} ${who && `${who} `}${label}: ${value}${when ? ` (${when})` : ''}`,
      ),
      ...notes.map(({ text }) => text),
    ]),
    ...section(
      'Who waits for whom:',
      waits.map(({ who, on, reason }) => `${who} waits for ${on}: ${reason}.`),
    ),
    ...(deciding
      ? section(`It goes wrong at ${deciding.when}: ${deciding.text}`, [
          ...(deciding.instead ? [`${deciding.other}: ${deciding.instead}`] : []),
          ...deciding.rows.map(
            ({ label, actual, expected }) => `${label}: ${actual} | ${deciding.other.toLowerCase()}: ${expected}`,
          ),
          deciding.note,
        ])
      : []),
    ...section(
      'The steps that matter:',
      steps.map(({ when, text }) => `${when}  ${text}`),
    ),
  ];
}
