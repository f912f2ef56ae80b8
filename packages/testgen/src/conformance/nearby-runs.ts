import { isMap, isSet } from '@synod/statechart/internal';
import type { Payloads } from '../steps/subject.ts';
import type { Stimulus } from '../steps/test-case.ts';
import { asRecord } from '../values/as-record.ts';
import { fieldsOf } from '../values/filled.ts';
import { splitInput } from '../values/guarded-input.ts';
import { distinctByValue } from '../values/identity.ts';
import { memoizeWeak } from '../values/memoize.ts';
import { recordStubCalls } from '../values/returns.ts';
import { lastEdgeOf, type ModelEdge, type ModelPath, pathBefore, stimuliOfPath } from './graph.ts';
import { isKey } from './item-changes.ts';
import { partsOfPayload, partsOfValue, type ValuePart, withPart } from './parts.ts';
import type { ModelSurvey } from './survey.ts';

/** Undefined stands for a run that cannot start. */
type Runs = Generator<ModelPath | undefined>;

/** The input of a run, or one of its steps. */
interface Slot {
  readonly stimulus: Stimulus;
  /** Whether the user's cases, schemas and types allow a changed payload. */
  allows(changed: Stimulus): boolean;
  /** The payloads that the search for coverage tries in this place. */
  alternatives(): readonly Stimulus[];
  /** The payloads that differ in one place, according to their type. */
  variants(): readonly Stimulus[];
  runWith(changed: Stimulus): ModelPath | undefined;
}

/** Maximum consecutive steps to remove or repeat. */
const MAX_CYCLE = 4;
const MAX_VARIANTS = 60;

/** Makes runs that differ from a given run in one respect. */
export class NearbyRuns {
  readonly #survey: ModelSurvey;
  readonly #variants: ReturnType<NonNullable<Payloads['variants']>> | undefined;
  readonly #alternativesTo = memoizeWeak((edge: ModelEdge) => this.#survey.alternativesTo(edge));

  constructor(survey: ModelSurvey, payloads: Payloads) {
    this.#survey = survey;
    this.#variants = payloads.variants?.(recordStubCalls(() => {}));
  }

  /** Yields runs with fewer steps, with another payload, or with one more step. */
  *withOneChange(path: ModelPath): Runs {
    const stimuli = stimuliOfPath(path);
    const slots = this.#slotsOf(path).toReversed();
    const run = (steps: readonly Stimulus[]) => this.#survey.graph.run(path.input, steps);
    for (const [at, size] of spansOf(path)) yield run(stimuli.toSpliced(at, size));
    for (const slot of slots)
      for (const changed of [...withOneOtherPart(slot), ...slot.alternatives()]) yield slot.runWith(changed);
    const last = path.edges.at(-1);
    for (const { distance } of last?.readsClock ? last.comparisons : [])
      if (distance) yield run(stimuli.toSpliced(-1, 0, { wait: Math.ceil(Math.abs(distance)) + 1 }));
    for (const [at, { from }] of [...path.edges.entries()].reverse())
      for (const stimulus of this.#survey.handledIn(from)) yield run(stimuli.toSpliced(at, 0, stimulus));
    for (const slot of slots) for (const changed of slot.variants().slice(0, MAX_VARIANTS)) yield slot.runWith(changed);
  }

  /** Yields runs in which one text of a payload is one of `texts`. */
  *withTexts(path: ModelPath, texts: readonly string[]): Runs {
    for (const slot of texts.length > 0 ? this.#slotsOf(path).toReversed() : [])
      for (const { keys, value } of partsOfPayload(slot.stimulus))
        for (const text of typeof value === 'string' ? texts : []) {
          const changed = withPart(slot.stimulus, keys, text);
          if (text !== value && slot.allows(changed)) yield slot.runWith(changed);
        }
  }

  /** Yields runs in which a payload has one more item, or in which steps are repeated with other values. */
  *withMoreItems(path: ModelPath): Runs {
    const stimuli = stimuliOfPath(path);
    const slots = this.#slotsOf(path);
    const last = lastEdgeOf(path);
    const picks = [...partsOfPayload(last.stimulus), ...partsOfValue(fieldsOf(last.from.context))];
    for (const slot of slots.slice(0, -1))
      for (const changed of withAnotherItem(slot, picks)) if (slot.allows(changed)) yield slot.runWith(changed);
    const others = slots.slice(1).map((slot) => withOtherValues(slot, slot.stimulus, []));
    for (const [at, size] of spansOf(path))
      for (const source of [others, stimuli])
        for (const to of [at + size, at])
          yield this.#survey.graph.run(path.input, stimuli.toSpliced(to, 0, ...source.slice(at, at + size)));
  }

  /** Yields runs that end with each alternative to the last step, and with one other part in it. */
  *withOtherEnd(path: ModelPath): Runs {
    const slot = this.#slotsOf(path).at(-1) as Slot;
    for (const stimulus of slot.alternatives())
      for (const changed of [stimulus, ...withOneOtherPart({ ...slot, stimulus })]) yield slot.runWith(changed);
  }

  /** Yields runs that take `first` without its last step, and then the last steps of `second`. */
  *joined(first: ModelPath, second: ModelPath): Runs {
    if (first.edges.length === 0) return;
    const stimuli = stimuliOfPath(second);
    for (let size = 1; size <= stimuli.length; size++)
      yield this.#survey.graph.follow(pathBefore(first), stimuli.slice(-size));
  }

  #slotsOf(path: ModelPath): readonly Slot[] {
    const { graph, given, starts } = this.#survey;
    const stimuli = stimuliOfPath(path);
    // The input takes the form of a stimulus, so that the same functions can change it.
    const wrap = (value: unknown): Stimulus => ({ next: '', value });
    const isBare = splitInput(path.input).input === path.input;
    const input: Slot = {
      stimulus: wrap(path.input),
      allows: (changed) => isBare && given.allowsInput(asRecord(changed).value),
      alternatives: () => starts.map((start) => wrap(start.input)),
      variants: () => (isBare && this.#variants?.ofInput(path.input).map(wrap)) || [],
      runWith: (changed) => graph.run(asRecord(changed).value, stimuli),
    };
    const steps = path.edges.map(
      (edge, at): Slot => ({
        stimulus: edge.stimulus,
        allows: (changed) => given.allows(changed, edge.from),
        alternatives: () => this.#alternativesTo(edge),
        variants: () => this.#variants?.ofStimulus(edge.stimulus) ?? [],
        runWith: (changed) => graph.run(path.input, stimuli.with(at, changed)),
      }),
    );
    return [input, ...steps];
  }
}

/** Yields the position and the size of each short sequence of steps before the last step. */
function* spansOf({ edges }: ModelPath): Generator<readonly [number, number]> {
  for (let size = 1; size <= MAX_CYCLE; size++) for (let at = edges.length - 1 - size; at >= 0; at--) yield [at, size];
}

function withOneOtherPart({ stimulus, alternatives, allows }: Slot): readonly Stimulus[] {
  const known = alternatives().flatMap(partsOfPayload);
  return partsOfPayload(stimulus).flatMap(({ keys, field, value }) => {
    const tried = known.filter((part) => part.field === field).map((part) => part.value);
    const [, ...others] = distinctByValue([value, ...tried, oppositeOf(value), otherValue(value)]);
    return others.map((other) => withPart(stimulus, keys, other)).filter(allows);
  });
}

/** Adds an item to one collection of a payload. An object counts as a record if one of `picks` is among its keys. */
function* withAnotherItem(slot: Slot, picks: readonly ValuePart[]): Generator<Stimulus> {
  const { stimulus } = slot;
  const parts = partsOfPayload(stimulus);
  for (const { keys, value } of parts) {
    if (Array.isArray(value) && value.length > 0) {
      yield withOtherValues(slot, withPart(stimulus, keys, [...value, value.at(-1)]), [...keys, value.length]);
      yield withOtherValues(slot, withPart(stimulus, keys, [value[0], ...value]), [...keys, 0]);
    }
    if (isSet(value)) yield withPart(stimulus, keys, new Set([...value, ...[...value].map(otherValue)]));
    if (isMap(value))
      for (const [key, item] of value) yield withPart(stimulus, keys, new Map(value).set(otherValue(key), item));
  }
  const items = parts.flatMap(({ keys }) =>
    keys.flatMap((key, at) => (at > 0 && picks.some(({ value }) => isKey(value, key)) ? [keys.slice(0, at + 1)] : [])),
  );
  for (const keys of distinctByValue(items)) {
    const item = keys.reduce<unknown>((whole, key) => asRecord(whole)[key], stimulus);
    const beside = keys.with(-1, String(otherValue(keys.at(-1))));
    yield withOtherValues(slot, withPart(stimulus, beside, item), beside);
  }
}

/** Changes each text and number below the keys `within`, where the slot allows it. */
function withOtherValues({ allows }: Slot, stimulus: Stimulus, within: ValuePart['keys']): Stimulus {
  let changed = stimulus;
  for (const { keys, value } of partsOfPayload(stimulus)) {
    if (otherValue(value) === value || within.some((key, at) => key !== keys[at])) continue;
    const next = withPart(changed, keys, otherValue(value));
    if (allows(next)) changed = next;
  }
  return changed;
}

/** Returns another number, or another text of a similar format. Other values are returned as they are. */
function otherValue(value: unknown): unknown {
  if (typeof value === 'number') return value + 1;
  if (typeof value !== 'string') return value;
  if (!/\d/.test(value)) return value.replace(/(?=@)|$/, '2');
  return value.replace(/\d(?=\D*$)/, (digit) => String((Number(digit) + 1) % 10));
}

/** Negates a flag, and empties a text, a number or a list. */
function oppositeOf(value: unknown): unknown {
  if (typeof value === 'boolean') return !value;
  if (typeof value === 'number') return 0;
  if (typeof value === 'string') return '';
  return Array.isArray(value) ? [] : value;
}
