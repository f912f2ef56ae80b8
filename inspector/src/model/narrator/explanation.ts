import type { TraceStore } from '../store/trace-store.ts';
import { RECORD_KIND_CODES } from '../system/read.ts';
import { type Diagnosis, type JudgedProperty, mainViolation, type Verdicts } from '../system/verdicts.ts';
import { formatTime, type TimeUnit } from '../time-text.ts';
import { type Claim, commonStates, describeClaim } from './claims.ts';
import { stateDifference } from './effects.ts';
import { blocksLink } from './faults.ts';
import { isInState, phrasebookOf, stateKeys } from './phrasebook.ts';
import { withFullStop } from './phrases.ts';
import { RecordDescriber } from './wording.ts';

/** A claim, and its part in an explanation. */
type Reason = Claim & {
  readonly role: 'earlier' | 'later' | 'fault' | 'message' | 'end';
  /** Whether it only names the message of the last step, which need not be a cause. */
  readonly isTrigger?: boolean;
};

/** One part of an explanation. `text` is its claim as a clause, without a full stop. */
export type ViolationReason = Reason & { readonly text: string };

/** Why a run violates a property. */
export interface ViolationExplanation {
  /** The headline, such as `Agreement is violated.` */
  readonly verdict: string;
  /** The reasons as sentences. */
  readonly text: string;
  readonly reasons: readonly ViolationReason[];
  readonly property: JudgedProperty;
  /** The number of records up to the end of the violating step. */
  readonly end: number;
}

/** Maximum number of records searched before a violation. */
const MAX_BACK = 20_000;
/** Maximum number of groups of stuck actors reported. */
const MAX_STAYS = 4;

/**
 * Explains a run's violation. Names the violating step, the earlier step that it conflicts with, and what
 * happened between the two.
 */
export function explainViolation(
  trace: TraceStore,
  verdicts: Verdicts | undefined,
  unit: TimeUnit,
): ViolationExplanation | undefined {
  const property = mainViolation(verdicts);
  const [from = 0, end = 0] = property?.at ?? [];
  if (!verdicts || !property || end > trace.length || end <= trace.first) return undefined;
  const reasons = new Explainer(trace, unit, end, verdicts.diagnosis).reasons(
    property,
    Math.max(trace.first, from),
    verdicts,
  );
  const textsOf = (isMessage: boolean) =>
    reasons.filter(({ role }) => (role === 'message') === isMessage).map(({ text }) => text);
  const text = [textsOf(false).join('; '), ...textsOf(true)].filter(Boolean).map(withFullStop).join(' ');
  // An assertion's name is its message, which does not work as a sentence's subject.
  const name =
    property.kind === 'assertion'
      ? 'An assertion'
      : property.kind === 'progress'
        ? `The goal “${property.name}”`
        : property.name;
  return { verdict: `${name} is violated.`, text, reasons, property, end };
}

class Explainer {
  readonly #trace: TraceStore;
  readonly #unit: TimeUnit;
  readonly #wording: RecordDescriber;
  /** The indexes of the records to search, ascending. */
  readonly #near: readonly number[];
  readonly #diagnosis: Diagnosis | undefined;

  constructor(trace: TraceStore, unit: TimeUnit, end: number, diagnosis: Diagnosis | undefined) {
    this.#diagnosis = diagnosis;
    this.#trace = trace;
    this.#unit = unit;
    this.#wording = new RecordDescriber(trace, unit);
    const first = Math.max(trace.first, end - MAX_BACK);
    this.#near = Array.from({ length: end - first }, (_, at) => first + at);
  }

  reasons(property: JudgedProperty, from: number, verdicts: Verdicts): readonly ViolationReason[] {
    return this.#claims(property, from, verdicts).map((reason) => ({ ...reason, text: this.#describe(reason) }));
  }

  #describe = (claim: Claim): string =>
    describeClaim(claim, { wording: this.#wording, when: this.#when, step: (index) => this.#describeStep(index) });

  #claims(property: JudgedProperty, from: number, { history, circleFrom }: Verdicts): readonly Reason[] {
    const last = this.#near.at(-1) ?? from;
    if (property.kind === 'eventually' || property.kind === 'progress') return this.#ofLiveness(last, circleFrom);
    if (property.kind === 'leadsTo') return [...this.#awaitedSince(property), ...this.#ofLiveness(last, circleFrom)];
    if (property.kind === 'deadlock') return this.#ofLiveness(last, last + 1);
    if (property.kind === 'assertion') return this.#ofFailure(property, last);
    const offending = history?.operations.filter(({ offends, stuck }) => offends || stuck) ?? [];
    if (property.kind === 'linearizable' && offending.length > 0) {
      const begun = offending.filter(({ records: [invoked] }) => invoked <= last);
      // One operation alone shows no conflict.
      const latest = (begun.length > 1 ? begun : offending).slice(-3);
      const reasons = latest.map(
        ({ client, input, output, stuck, records: [invoked, index = invoked] }): Reason => ({
          role: stuck ? 'later' : 'earlier',
          kind: 'operation',
          index,
          client,
          input,
          output,
        }),
      );
      return [...reasons, { role: 'fault', kind: 'unordered', index: last }];
    }
    // A replay file gives only the violation's last record, so also accept a step with the same timestamp.
    const isOfMoment = (index: number) => property.kind === 'always' && this.#trace.at(index) === this.#trace.at(last);
    const isStep = (index: number) =>
      (index >= from || isOfMoment(index)) && this.#is(index, RECORD_KIND_CODES.transition);
    const later = this.#near.findLast(isStep);
    if (later !== undefined) return this.#ofStep(property, later);
    return [
      { role: 'later', kind: 'violated', index: last, message: property.message },
      ...this.#faults(last + 1, () => true),
    ];
  }

  /** Says since when the goal of a `leadsTo` property is awaited. */
  #awaitedSince({ changes }: JudgedProperty): readonly Reason[] {
    const [records] = changes?.at(-1) ?? [];
    if (records === undefined) return [];
    const index = Math.max(0, records - 1);
    return [{ role: 'earlier', kind: 'awaited', index }];
  }

  #ofLiveness(last: number, circleFrom: number | undefined): readonly Reason[] {
    const index = Math.min(circleFrom ?? last, last);
    const end: Claim =
      circleFrom !== undefined && circleFrom <= last
        ? { kind: 'repeats', index, until: last }
        : { kind: circleFrom === undefined ? 'unreached' : 'halts', index };
    const stays = circleFrom === undefined ? [] : this.#stays(circleFrom, last);
    return [{ role: 'end', ...end }, ...stays, ...this.#faults(last, () => true)];
  }

  /** Reports the states that running actors never leave after record `from`: `n1 and n2 stay in prepared`. */
  #stays(from: number, last: number): readonly Reason[] {
    const trace = this.#trace;
    const steps = this.#near
      .filter((at) => at >= from)
      .map((at) => trace.peekRecord(at))
      .filter((record) => record.type === 'transition');
    const byState = new Map<string, { states: string[]; actors: string[] }>();
    const all = Object.values(trace.systemAt(last + 1)).flatMap((node) => Object.values(node.actors));
    for (const { address, state, phase } of all) {
      const name = this.#wording.named(address);
      // Skip auxiliary actors, which would crowd out each node's main actor.
      if (phase !== 'running' || name === address) continue;
      const passed = steps.flatMap((step) => (step.actor === address ? [step.state] : []));
      const states = commonStates([state, ...passed]);
      const actors = [...(byState.get(`${states}`)?.actors ?? []), address];
      if (states.length > 0) byState.set(`${states}`, { states, actors });
    }
    return [...byState.values()]
      .slice(0, MAX_STAYS)
      .map((each) => ({ role: 'fault', kind: 'stays', index: last, ...each }));
  }

  /**
   * Explains a failed assertion.
   * A step that throws has no transition record, only the triggering message and the crash.
   */
  #ofFailure({ message = '' }: JudgedProperty, last: number): readonly Reason[] {
    const index = this.#near.findLast(
      (at) => this.#is(at, RECORD_KIND_CODES.crash) && this.#trace.at(at) === this.#trace.at(last),
    );
    const record = index === undefined ? undefined : this.#trace.peekRecord(index);
    if (index === undefined || record?.type !== 'crash' || record.actor === undefined)
      return [{ role: 'later', kind: 'violated', index: last, message }];
    const { actor, reason } = record;
    const delivery = this.#wording.before(index, RECORD_KIND_CODES.deliver);
    const trigger = delivery > this.#wording.before(index, RECORD_KIND_CODES.transition) ? this.#trigger(delivery) : [];
    return [{ role: 'later', kind: 'failed', index, actor, reason }, ...this.#faults(index, () => true), ...trigger];
  }

  #ofStep({ against, kind }: JudgedProperty, later: number): readonly Reason[] {
    const trace = this.#trace;
    const isKept = against !== undefined && against >= trace.first && against < later;
    const earlier = isKept ? against : kind === 'step' ? this.#lastChange(later) : undefined;
    const steps: Reason[] = [
      ...(earlier === undefined ? [] : [{ role: 'earlier', kind: 'step', index: earlier } as const]),
      { role: 'later', kind: 'step', index: later },
    ];
    // A mutant's cause is known, so the faults and messages around the last step would only mislead.
    if (this.#diagnosis?.deciding?.comparedWith === 'original') return steps;
    const one = trace.node(earlier ?? later);
    const other = trace.node(later);
    const partition = this.#partition(later, one, other);
    const unheard = one === other || earlier === undefined ? [] : this.#unheard(earlier, later);
    const faults = partition ?? this.#faults(later, (index) => this.#is(index, RECORD_KIND_CODES.crash));
    const messages =
      unheard.length > 0 ? unheard : this.#trigger(this.#wording.before(later, RECORD_KIND_CODES.receive));
    return [...steps, ...faults, ...messages];
  }

  #is = (index: number, kind: number): boolean => this.#trace.number('kind', index) === kind;
  #when = (index: number): string => formatTime(this.#trace.at(index), this.#unit);
  #who = (index: number): string => this.#wording.named(this.#trace.actor(index));

  /** Describes a step: `c committed at step 9`. */
  #describeStep(step: number): string {
    const before = this.#wording.stateBefore(step);
    const after = this.#trace.state(step);
    const chart = this.#wording.actorOf(this.#trace.actor(step))?.chart;
    const book = chart && phrasebookOf(chart);
    const outcomes = Object.entries(book?.view.story?.outcomes ?? {});
    const outcome = outcomes.find(
      ([path]) => isInState(stateKeys(after), path) && !isInState(stateKeys(before), path),
    )?.[1];
    const phrase = book?.step(before, after, this.#trace.taken(step));
    if (book && phrase?.sentence && outcome === undefined) {
      const { who, text } = this.#wording.stepAt(
        step,
        this.#diagnosis?.mutatedSteps.find(({ record }) => record === step),
      );
      return `${who} ${text.slice(0, -1)} (${this.#when(step)})`;
    }
    const changes = this.#wording.changes(step);
    const other = changes ? `set ${changes}` : `received ${this.#trace.label(step)}`;
    const action = outcome ?? (before === after ? other : `went to ${stateDifference(after, before)}`);
    return `${this.#who(step)} ${action} at ${this.#when(step)}`;
  }

  /** The actor's latest earlier step that changed any of the same fields. */
  #lastChange(step: number): number | undefined {
    const fieldsOf = (index: number): readonly string[] => {
      const record = this.#trace.peekRecord(index);
      return record.type === 'transition' ? Object.keys(record.changed) : [];
    };
    const fields = fieldsOf(step);
    const actor = this.#trace.actor(step);
    const own = this.#near.filter(
      (at) => at < step && this.#is(at, RECORD_KIND_CODES.transition) && this.#trace.actor(at) === actor,
    );
    return own.findLast((index) => fieldsOf(index).some((field) => fields.includes(field)));
  }

  /** The partition that separates two nodes at a step. */
  #partition(step: number, a: string, b: string): readonly Reason[] | undefined {
    const isPartition = (at: number) =>
      at < step && this.#is(at, RECORD_KIND_CODES.fault) && this.#trace.label(at) === 'partition';
    const index = this.#near.findLast(isPartition);
    const record = index === undefined ? undefined : this.#trace.peekRecord(index);
    if (index === undefined || record?.type !== 'fault' || record.phase !== 'begin' || a === b) return undefined;
    const isCut = blocksLink(record.fault, a, b);
    const isCutBack = blocksLink(record.fault, b, a);
    if (!isCut && !isCutBack) return undefined;
    const [from, to] = isCut ? [a, b] : [b, a];
    return [{ role: 'fault', kind: 'separated', index, from, to, isMutual: isCut && isCutBack }];
  }

  /** The last crashes and faults before a record. */
  #faults(before: number, counts: (index: number) => boolean): readonly Reason[] {
    const found = new Map<string, Claim>();
    for (const index of this.#near) {
      const isFault = this.#is(index, RECORD_KIND_CODES.fault) && this.#trace.label(index) === 'partition';
      if (index >= before || !(isFault || this.#is(index, RECORD_KIND_CODES.crash)) || !counts(index)) continue;
      const record = this.#trace.peekRecord(index);
      const claim: Claim =
        record.type === 'crash' ? { kind: 'crashed', index, node: record.node } : { kind: 'split', index };
      // Each node has a record of the same partition.
      if (record.type !== 'fault' || record.phase === 'begin') found.set(this.#describe(claim), claim);
    }
    return [...found.values()].slice(-2).map((claim) => ({ role: 'fault', ...claim }));
  }

  /**
   * Reports the messages from the actor of step `earlier` that had not reached the actor of step `later` by that
   * step.
   */
  #unheard(earlier: number, later: number): readonly Reason[] {
    const trace = this.#trace;
    const sends = this.#near.filter(
      (at) =>
        at < later &&
        this.#is(at, RECORD_KIND_CODES.send) &&
        trace.actor(at) === trace.actor(earlier) &&
        trace.other(at) === trace.actor(later),
    );
    const hasArrived = (send: number, end = trace.link(send)) =>
      end >= 0 && end < later && this.#is(end, RECORD_KIND_CODES.deliver);
    const missed = sends.slice(sends.findLastIndex((send) => hasArrived(send)) + 1);
    const [index] = missed;
    if (index === undefined) return [];
    const others = [...new Set(missed.map(trace.label))].filter((type) => type !== trace.label(index));
    return [{ role: 'message', kind: 'unheard', index, until: later, others }];
  }

  /** Reports the message that triggered a step, given its arrival record. */
  #trigger(arrival: number): readonly Reason[] {
    const index = arrival < 0 ? -1 : this.#trace.link(arrival);
    if (index < this.#trace.first) return [];
    return [{ role: 'message', kind: 'trigger', index, isTrigger: true }];
  }
}
