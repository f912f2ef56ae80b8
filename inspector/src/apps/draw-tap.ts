import type { Draws } from '@synod/protocol/internal';
import type { AnyStateMachine } from 'xstate';
import { dateWithClock } from './clock.ts';

/** Receives the random draws and clock readings of running code. */
export interface DrawTap {
  /** Returns the value that the code gets. `real` draws one. */
  draw<T>(kind: keyof Draws, real: () => T): T;
  /** Called if further readings of `Date` will bypass the tap. */
  missesDate?(): void;
}

let active: DrawTap | undefined;
let undoes: (() => void)[] = [];

/** Code may keep a patched function after its step. */
const draw = <T>(kind: keyof Draws, real: () => T): T => (active ? active.draw(kind, real) : real());

/** Replaces a property, and returns the function that restores it. A later replacement by the app stays. */
function patch(owner: object, key: string, by: PropertyDescriptor): () => void {
  const own = Object.getOwnPropertyDescriptor(owner, key);
  Reflect.defineProperty(owner, key, { configurable: true, ...by });
  const undo = (): void => {
    const current = Object.getOwnPropertyDescriptor(owner, key);
    if (current?.value !== by.value || current?.get !== by.get) return;
    if (own) Reflect.defineProperty(owner, key, own);
    else Reflect.deleteProperty(owner, key);
  };
  undoes.push(undo);
  return undo;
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
  patch(owner, key, { value, writable: true });
}

function patchDate(): void {
  const real = Date;
  const value = dateWithClock(real, () => draw('now', () => real.now()));
  const restore = patch(globalThis, 'Date', { value, writable: true });
  const maker = real.prototype.constructor;
  // `date.constructor === Date` must stay true, so reading the constructor brings the real `Date` back.
  patch(real.prototype, 'constructor', {
    get() {
      restore();
      active?.missesDate?.();
      return maker;
    },
    set(this: object, own: unknown) {
      Reflect.defineProperty(this, 'constructor', { value: own, writable: true, configurable: true });
    },
  });
}

function activate(tap: DrawTap | undefined): void {
  for (const undo of undoes) undo();
  [active, undoes] = [tap, []];
  if (!tap) return;
  patchMethod(Math, 'random', 'random');
  patchMethod(globalThis.crypto, 'randomUUID', 'uuid');
  patchMethod(globalThis.crypto, 'getRandomValues', 'bytes');
  patchMethod(globalThis.performance, 'now', 'performanceNow');
  patchDate();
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
