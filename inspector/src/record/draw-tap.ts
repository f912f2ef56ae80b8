import type { Draws } from '@synod/protocol/internal/trace';
import { observeSteps, replaceClock, replaceProperty } from '@synod/statechart/internal';
import type { AnyStateMachine } from 'xstate';

/** Receives the random draws and clock readings of running code. */
export interface DrawTap {
  /** Returns the value that the code gets. `real` draws one. */
  draw<T>(kind: keyof Draws, real: () => T): T;
  /** Only a proxy in place of `Date` can tap `new Date()`. An app would notice it, so only a replay asks for `all`. */
  readonly clock: 'now' | 'all' | 'none';
}

/** The tap for which the globals are replaced. */
let installed: DrawTap | undefined;
/** The installed tap, unless it is paused. */
let active: DrawTap | undefined;
let undoes: (() => void)[] = [];

/** The running sort. Engines call a comparator in different orders, so its draws cannot be repeated one by one. */
let sorting: { hasDrawn: boolean } | undefined;

function draw<T>(kind: keyof Draws, real: () => T): T {
  if (sorting && (kind === 'random' || kind === 'order')) sorting.hasDrawn = true;
  // Code may keep a patched function after its step.
  else if (active) return active.draw(kind, real);
  return real();
}

type Method = (...args: unknown[]) => unknown;

/** Passes the calls of a method through `apply`, if it exists. A proxy keeps the method's name and length. */
function patchCalls(
  owner: object | undefined,
  key: string,
  apply: (real: Method, self: unknown, args: unknown[]) => unknown,
) {
  const real: unknown = owner && Reflect.get(owner, key);
  return owner && typeof real === 'function' ? [replaceProperty(owner, key, new Proxy(real as Method, { apply }))] : [];
}

function patchMethod(owner: object | undefined, key: string, kind: keyof Draws): void {
  const undo = patchCalls(owner, key, (real, self, args) => {
    const value = real.apply(self, args);
    if (!ArrayBuffer.isView(value)) return draw(kind, () => value);
    const bytes = new Uint8Array(value.buffer, value.byteOffset, value.byteLength);
    bytes.set(draw(kind, () => [...bytes]).slice(0, bytes.length));
    return value;
  });
  undoes.push(...undo);
}

/** Sorts an array. If the comparator draws, the resulting order counts as one draw. */
function sort(real: Method, self: unknown, args: unknown[]): unknown {
  if (!active || !Array.isArray(self) || !args[0]) return real.apply(self, args);
  const items = Array.from(self);
  const outer = sorting;
  const current = { hasDrawn: false };
  let sorted: unknown[];
  sorting = current;
  try {
    sorted = real.apply(self, args) as unknown[];
  } finally {
    sorting = outer;
  }
  if (!current.hasDrawn) return sorted;
  const places = new Map(items.map((item, at) => [item, at]));
  const own = Array.from(sorted, (item) => places.get(item) ?? 0);
  const order = draw('order', () => own);
  if (order !== own && order.length === own.length) for (const [to, from] of order.entries()) sorted[to] = items[from];
  return sorted;
}

/** Without a date, a formatter reads a clock of its own. This gives it the time of `Date.now`. */
function patchFormatters(): void {
  const prototype = globalThis.Intl?.DateTimeFormat.prototype;
  const real = prototype && Object.getOwnPropertyDescriptor(prototype, 'format')?.get;
  if (!real) return;
  function get(this: Intl.DateTimeFormat) {
    const format = real?.call(this);
    return (date: unknown = Date.now()) => format(date);
  }
  Reflect.defineProperty(prototype, 'format', { get });
  undoes.push(
    () => Reflect.defineProperty(prototype, 'format', { get: real }),
    ...patchCalls(prototype, 'formatToParts', (parts, self, [date = Date.now()]) => parts.call(self, date)),
  );
}

function replaceDate(): void {
  const { now } = Date;
  const dateArguments = (args: readonly unknown[]) => (args.length > 0 ? args : [draw('date', now)]);
  undoes.push(replaceClock({ now: () => draw('now', now), dateArguments }));
}

function install(tap: DrawTap | undefined): void {
  if (tap === installed) return;
  for (const undo of undoes) undo();
  [installed, undoes] = [tap, []];
  if (!tap) return;
  patchMethod(Math, 'random', 'random');
  patchMethod(globalThis.crypto, 'randomUUID', 'uuid');
  patchMethod(globalThis.crypto, 'getRandomValues', 'bytes');
  patchMethod(globalThis.performance, 'now', 'performanceNow');
  undoes.push(...patchCalls(Array.prototype, 'sort', sort), ...patchCalls(Array.prototype, 'toSorted', sort));
  patchFormatters();
  if (tap.clock === 'now') patchMethod(Date, 'now', 'now');
  if (tap.clock === 'all') replaceDate();
}

/**
 * Runs synchronous code whose random values and clock readings `tap` records.
 * Without a tap, the code has the real globals.
 */
export function withTap<T>(tap: DrawTap | undefined, run: () => T): T {
  const outer = installed;
  install(tap);
  try {
    return withActive(tap, run);
  } finally {
    install(outer);
  }
}

/** Runs the code of the inspector or of XState. Replaced globals stay, which is faster, and only pass calls on. */
export const withTapPaused = <T>(run: () => T): T => withActive(undefined, run);

function withActive<T>(tap: DrawTap | undefined, run: () => T): T {
  const outer = active;
  active = tap;
  try {
    return run();
  } finally {
    active = outer;
  }
}

/** Passes each computation of a machine's first or next snapshot through `around`. False for a frozen machine. */
export function wrapSteps(
  machine: AnyStateMachine,
  around: <T>(actor: object | undefined, step: () => T, isStart: boolean, args: readonly unknown[]) => T,
): boolean {
  return (['getInitialSnapshot', 'transition'] as const).every((name) => {
    const own = machine[name];
    const isStart = name === 'getInitialSnapshot';
    const value = (...args: unknown[]) =>
      around(Object(args[isStart ? 0 : 2]).self, () => Reflect.apply(own, machine, args), isStart, args);
    return observeSteps(machine, name, value);
  });
}
