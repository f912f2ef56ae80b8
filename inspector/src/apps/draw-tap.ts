import type { Draws } from '@synod/protocol/internal';
import type { AnyStateMachine } from 'xstate';
import { dateWithClock } from './clock.ts';

/** Receives the random draws and clock readings of running code. */
export interface DrawTap {
  /** Returns the value that the code gets. `real` draws one. */
  draw<T>(kind: keyof Draws, real: () => T): T;
  /** Only a proxy in place of `Date` can tap `new Date()`. An app would notice it, so only a replay asks for `all`. */
  readonly clock: 'now' | 'all' | 'none';
}

let active: DrawTap | undefined;
let undoes: (() => void)[] = [];

/** Code may keep a patched function after its step. */
const draw = <T>(kind: keyof Draws, real: () => T): T => (active ? active.draw(kind, real) : real());

/** Replaces a property, and returns the function that restores it. A later replacement by the app stays. */
function patch(owner: object, key: string, value: unknown): () => void {
  const own = Object.getOwnPropertyDescriptor(owner, key);
  Reflect.defineProperty(owner, key, { value, writable: true, configurable: true });
  return () => {
    if (Reflect.get(owner, key) !== value) return;
    if (own) Reflect.defineProperty(owner, key, own);
    else Reflect.deleteProperty(owner, key);
  };
}

function patchMethod(owner: object | undefined, key: string, kind: keyof Draws): void {
  const real = owner && Reflect.get(owner, key);
  if (!owner || typeof real !== 'function') return;
  const value = (...args: [ArrayBufferView]) => {
    if (kind !== 'bytes') return draw(kind, () => real.apply(owner, args));
    const array: ArrayBufferView = real.apply(owner, args);
    const bytes = new Uint8Array(array.buffer, array.byteOffset, array.byteLength);
    bytes.set(draw(kind, () => [...bytes]).slice(0, bytes.length));
    return array;
  };
  undoes.push(patch(owner, key, value));
}

/** Without a date, a formatter reads a clock of its own. This gives it the time of `Date.now`. */
function patchFormatters(): void {
  const prototype = globalThis.Intl?.DateTimeFormat.prototype;
  const own = prototype && Object.getOwnPropertyDescriptor(prototype, 'format');
  if (!own?.get) return;
  const { formatToParts } = prototype;
  function get(this: Intl.DateTimeFormat) {
    const format = own?.get?.call(this);
    return (date: unknown = Date.now()) => format(date);
  }
  function toParts(this: Intl.DateTimeFormat, date = Date.now()) {
    return formatToParts.call(this, date);
  }
  Reflect.defineProperty(prototype, 'format', { ...own, get });
  undoes.push(() => Reflect.defineProperty(prototype, 'format', own), patch(prototype, 'formatToParts', toParts));
}

function replaceDate(): void {
  const real = Date;
  const clock = (kind: keyof Draws) => () => draw(kind, () => real.now());
  const proxy = dateWithClock(real, clock('now'), clock('date'));
  undoes.push(patch(globalThis, 'Date', proxy), patch(real.prototype, 'constructor', proxy));
}

/** Runs synchronous code, and reports each date on which it calls a method, with its time before that call. */
export function watchingDates<T>(report: (date: Date, time: number) => void, run: () => T): T {
  const { prototype } = Date;
  const { getTime } = prototype;
  const restores = Object.getOwnPropertyNames(prototype).flatMap((key) => {
    const real: unknown = Reflect.get(prototype, key);
    if (key === 'constructor' || key === 'toJSON' || typeof real !== 'function') return [];
    return patch(prototype, key, function (this: Date, ...args: unknown[]) {
      report(this, getTime.call(this));
      return real.apply(this, args);
    });
  });
  try {
    return run();
  } finally {
    for (const restore of restores) restore();
  }
}

function activate(tap: DrawTap | undefined): void {
  for (const undo of undoes) undo();
  [active, undoes] = [tap, []];
  if (!tap) return;
  patchMethod(Math, 'random', 'random');
  patchMethod(globalThis.crypto, 'randomUUID', 'uuid');
  patchMethod(globalThis.crypto, 'getRandomValues', 'bytes');
  patchMethod(globalThis.performance, 'now', 'performanceNow');
  patchFormatters();
  if (tap.clock === 'now') patchMethod(Date, 'now', 'now');
  if (tap.clock === 'all') replaceDate();
}

/** Runs synchronous code whose draws pass through `tap`. Without one, the code has the real globals. */
export function withTap<T>(tap: DrawTap | undefined, run: () => T): T {
  const outer = active;
  if (tap === outer) return run();
  activate(tap);
  try {
    return run();
  } finally {
    activate(outer);
  }
}

/** Passes each computation of a machine's first or next snapshot through `around`. Returns false for a frozen machine. */
export function wrapSteps(
  machine: AnyStateMachine,
  around: <T>(actor: object | undefined, step: () => T, isStart: boolean) => T,
): boolean {
  return (['getInitialSnapshot', 'transition'] as const).every((name) => {
    const [own, isStart] = [machine[name], name === 'getInitialSnapshot'];
    const value = (...args: unknown[]) =>
      around(Object(args[isStart ? 0 : 2]).self, () => Reflect.apply(own, machine, args), isStart);
    return Reflect.defineProperty(machine, name, { value, writable: true, configurable: true });
  });
}
