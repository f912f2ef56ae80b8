import { ambientState, type StepWithEnvironment } from './current.ts';
import type { VirtualEnvironment } from './environment.ts';
import { replaceGlobals } from './globals.ts';
import { ModuleLoadEnvironment } from './loading.ts';
import { replaceNodeCrypto } from './node-crypto.ts';

/** The reference count of the patched globals. */
let holders = 0;
let restore = (): void => {};
let isFirst = true;

function hold(): void {
  if (isFirst) replaceNodeCrypto();
  isFirst = false;
  if (holders++ === 0) restore = replaceGlobals();
}

function release(): void {
  if (--holders === 0) restore();
}

/** Activates a step's virtual clock, time zone and random numbers. Returns the previous step, for `leaveStep`. */
export function enterStep(step: StepWithEnvironment): StepWithEnvironment | undefined {
  const outer = ambientState.step;
  hold();
  ambientState.step = step;
  return outer;
}

export function leaveStep(outer: StepWithEnvironment | undefined): void {
  ambientState.step = outer;
  release();
}

/** Runs synchronous `work` with a virtual clock, time zone and random numbers. */
export function withVirtualEnvironment<T>(environment: VirtualEnvironment, work: () => T): T {
  const outer = enterStep({ environment });
  try {
    return work();
  } finally {
    leaveStep(outer);
  }
}

/**
 * Keeps the globals patched while synchronous `work` takes many steps, because patching costs more than a step.
 * Between steps, they behave like the originals.
 */
export function withPatchedGlobals<T>(work: () => T): T {
  hold();
  try {
    return work();
  } finally {
    release();
  }
}

/** Suspends the current step's virtual time and random numbers while `work` runs. */
export function withRealEnvironment<T>(work: () => T): T {
  const { step } = ambientState;
  const held = holders;
  ambientState.step = undefined;
  try {
    return work();
  } finally {
    ambientState.step = step;
    // A step that V8 has interrupted has not released the globals.
    while (holders > held) release();
  }
}

/**
 * Loads modules with the virtual start time, UTC and seeded random numbers.
 * `asked` reports whether user code read any of them.
 */
export async function loadInVirtualTime<T>(
  load: () => Promise<T>,
): Promise<{ readonly value: T; readonly asked: boolean }> {
  ambientState.loading ??= new ModuleLoadEnvironment();
  const { loading } = ambientState;
  const before = loading.asked;
  loading.count++;
  hold();
  try {
    const value = await load();
    return { value, asked: loading.asked > before };
  } finally {
    release();
    if (--loading.count === 0) ambientState.loading = undefined;
  }
}

/**
 * Loads modules with virtual time and seeded random numbers: `const { machine } = await inVirtualTime(() =>
 * import('./machine.ts'))`.
 */
export const inVirtualTime = async <T>(load: () => Promise<T>): Promise<T> => (await loadInVirtualTime(load)).value;

export const isInStep = (): boolean => ambientState.step !== undefined;
