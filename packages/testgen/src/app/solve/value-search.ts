import { isPlain, isPlainObject } from '@synod/protocol/internal/values';
import type { DecisionCall } from '@synod/statechart/internal';
import { contextFactoryOf, functionsOn, machineAndDescendants, unlessThrown } from '@synod/statechart/internal';
import { ANY_FIELD } from '../../code/source.ts';
import { tryReadProperty } from '../../code/term.ts';
import type { Condition } from '../../conditions/tap.ts';
import { type DecisionTrace, traceDecision } from '../../payloads/decisions/trace.ts';
import { ordersOf } from '../../payloads/orders.ts';
import { hintsIn, leavesOf, substitutionsOf, variationsOf } from '../../payloads/vary.ts';
import { constantsUsedBy, membersUsedBy } from '../../summary/used.ts';
import { asRecord } from '../../values/as-record.ts';
import { distinctByValue, structuralKey } from '../../values/identity.ts';
import { entryOf } from '../../values/memoize.ts';
import {
  addReads,
  type ConditionRecord,
  type DecisionRecord,
  isOneTest,
  isPreempted,
  noReads,
  type Reads,
  recordCondition,
  relatedTo,
} from '../model/decisions.ts';
import { INIT } from './origins.ts';
import type { ChosenPayload } from './sampled.ts';

/** The most values to add for one condition and payload. */
const MAX_ADDED = 4;
/** The number of samples that are varied. */
const BASES = 3;
/** The most orders of related fields to try for one payload. */
const MAX_ORDERS = 2_000;

/** The effect of one value on the decision. */
interface Trial {
  /** Whether the step evaluates the condition, or changes a field that it reads. */
  readonly isRelevant: boolean;
  readonly hasFailed: boolean;
  /** An evaluation in the step itself that has the wanted outcome. */
  readonly real: DecisionTrace | undefined;
  /** An earlier evaluation that would have the wanted outcome with the step's event, or with its context changes. */
  readonly supposed: DecisionTrace | undefined;
}

/** Searches for values that give a condition the outcome that it has never had. */
export class ValueSearch {
  /** Whether some value gives the outcome, even if no run may bring it to the decision. */
  #isPossible = false;
  /** Whether an earlier transition takes the event for each such value. */
  #isPreempted = true;
  /** Whether the steps store only parts of their payloads in the condition's fields. Undefined until one stores. */
  #storesCopies: boolean | undefined;
  /** The fields that each condition has read in the trials. */
  readonly #reads = new Map<Condition, Reads>();
  readonly found: (readonly [ChosenPayload, unknown])[] = [];
  readonly #decision: DecisionRecord;
  readonly #record: ConditionRecord;
  /** A call of each guard of the same machine. */
  readonly #guards: readonly DecisionCall[];
  readonly #signatures = new Set<string>();

  /** `calls` has one call of each decision of the app. */
  constructor(decision: DecisionRecord, record: ConditionRecord, calls: readonly DecisionCall[]) {
    this.#decision = decision;
    this.#record = record;
    this.#guards = calls.filter((each) => each.decision.machine === decision.first.decision.machine && each.snapshot);
    for (const { condition, fields, payload } of decision.conditions.values())
      addReads(entryOf(this.#reads, condition, noReads), fields, payload);
  }

  /** Whether values have the outcome, but an earlier transition takes the event for each of them. */
  get isPreempted(): boolean {
    return this.#isPossible && this.#isPreempted;
  }

  /**
   * Whether the tried values stand for all others. `isDirect` says that the payloads reach the condition without an
   * operator. `isSimple` adds that the decision only compares them.
   */
  isRuledOut(isSimple: boolean, isDirect: boolean): boolean {
    const related = relatedTo(this.#record, this.#reads);
    // If all compare one field with a constant, one value stands for all between two constants.
    const areBounds = related.every((each) => each.isSimple && !each.isRelation);
    const areOneTest = related.every((each) => isOneTest(each, this.#record.condition));
    const isCopied = isDirect && (this.#storesCopies ?? this.#record.payload.size > 0);
    return isCopied && (this.#isPossible ? areBounds || areOneTest : isSimple && areBounds);
  }

  /** Tries a payload's samples, and returns whether any of them affects the condition. */
  isAffectedBy(payload: ChosenPayload): boolean {
    const trials = payload.tried.map((value) => this.#try(payload, value));
    for (const { real, supposed = real } of trials) if (supposed) this.#note(supposed, payload);
    return trials.some(({ isRelevant }) => isRelevant);
  }

  /**
   * Tries all proposals and up to `most` variations, and yields after each. Returns whether a step has had the outcome.
   */
  *run(payload: ChosenPayload, most: number): Generator<void, boolean> {
    const seen = new Set(payload.tried.map(structuralKey));
    const failing: unknown[] = [];
    for (const value of this.#values(payload, most)) {
      if (seen.size === seen.add(structuralKey(value)).size) continue;
      if (this.found.length >= MAX_ADDED) break;
      yield;
      const { real, supposed, hasFailed } = this.#try(payload, value);
      if (real && hasFailed) failing.push(value);
      else if (real) {
        this.#note(real, payload);
        this.found.push([payload, value]);
        return true;
      } else if (supposed && this.#note(supposed, payload)) this.found.push([payload, value]);
    }
    // If every value with the outcome causes an error, the search must report that error.
    if (failing.length > 0) this.found.push([payload, failing[0]]);
    return failing.length > 0;
  }

  /**
   * Records the conditions that follow the wanted outcome.
   * Returns whether the machine's guards give a new combination of outcomes.
   */
  #note(trace: DecisionTrace, { state }: ChosenPayload): boolean {
    const { call, conditions, outcome } = trace;
    this.#isPossible = true;
    this.#isPreempted &&= isPreempted(trace, this.#guards);
    const decision = this.#decision;
    if (outcome === undefined || decision.outcomes.has(outcome))
      for (const each of conditions)
        if (!decision.conditions.has(each.condition)) recordCondition(decision, each, call, state);
    const traces = this.#guards.map((each) => traceDecision({ ...each, args: call.args }));
    for (const { condition, fields } of traces.flatMap((each) => each.conditions))
      addReads(entryOf(this.#reads, condition, noReads), fields, []);
    const signature = traces.map((each) => each.outcome).join();
    return this.#signatures.size < this.#signatures.add(signature).size;
  }

  /** Changes one part of a sample at a time, and then the fields of all related conditions. */
  *#values(chosen: ChosenPayload, most: number): Generator<unknown> {
    yield* this.#candidates(chosen, most);
    const base = chosen.tried.find((value) => this.#try(chosen, value).isRelevant);
    if (base === undefined) return;
    const { examples, fields } = this.#record;
    const related = relatedTo(this.#record, this.#reads);
    const names = new Set(related.flatMap(({ text }) => text.match(/[\w$]+/g) ?? []));
    const constants = [
      ...constantsUsedBy(related.map(({ fn }) => fn)),
      ...[...new Set([...fields, ...names])].map((field) => asRecord(examples.at(-1)?.call.args.context)[field]),
    ].flatMap((each) => hintsIn(each));
    const areRelated = related.some(({ isRelation }) => isRelation);
    // Untyped samples can mix numbers and texts.
    const bases = distinctByValue([base, ...chosen.tried], typesOf);
    yield* possibleAmong(ordersOf(bases, constants, names, areRelated), chosen, MAX_ORDERS);
  }

  *#candidates(chosen: ChosenPayload, most: number): Generator<unknown> {
    const { space, tried, context, member, type, isEvent } = chosen;
    const { condition, examples, fields, payload } = this.#record;
    const proposals = space?.proposals(context) ?? [];
    yield* proposals;
    const handlers = machineAndDescendants(member.machine).flatMap((each) => functionsOn(each, type));
    const { machine, guard, collect } = this.#decision.first.decision;
    const constants = [
      // An `enqueueActions` can check any named guard.
      ...constantsUsedBy([condition.fn, ...(collect ? Object.values(machine.implementations.guards) : [])]),
      asRecord(guard).params,
      ...(member.callers?.known ?? []),
      ...examples.flatMap(({ call }) => [...fields].map((field) => asRecord(call.args.context)[field])),
      ...constantsUsedBy(type === INIT ? [contextFactoryOf(member.machine)] : handlers.map(({ fn }) => fn)),
    ];
    const hints = constants.flatMap((each) => hintsIn(each));
    // The samples that lead to the condition come first.
    const leading = tried.filter((value) => this.#try(chosen, value).isRelevant);
    const bases = [
      ...distinctByValue([...leading, ...tried]).slice(0, BASES),
      ...distinctByValue([...tried, ...proposals], typesOf).slice(1, BASES),
    ];
    // A field that the machine only passes on is missing in the samples.
    const missing = isEvent
      ? [...payload].filter((field) => field !== ANY_FIELD && !(field in asRecord(tried[0])))
      : [];
    const extended = missing.map((field) => ({ ...asRecord(bases[0]), [field]: undefined }));
    const names = new Set([...membersUsedBy(member.machine), ...payload]);
    yield* possibleAmong(substitutionsOf(bases, constants, names), chosen, most);
    yield* possibleAmong(variationsOf([...bases, ...extended], hints, names), chosen, most);
  }

  #try(payload: ChosenPayload, value: unknown): Trial {
    const { condition, outcomes, examples, fields } = this.#record;
    const { evaluations, others, changes } = takeTrialStep(payload, value, this.#decision.first);
    const stored = (changes ?? []).filter((each) =>
      Object.keys(each).some((field) => fields.has(field) || fields.has(ANY_FIELD)),
    );
    for (const [field, part] of stored.flatMap((each) => Object.entries(each)))
      if (fields.has(field) && part != null)
        this.#storesCopies =
          this.#storesCopies !== false && isMadeOf(part, isPlain(part) ? [value, payload.context] : [value]);
    const supposed = stored.flatMap((each) =>
      examples.map(({ call }) =>
        traceDecision({ ...call, args: { ...call.args, context: { ...asRecord(call.args.context), ...each } } }),
      ),
    );
    // An earlier transition may have taken the event.
    for (const { args } of evaluations.length === 0 ? others.filter(({ outcome }) => outcome) : []) {
      const call = examples.find((each) => each.call.args.event.type === args.event.type)?.call;
      if (call) supposed.push(traceDecision({ ...call, args: { ...call.args, ...args } }));
    }
    const isEvaluated = ({ conditions }: DecisionTrace) => conditions.some((each) => each.condition === condition);
    const isWanted = ({ conditions }: DecisionTrace) =>
      conditions.some((each) => each.condition === condition && !outcomes.has(each.outcome));
    if (supposed.some(isWanted) || (stored.length + evaluations.length > 0 && payload.tried.includes(value)))
      for (const each of others.flatMap((call) => traceDecision(call).conditions))
        addReads(entryOf(this.#reads, each.condition, noReads), each.fields, each.payload);
    return {
      isRelevant: [...evaluations, ...supposed].some(isEvaluated),
      hasFailed: !changes,
      real: evaluations.find(isWanted),
      supposed: supposed.find(isWanted),
    };
  }
}

/** Yields those of the first `most` values that a payload can have. */
function* possibleAmong(values: Iterable<unknown>, { isEvent, type, space }: ChosenPayload, most: number) {
  let left = most;
  for (const value of values) {
    if (left-- === 0) return;
    if ((!isEvent || tryReadProperty(value, 'type') === type) && space?.allows(value)) yield value;
  }
}

function isMadeOf(part: unknown, sources: readonly unknown[]): boolean {
  const primitivesIn = (whole: unknown) => leavesOf(whole, new Set()).map(({ value }) => value);
  const known = new Set(sources.flatMap(primitivesIn));
  return primitivesIn(part).every((each) => known.has(each));
}

/** Returns a key that is equal for values whose parts have the same types. */
const typesOf = (value: unknown): string =>
  isPlainObject(value) ? `{${Object.values(value).map(typesOf)}}` : typeof value;

/**
 * Takes a step with a value. Returns its calls of one decision, and those of its machine's other guards.
 * Unless the step fails, `changes` has the changed context fields of each actor with that decision.
 */
function takeTrialStep({ member, state, inputWith }: ChosenPayload, value: unknown, { decision }: DecisionCall) {
  const evaluations: DecisionTrace[] = [];
  const others: DecisionCall[] = [];
  const before = state?.worlds.get(member);
  const { onDecision, onEvent } = member;
  member.onEvent = undefined;
  member.onDecision = (call) => {
    if (call.decision === decision) evaluations.push(traceDecision(call));
    else if (call.snapshot && call.decision.machine === decision.machine) others.push(call);
  };
  const world = unlessThrown(() => member.take(before, inputWith(value)).world);
  Object.assign(member, { onDecision, onEvent });
  if (!world || world.status === 'error') return { evaluations, others };
  const changes = [...world.open.actors.values()].flatMap<object>(({ ref, snapshot }) => {
    if (snapshot.machine?.id !== decision.machine.id) return [];
    const old = asRecord(before?.open.actors.get(ref)?.snapshot.context);
    const changed = Object.entries(asRecord(snapshot.context)).filter(([field, part]) => part !== old[field]);
    return Object.fromEntries<unknown>(changed);
  });
  return { evaluations, others, changes };
}
