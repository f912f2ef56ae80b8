import { truncateText } from '@synod/protocol/internal/trace';
import { RECORD_KIND_CODES } from '../system/read.ts';
import type { Diagnosis, Verdicts } from '../system/verdicts.ts';
import { formatTime } from '../time-text.ts';
import { explainViolation, type ViolationExplanation } from './explanation.ts';
import { interruptionsOf } from './interruption.ts';
import { type NarratedLine, narratedSentenceOf } from './lines.ts';
import type { Narrator } from './narrator.ts';
import { withFullStop } from './phrases.ts';
import type { ReportedDecision, ReportedStep, ViolationReport } from './report-types.ts';
import { withStall } from './stall.ts';
import {
  describeCircumstance,
  describeFailedStep,
  isRelevant,
  messageOf,
  previousStep,
  sendingSteps,
  unhandledMessages,
} from './step-causes.ts';

const HEADINGS = {
  'goes wrong': 'It goes wrong at',
  'first differs': 'The mutant first differs at',
  'stops here': 'It goes wrong after',
};

const MIN_STEPS = 6;
const MAX_STEPS = 12;
/** The lines of the Why? view in a window of 1280 by 800 pixels, and the characters in a line of each of its parts. */
const SCREEN = { lines: 27.5, paragraph: 54, cell: 21, step: 46 } as const;
const MAX_CAUSES = 50;
const MAX_IN_CYCLE = 3;
const MAX_FAULTS = 2;
const MAX_VALUE = 110;
const MAX_SUMMARY = 200;

/** The width of a text in average characters. Capitals are wider. */
const widthOf = (text: string): number => text.length + 0.4 * (text.match(/[A-Z]/g)?.length ?? 0);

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
    const { summary = '', scenario, facts = [], waits = [], stall } = this.#diagnosis ?? {};
    const { reasons, end } = explanation;
    const { name, kind, about, against } = explanation.property;
    const isSafety = kind === 'always' || kind === 'step';
    const deciding = this.#deciding();
    const isStep = (role: string) => isSafety && (role === 'earlier' || role === 'later');
    const majority = isSafety ? undefined : this.#narrator.health.missingMajority;
    const notes = [
      ...reasons.filter(({ role, isTrigger }) => !isStep(role) && !(isTrigger && deciding)),
      ...(majority ? [{ index: end - 1, text: majority }] : []),
    ];
    const faults = this.#lines
      .filter(
        ({ tone, index }) => (tone === 'fault' || (tone === 'repair' && this.#narrator.unit === 'step')) && index < end,
      )
      .slice(-MAX_FAULTS);
    const culprits = [
      deciding?.index,
      ...reasons.flatMap(({ role, index }) => (isStep(role) ? index : [])),
      against,
      this.#diagnosis?.mutatedSteps.at(-1)?.record,
      ...faults.map(({ index }) => index),
      // Without a deciding step, the steps that last changed the values are the explanation.
      ...(deciding ? [] : [...facts.map(({ record }) => record), ...this.#lostMessages(end)]),
    ];
    const cycleFrom = reasons.find(({ role }) => role === 'end')?.index ?? end;
    const cycle = this.#lines.filter(({ index }) => index >= cycleFrom && index < end).slice(0, MAX_IN_CYCLE);
    const writers = [
      ...facts.map(({ isWrong, record }) => (isWrong || !isSafety ? record : undefined)),
      ...(cycleFrom < end && this.#narrator.unit === 'step' ? unhandledMessages(this.#narrator, end) : []),
      ...cycle.map(({ index }) => index).filter((index) => isRelevant(this.#narrator, index)),
    ];
    const report = {
      ...explanation,
      scenario,
      summary: this.#short(summary, MAX_SUMMARY),
      meaning: about && (kind === 'assertion' || kind === 'progress' ? about : `“${name}” means: ${about}`),
      facts: facts.map((fact) => ({
        ...fact,
        who: this.#short(fact.actor ?? ''),
        label: this.#short(fact.label) + (fact.isAfterRestart ? ' after a restart' : ''),
        value: this.#short(fact.value),
        when: this.#isKept(fact.record) ? this.#when(fact.record) : undefined,
      })),
      waits: waits.map(({ actor, on, reason }) => ({
        who: this.#short(actor),
        on: this.#short(on),
        reason: this.#short(reason),
      })),
      notes: notes.map(({ text, ...note }) => ({
        ...note,
        text: withFullStop(text.replace(/^(the|no) /, (word) => word.charAt(0).toUpperCase() + word.slice(1))),
      })),
      deciding,
      steps: this.#fitting(this.#withCauses(culprits.filter(this.#isKept), writers.filter(this.#isKept)), deciding),
      stepsHeading: 'The steps that matter',
      actors: [],
    };
    return stall ? withStall(report, stall, this.#narrator, (index) => this.#step(index)) : report;
  }

  /** The last messages that a model's run lost. In a short run, each loss may matter. */
  #lostMessages(end: number): number[] {
    const { trace, unit } = this.#narrator;
    const lost = this.#lines.filter(({ index }) => unit === 'step' && index < end && trace.kind(index) === 'drop');
    return lost.slice(-MAX_FAULTS).map(({ index }) => index);
  }

  #isKept = (index: number | undefined): index is number => index !== undefined && index >= this.#narrator.trace.first;
  #when = (index: number): string => formatTime(this.#narrator.trace.at(index), this.#narrator.unit);

  /** Replaces addresses with the names that the story uses, and limits the length. */
  #short = (text: string, most = MAX_VALUE): string =>
    truncateText(text.replaceAll(/\b[\w-]+@[\w-]+/g, this.#narrator.wording.named), most);

  /** The steps just before a step: the one that sent its message, and the previous one of its actor or crashed node. */
  #causesOf(index: number): number[] {
    const { trace, unit } = this.#narrator;
    // In a simulation, the disk may delay a message beyond later steps of its sender.
    if (unit !== 'step') return [];
    const isOfNode = (line: NarratedLine) => line.index < index && trace.node(line.index) === trace.node(index);
    const message = messageOf(this.#narrator, index);
    if (trace.kind(index) === 'crash' && message === undefined)
      return [this.#lines.findLast(isOfNode)?.index].filter(this.#isKept);
    const effects = (trace.kind(index) === 'drop' ? [trace.link(index)] : [message, index]).filter(this.#isKept);
    return effects.map((effect) => previousStep(this.#narrator, effect)).filter(this.#isKept);
  }

  /**
   * Chooses the steps that matter: the culprits, duplicates, direct causes, those of the diagnosis, the writers of the
   * evidence, and notable earlier causes.
   */
  #withCauses(culprits: readonly number[], writers: readonly number[]): readonly number[] {
    const contributing = this.#diagnosis?.contributingSteps?.filter(this.#isKept) ?? [];
    const past = new Set([...culprits, ...writers, ...contributing]);
    for (const index of past) if (past.size < MAX_CAUSES) for (const cause of this.#causesOf(index)) past.add(cause);
    const { hasTemplate, isOnDuplicate } = this.#narrator.wording;
    const direct = culprits.flatMap((index, at) =>
      at === 0 ? this.#causesOf(index) : this.#causesOf(index).slice(0, 1).filter(hasTemplate),
    );
    const mutated = this.#diagnosis?.mutatedSteps.at(-1)?.record ?? -1;
    const affected = [...past].filter((index) => this.#causesOf(index)[0] === mutated).slice(0, 1);
    const messages =
      this.#narrator.unit === 'ms' ? [...past].flatMap((index) => messageOf(this.#narrator, index) ?? []) : [];
    const ranked = new Set([
      ...culprits,
      ...[...past]
        .filter(isOnDuplicate)
        .slice(0, MAX_FAULTS)
        .flatMap((index) => [index, ...this.#causesOf(index).slice(1)]),
      ...direct.slice(0, 1),
      ...contributing,
      ...(this.#diagnosis?.causes?.filter(this.#isKept) ?? []),
      ...affected,
      ...direct,
      ...contributing.flatMap((index) => this.#causesOf(index).slice(0, 1)).filter(hasTemplate),
      ...writers,
      ...[...past].filter(hasTemplate),
      ...past,
      ...messages.flatMap((send) => sendingSteps(this.#narrator, send)),
    ]);
    // Without its crash, an interrupted step would seem to have sent all its messages.
    const withCrashes = [...ranked]
      .map(this.#narrated)
      .flatMap((index) => [...interruptionsOf(this.#narrator, index), index]);
    return [...new Set(withCrashes)].slice(0, MAX_STEPS);
  }

  /** Keeps the most important steps that fit below the deciding step, in the order of the run. */
  #fitting(ranked: readonly number[], deciding: ReportedDecision | undefined): readonly ReportedStep[] {
    const linesOf = (text = '', width: number = SCREEN.paragraph) =>
      text ? Math.ceil(widthOf(text) / width) + 0.35 : 0;
    let used =
      linesOf(deciding?.text) +
      linesOf(deciding?.instead && `${deciding.other}: ${deciding.instead}`) +
      linesOf(deciding?.note);
    for (const { label, actual, expected } of deciding?.rows ?? [])
      used += Math.max(linesOf(label, SCREEN.cell / 2), linesOf(actual, SCREEN.cell), linesOf(expected, SCREEN.cell));
    const steps = ranked
      .map((index) => this.#step(index))
      .filter(({ text }, at) => {
        used += Math.max(1.5, Math.ceil(widthOf(text) / SCREEN.step) + 0.15);
        return at < MIN_STEPS || used <= SCREEN.lines;
      })
      .sort((a, b) => a.index - b.index);
    return steps.map((step, at) =>
      steps.findIndex(({ text }) => text === step.text) < at
        ? { ...step, text: step.text.replace(/\.$/, ' (again).') }
        : step,
    );
  }

  /** The record whose sentence stands for a record: itself if it is a step, or else the nearest at the same time. */
  #narrated = (index: number): number => {
    const { trace } = this.#narrator;
    const sameTime = trace.kind(index) === 'transition' ? [] : this.#lines.filter(({ at }) => at === trace.at(index));
    return (sameTime.findLast((each) => each.index <= index) ?? sameTime[0])?.index ?? index;
  };

  #step(index: number): ReportedStep {
    const { trace, wording } = this.#narrator;
    const failure = describeFailedStep(this.#narrator, index);
    if (failure) return { index, when: this.#when(index), text: truncateText(failure, MAX_SUMMARY) };
    const mutated = this.#diagnosis?.mutatedSteps.find(({ record }) => record === index);
    const line =
      trace.kind(index) === 'transition'
        ? wording.stepAt(index, mutated)
        : this.#lines.findLast((each) => each.index === index);
    const text = line ? narratedSentenceOf(line) : `${trace.node(index)}: ${trace.kind(index)} ${trace.label(index)}`;
    return {
      index,
      when: this.#when(index),
      text: text.replace(/\.$/, () => `${describeCircumstance(this.#narrator, index, text)}.`),
    };
  }

  #deciding(): ReportedDecision | undefined {
    const { deciding, mutatedSteps: [first, ...later] = [] } = this.#diagnosis ?? {};
    if (!deciding || !this.#isKept(deciding.record)) return undefined;
    const { record, comparedWith, rows, note } = deciding;
    const step = first?.original && this.#narrator.wording.stepAt(record, first);
    const last = later.at(-1);
    const again = last
      ? ` The mutant differs ${later.length > 1 ? `${later.length} more times, last` : 'again'} at ${this.#when(last.record)}.`
      : '';
    // Any of several differences may be harmless. Without one, the run lacks a step that the original would take.
    const mark = comparedWith === 'passing' || (first && !last) ? 'goes wrong' : first ? 'first differs' : 'stops here';
    return {
      ...this.#step(this.#narrated(record)),
      index: record,
      mark,
      heading: `${HEADINGS[mark]} ${this.#when(record)}`,
      other: comparedWith === 'original' ? 'Correct protocol' : 'Passing run',
      instead: step?.instead && `${step.who} ${step.instead}`,
      rows: rows.map(({ label, actual, expected }) => ({
        label: this.#short(label),
        actual: this.#short(actual),
        expected: this.#short(expected),
      })),
      note: comparedWith === 'original' ? `The bug: ${note}${again}` : note,
      message: this.#narrator.wording.isOnDuplicate(record)
        ? this.#narrator.wording.before(record, RECORD_KIND_CODES.deliver)
        : messageOf(this.#narrator, record),
    };
  }
}
