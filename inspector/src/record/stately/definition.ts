import { assert } from '@synod/protocol';

// Parses a machine config as serialized by `@statelyai/inspect`: functions are `{ type: name }`, keys are sorted, and
// deep values are replaced by "[Object]" or "[Array]".

/** A parsed state, with the links needed to resolve targets. */
export interface ParsedState {
  readonly key: string;
  readonly id: string;
  readonly parent: ParsedState | undefined;
  readonly config: ConfigFields;
  readonly states: ReadonlyMap<string, ParsedState>;
  /** Whether some child states were truncated. */
  readonly isCut: boolean;
}

export type ConfigFields = Readonly<Record<string, unknown>>;

export interface ParsedDefinition {
  readonly root: ParsedState;
  readonly ids: ReadonlyMap<string, ParsedState>;
}

const MAX_STATES = 1_000;
const MAX_LEVELS = 40;
const MAX_KEY = 200;

/** Whether a value is the placeholder for data nested too deeply. */
export const isTruncated = (value: unknown): boolean => value === '[Object]' || value === '[Array]';

export const asFields = (value: unknown): ConfigFields =>
  typeof value === 'object' && value !== null && !Array.isArray(value) ? (value as ConfigFields) : {};

export const asList = (value: unknown): readonly unknown[] =>
  value === undefined || value === null ? [] : Array.isArray(value) ? value : [value];

const OF_MACHINES = ['initial', 'states', 'on', 'type', 'after', 'always', 'invoke', 'entry', 'exit', 'context'];

/** Parses a definition into a state tree. Undefined for logic other than machines, which is sent as just `{ id }`. */
export function readDefinition(text: string, fallbackId: string): ParsedDefinition | undefined {
  const config = asFields(JSON.parse(text));
  if (!OF_MACHINES.some((field) => Object.hasOwn(config, field))) return undefined;
  const ids = new Map<string, ParsedState>();
  const id = typeof config.id === 'string' && config.id !== '' ? config.id : fallbackId;
  return { root: readState(config, id, undefined, 0, ids, id), ids };
}

function readState(
  config: ConfigFields,
  key: string,
  parent: ParsedState | undefined,
  level: number,
  ids: Map<string, ParsedState>,
  rootId: string,
): ParsedState {
  const own = typeof config.id === 'string' && config.id !== '' ? config.id : undefined;
  const path = pathOf(key, parent);
  const id = parent === undefined ? rootId : (own ?? [rootId, ...path].join('.'));
  const states = new Map<string, ParsedState>();
  const inner = Object.entries(asFields(config.states)).filter(
    ([name]) => name !== '__proto__' && name.length <= MAX_KEY,
  );
  const capacity = level < MAX_LEVELS ? Math.max(0, MAX_STATES - ids.size) : 0;
  const state: ParsedState = {
    key,
    id,
    parent,
    config,
    states,
    isCut: isTruncated(config.states) || inner.length > capacity || inner.some(([, child]) => isTruncated(child)),
  };
  ids.set(id, state);
  for (const [name, child] of inner.slice(0, capacity))
    states.set(name, readState(asFields(child), name, state, level + 1, ids, rootId));
  return state;
}

/** The keys that lead from the root to a state. */
function pathOf(key: string, parent: ParsedState | undefined): string[] {
  if (parent === undefined) return [];
  return [...pathOf(parent.key, parent.parent), key];
}

/** An absolute XState target for a state, with dots in keys escaped. */
export function absoluteTarget(state: ParsedState, { root }: ParsedDefinition): string {
  return `#${[root.id, ...pathOf(state.key, state.parent)].map((part) => part.replaceAll('.', '\\.')).join('.')}`;
}

/**
 * Resolves `target` relative to `from`. If the state was truncated, returns its deepest known ancestor with `isWhole`
 * false. Undefined if no part of the path is known.
 */
export function findTargetState(
  target: string,
  from: ParsedState,
  { ids }: ParsedDefinition,
): { readonly state: ParsedState; readonly isWhole: boolean } | undefined {
  const [first = '', ...rest] = target.split(/(?<!\\)\./).map((part) => part.replaceAll('\\.', '.'));
  if (first.startsWith('#')) return descend(ids.get(first.slice(1)), rest);
  if (first === '') return descend(from, rest);
  const sibling = from.parent?.states.get(first);
  return descend(sibling, rest);
}

function descend(start: ParsedState | undefined, path: readonly string[]) {
  if (!start) return undefined;
  let state = start;
  for (const key of path) {
    const next = state.states.get(key);
    if (!next) return { state, isWhole: false };
    state = next;
  }
  return { state, isWhole: true };
}

/** Whether a state has known children. */
export const isCompound = ({ states }: ParsedState): boolean => states.size > 0;

/** A compound state's initial child. */
export function initialChild(state: ParsedState): ParsedState {
  const { initial } = state.config;
  const named = asList(typeof initial === 'object' ? asFields(initial).target : initial)[0];
  const key = typeof named === 'string' ? (named.replace(/^\./, '').split('.')[0] ?? '') : '';
  const child = state.states.get(key) ?? [...state.states.values()][0];
  assert(child !== undefined, 'a compound state has a child');
  return child;
}
