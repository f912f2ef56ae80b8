import { isPlainObject } from '@synod/protocol/internal/values';
import { isMap, isSet } from '@synod/statechart/internal';
import { leafPathsOf } from '@synod/statechart/internal/host';
import type { ArmedTimer, SubjectState } from '../steps/subject.ts';
import { asRecord } from '../values/as-record.ts';
import { memoizeWeak } from '../values/memoize.ts';
import { type ModelEdge, waitOf } from './graph.ts';
import { partsOfPayload, partsOfValue, type ValuePart } from './parts.ts';

/** The weights of features by their hashes. A feature is a kind of step in a situation that a system may get wrong. */
export type StepFeatures = Map<number, number>;

/** How many repetitions of a step in one run count as different. */
const REPETITIONS = 5;
/** How many earlier steps belong to the situation of a step. */
const WINDOW = 60;

/** The results have 30 bits, so that V8 stores them without allocation. */
function combine(first: number, second = 0): number {
  const mixed = Math.imul(Math.imul(first, 0x9e3779b1) ^ second, 0x85ebca6b);
  return (mixed ^ (mixed >>> 15)) & 0x3fffffff;
}

function hash(text: string): number {
  let sum = 1;
  for (let at = 0; at < text.length; at++) sum = combine(sum, text.charCodeAt(at));
  return sum;
}

const AFTER = 1;
const FOLLOWS = 2;
const SINCE = 3;
const TIMES = 4;
const REUSES = 5;
const DESPITE = 6;
const OUTLASTS = 7;

function sizeOf(value: unknown): number {
  if (isMap(value) || isSet(value)) return value.size;
  if (Array.isArray(value)) return value.length;
  if (isPlainObject(value)) return Object.keys(value).length;
  return typeof value === 'number' ? value : Number(Boolean(value));
}

/** Describes a step by its transitions, and by the fields of the context that grow, shrink or change otherwise. */
export const effectOfEdge = memoizeWeak(({ label, from, taken }: ModelEdge): string => {
  const changes = Object.entries(taken.seen.context ?? {}).map(
    ([field, value]) => `${field}:${Math.sign(sizeOf(value) - sizeOf(asRecord(from.context)[field]))}`,
  );
  return `${label} ${changes}`;
});

/** Sorts values into a few classes, such as negative, empty, one, two and more. */
const classOf = (value: unknown): number => Math.max(-1, Math.min(3, Math.ceil(sizeOf(value))));

const shapeOfContext = memoizeWeak((context: object): readonly number[] =>
  Object.entries(context).map(([field, value]) => combine(hash(field), classOf(value))),
);

/** Lists longer than this count as equally long. */
const MAX_LIST = 12;

const lengthsOfLists = memoizeWeak((context: object): readonly number[] =>
  Object.entries(context).flatMap(([field, value]) =>
    typeof value === 'object' && sizeOf(value) > 1
      ? combine(hash(`${field}.length`), Math.min(MAX_LIST, sizeOf(value)))
      : [],
  ),
);

/** Describes the items of a context that ids refer to, by their place in a list and by their other fields. */
function referencesTo(ids: readonly unknown[], context: object): readonly number[] {
  const parts = partsOfValue(context);
  return parts.flatMap(({ field, keys, value }) => {
    const idAt = ids.includes(value) ? keys.length - 1 : keys.findIndex((key) => ids.includes(key));
    if (idAt < 0) return [];
    if (!ids.includes(value)) return combine(hash(String(keys.toSpliced(idAt, 1))), kindOf(value));
    const owner = idAt > 0 && typeof keys[idAt] === 'string' ? keys.slice(0, -1) : undefined;
    const others = parts.filter((part) => part.value !== value && owner?.every((key, at) => part.keys[at] === key));
    const isLast = parts.findLast((part) => part.field === field)?.keys === keys;
    return [
      combine(hash(`${field} ${isLast}`), classOf(keys.find((key) => typeof key === 'number'))),
      ...others.map((part) => combine(hash(part.field), kindOf(part.value))),
    ];
  });
}

/** Like `classOf`, but tells strings apart, because they may name a status. */
const kindOf = (value: unknown): number => (typeof value === 'string' ? hash(value) : classOf(value));

/** The properties of a step that do not depend on the run. */
const traitsOf = memoizeWeak((edge: ModelEdge) => {
  const { from, stimulus, isRefused } = edge;
  // Parallel regions count separately. Their combinations would otherwise take most of the steps.
  const leaves = leafPathsOf(from.value).map(hash);
  const place = isRefused ? (edge.taken.guards[0]?.transition ?? JSON.stringify(from.value)) : '';
  const behaviour = hash(place + edge.decision);
  const label = hash(place + edge.label);
  const kind = hash(edge.label);
  const effect = hash(
    isRefused ? `${label} ${edge.comparisons.at(-1)?.comparison.id} ${edge.isNearMiss}` : effectOfEdge(edge),
  );
  const payload = partsOfPayload(stimulus);
  const ids = payload.map(({ value }) => value).filter((value) => value && typeof value === 'string');
  const shape = shapeOfContext(asRecord(from.context));
  const references = ids.length === 0 ? [] : referencesTo(ids, asRecord(from.context));
  const distances = edge.comparisons.flatMap(({ comparison, distance }) =>
    distance ? combine(hash(comparison.id), Math.sign(distance) * Math.ceil(Math.log(Math.abs(distance)))) : [],
  );
  const classes = payload.map(({ field, value }) => combine(hash(field), classOf(value)));
  const exact = payload.map(({ value }) => (typeof value === 'object' ? 0 : hash(String(value))));
  return { leaves, kind, behaviour, label, effect, ids, shape, references, distances, classes, exact };
});

const together = (hashes: readonly number[]): number => hashes.reduce((sum, each) => combine(sum, each), 1);

/** Adds the features of the step `at` of a run: its behaviour, alone and with its payload, context and history. */
export function addStepFeatures(
  features: StepFeatures,
  edges: readonly ModelEdge[],
  at: number,
  choices: readonly ValuePart[],
): void {
  const edge = edges[at] as ModelEdge;
  const { leaves, kind, behaviour, label, effect, ids, shape, references, distances, classes, exact } = traitsOf(edge);
  const add = (weight: number, step: number, situation: number, detail = 0) =>
    features.set(combine(combine(step, situation), detail), weight);
  const before = edges.slice(Math.max(0, at - WINDOW), at);
  const traits = before.map(traitsOf);
  const lastMove = before.findLastIndex(({ isRefused }) => !isRefused);
  // A system may ignore an event only because it has its values already.
  const isFresh = references.length === 0 && ids.length > 0;
  for (const leaf of leaves) add(20, kind, leaf, Number(isFresh));
  add(0.5, kind, AFTER, traits[lastMove]?.label);
  add(1, kind, together(leaves));
  // Most steps are events that a state does not handle. More features would make the runs consist of them.
  if (edge.isUnhandled) return;
  const share = edge.isNearMiss || !edge.isRefused ? 1 : 0.2;
  add(30 * share, behaviour, 0);
  add(share, behaviour, AFTER, traits[lastMove]?.label);
  add(4, behaviour, effect);
  add(share, behaviour, TIMES, Math.min(REPETITIONS, traits.filter((each) => each.label === label).length));
  add(0.3 * share, effect, FOLLOWS, together(traits.slice(-2).map((each) => each.label)));
  add(0.3 * share, label, together(exact));
  add(0.5 * share, effect, together(shape), together(references));
  for (const each of shape) add(share, behaviour, each);
  for (const each of lengthsOfLists(asRecord(edge.from.context))) add(0.3 * share, effect, each);
  // A limit or a rule often depends on a choice, so each choice should meet each boundary.
  for (const { field, value } of choices) add(8 * share, effect, hash(`${field} ${value}`));
  for (const each of references) add(8 * share, effect, each);
  for (const each of [...classes, ...distances]) add(2 * share, effect, each);
  const effects = new Set<number>();
  for (let index = 0; index < traits.length; index++) {
    const earlier = traits[index] as (typeof traits)[number];
    const other = before[index] as ModelEdge;
    if (!other.isRefused && !effects.has(earlier.effect)) {
      effects.add(earlier.effect);
      for (const step of [behaviour, effect]) add(0.3 * share, step, SINCE, earlier.effect);
    }
    // A refused event may have an effect that shows only in a later step.
    if (other.isRefused && !edge.isRefused)
      add(index > lastMove || !other.isUnhandled ? 0.5 : 0.1, label, DESPITE, earlier.label);
    if (earlier.ids.some((id) => ids.includes(id))) add(share, effect, REUSES, earlier.effect);
  }
  if ('wait' in edge.stimulus)
    for (const { timer, by, isKept } of outlastedTimers(before, edge.stimulus.wait))
      add(by.isRefused ? 2 : 25, isKept ? 0 : label, OUTLASTS, combine(hash(timer), traitsOf(by).kind));
}

const hasTimer = ({ timers }: SubjectState, { id, dueMs }: ArmedTimer): boolean =>
  timers.some((each) => each.id === id && each.dueMs === dueMs);

/** Yields each earlier step that cancelled or kept a running timer, if the timer's time comes during the next `ms`. */
export function* outlastedTimers(
  before: readonly ModelEdge[],
  ms: number,
): Generator<{ readonly timer: string; readonly by: ModelEdge; readonly isKept: boolean }> {
  let elapsed = 0;
  for (let at = before.length - 1; at >= 0; at--) {
    const edge = before[at] as ModelEdge;
    elapsed += waitOf(edge);
    if (waitOf(edge) > 0) continue;
    for (const timer of edge.from.timers) {
      if (timer.dueMs <= elapsed || timer.dueMs > elapsed + ms) continue;
      // A wrong restart shows only if the timer had been running for some time.
      const waited = before.findLast((each, index) => index < at && waitOf(each) > 0);
      const hasRun = waited && hasTimer(waited.from, { ...timer, dueMs: timer.dueMs + waitOf(waited) });
      const isKept = hasTimer(edge.taken.world, timer);
      if (hasRun || !isKept) yield { timer: timer.id, by: edge, isKept };
    }
  }
}
