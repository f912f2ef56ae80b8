import type { AnyActorLogic } from 'xstate';
import { fromCallback, fromPromise } from '../base/xstate.ts';

// XState does not label its logic, and a wrapper such as `{ ...logic, start }` has the same fields as the original. A
// probe cannot tell them apart without running the wrapper. So a function is XState's if it prints like that of the
// XState that Synod imports. One of a second copy is known by the properties that it uses: these are the same in each
// release since 5.19, and no bundler or minifier renames them.

const PROPERTIES = {
  promise: ['AbortController', 'signal', 'input', 'emit', 'resolve', 'then', 'getSnapshot', '_relay'],
  callback: ['receivers', 'dispose', 'sendBack', 'input', 'emit', '_parent', 'getSnapshot', '_relay'],
  observable: ['_subscription', 'subscribe', 'complete', 'input', 'emit', '_relay'],
} as const;

/** The other properties that a promise or callback of XState reads. A `start` that reads more is the app's. */
const ALSO_READ = ['self', 'system', 'status', 'set', 'add', 'delete'];

type BuiltInKind = keyof typeof PROPERTIES;

const textOf = (code: unknown): string => (typeof code === 'function' ? Function.prototype.toString.call(code) : '');

function usesAll(code: unknown, properties: readonly string[]): boolean {
  const words = new Set(textOf(code).match(/\w+/g));
  return properties.every((property) => words.has(property));
}

const readsOnly = (code: unknown, properties: readonly string[]): boolean =>
  (textOf(code).match(/(?<=[^.]\.)\w+/g) ?? []).every((name) => properties.includes(name) || ALSO_READ.includes(name));

/**
 * Says which of XState's functions has made the `start` of a logic, in any copy of XState.
 * Undefined for a `start` of the app, and for logic without one. It calls no function of the logic.
 */
export function builtInStartOf({ config, start }: AnyActorLogic): BuiltInKind | undefined {
  if (typeof config !== 'function') return undefined;
  if (textOf(start) === textOf(fromPromise(async () => {}).start)) return 'promise';
  if (textOf(start) === textOf(fromCallback(() => {}).start)) return 'callback';
  return (Object.keys(PROPERTIES) as BuiltInKind[]).find(
    (kind) => usesAll(start, PROPERTIES[kind]) && (kind === 'observable' || readsOnly(start, PROPERTIES[kind])),
  );
}

/** Whether the `transition` of a logic is the one that `fromCallback` has made. */
export const hasCallbackTransition = ({ transition }: AnyActorLogic): boolean =>
  usesAll(transition, ['receivers', 'dispose', 'forEach']);
