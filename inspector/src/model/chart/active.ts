import type { Chart } from '@synod/protocol';
import type { ChartState } from '@synod/statechart/internal';
import { truncateToFit } from './text.ts';

/** The ids of the states that a state value makes active, outermost first. */
export function activeStates({ root }: Chart, value: unknown): string[] {
  return [root.id, ...within(root, value)];
}

function within(state: ChartState, value: unknown): string[] {
  const inner: [string, unknown][] =
    typeof value === 'string'
      ? [[value, undefined]]
      : typeof value === 'object' && value !== null
        ? Object.entries(value)
        : [];
  return inner.flatMap(([key, deeper]) => {
    const child = state.states.find((candidate) => candidate.key === key);
    return child ? [child.id, ...within(child, deeper)] : [];
  });
}

const isComplete = ({ kind, states }: ChartState, active: readonly string[]): boolean =>
  kind === 'parallel'
    ? states.every((region) => region.kind === 'history' || isComplete(region, active))
    : kind === 'final' || states.some((child) => child.kind === 'final' && active.includes(child.id));

/** Whether a state value ends its machine. */
export const isDone = (chart: Chart, value: unknown): boolean => isComplete(chart.root, activeStates(chart, value));

/** Maximum nesting depth when formatting a state. */
const MAX_DEPTH = 40;

/** Formats a state value: `leader · idle`. */
export const formatStateValue = (value: unknown): string => wordsOf(value, 0);

function wordsOf(value: unknown, depth: number): string {
  if (typeof value === 'string') return value;
  if (typeof value !== 'object' || value === null) return '';
  if (depth > MAX_DEPTH) return '…';
  return Object.entries(value)
    .map(([key, deeper]) => [key, wordsOf(deeper, depth + 1)].filter((word) => word !== '').join(' · '))
    .join(', ');
}

/** The last `count` keys of each region in a state text. */
const endingsOf = (words: string, count: number): readonly string[] =>
  words.split(', ').map((each) => each.split(' · ').slice(-count).join(' · '));

const areDistinct = (names: readonly string[]): boolean => new Set(names).size === names.length;

/** The leaf states of a state text. Those of a parallel state keep their regions: `door · idle, motor · idle`. */
export function leavesWithRegions(words: string): string {
  const names = endingsOf(words, words.includes(', ') ? 2 : 1);
  return areDistinct(names) ? names.join(', ') : words;
}

/** Shortens a state text to `most` characters, first by keeping only the leaf states and their regions. */
export function shortenStateText(words: string, most: number): string {
  if (words.length <= most) return words;
  const named = leavesWithRegions(words);
  const leaves = endingsOf(words, 1);
  const isBare = named.length > most && areDistinct(leaves);
  return truncateToFit(isBare ? leaves.join(', ') : named, ({ length }) => length <= most);
}

/** The dotted paths of a state value's leaf states: `leader.idle`. */
export function statePaths(value: unknown, depth = 0): string[] {
  if (typeof value === 'string') return [value];
  if (typeof value !== 'object' || value === null || depth > MAX_DEPTH) return [];
  return Object.entries(value).flatMap(([key, deeper]) => {
    const inner = statePaths(deeper, depth + 1);
    return inner.length === 0 ? [key] : inner.map((path) => `${key}.${path}`);
  });
}

/** The outermost state of a state value: `leader`. */
export const topLevelStateText = (value: unknown): string =>
  typeof value === 'string' ? value : (Object.keys((value as object | null) ?? {})[0] ?? '');

/** The approximate number of characters that fit beside a node. */
const MAX_CHARACTERS = 12;

/** A short state label: the top-level state, or the leaf states of a parallel machine. */
export const shortStateLabel = (value: unknown): string =>
  Object.keys(typeof value === 'object' ? (value ?? {}) : {}).length > 1
    ? shortenStateText(formatStateValue(value), MAX_CHARACTERS)
    : topLevelStateText(value);

/** The innermost states of a state value: `idle`. */
export const leafStateText = (value: unknown): string => leavesWithRegions(formatStateValue(value));

/** The top-level states listed in `chart.view.health`, which comes from an untrusted trace. */
function healthyStates({ view }: Chart): readonly unknown[] {
  const states: unknown = view?.health?.states;
  return Array.isArray(states) ? states.map((path) => String(path).split('.')[0]) : [];
}

export const isHealthy = (chart: Chart, key: string): boolean => healthyStates(chart).includes(key);

/** The theme hues assigned to top-level states, in document order. `GREEN` is the position of green in this list. */
const HUES = [0, 3, 2, 7, 4, 5, 6, 1];
const GREEN = 2;

/**
 * The hue of a state value, from the position of its top-level state, so that it is the same in all views. The first
 * healthy state, such as `leader`, gets green. A parallel machine uses its first region.
 */
export function stateHue(chart: Chart, value: unknown): number {
  const region = chart.root.kind === 'parallel' ? chart.root.states[0] : undefined;
  const { states } = region ?? chart.root;
  const key = topLevelStateText(region ? Object(value)[region.key] : value);
  const place = states.findIndex((state) => state.key === key);
  const healthy = states.findIndex((state) => isHealthy(chart, state.key));
  if (place < 0) return 0;
  const changed = healthy < 0 ? place : place === healthy ? GREEN : place === GREEN ? healthy : place;
  return HUES[changed % HUES.length] as number;
}
