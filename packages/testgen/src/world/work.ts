import { isObject } from '@synod/protocol/internal/values';
import type { ActorTreeState, PureStepResult } from '@synod/statechart/internal';
import { asRecord } from '../values/as-record.ts';
import { memoizeWeak } from '../values/memoize.ts';
import { realTime } from '../values/real-time.ts';
import { sizeOf } from '../values/size.ts';

/** The costs of the parts of a step, in units of work. One unit is about one step of a small machine. */
export const WORK = {
  step: 1 / 2,
  actor: 1 / 4,
  transition: 1 / 8,
  changedValue: 1 / 32,
  keptValue: 1 / 512,
  triedValue: 1 / 8,
  timerPair: 1 / 64,
  error: 8,
  loop: 2_000,
};

/** The budget of the search that is running. */
let current: Budget | undefined;

/** Hears of each step of any search, so that a watchdog can tell a long search from a step that never ends. */
export const workObserver: { onWork: (() => void) | undefined } = { onWork: undefined };

export function addWork(units: number): void {
  workObserver.onWork?.();
  if (current) current.spent += units;
}

/** Further costs, which dominate in large machines. The limits that users can set do not count them. */
export const OVERHEAD = {
  /** One call of a guard or an assignment, to choose among values. */
  evaluation: 1 / 16,
  /** One value that is read to learn what skipped code would do. */
  read: 1 / 128,
  /** One value within an event or a result. Each is copied, outlined and compared. */
  payloadValue: 1 / 32,
  /** One value that is derived from a condition, to propose a payload. */
  derivedValue: 1 / 128,
  /** One step that is listed as possible. */
  choice: 1 / 16,
  /** One value that is tried for a guard's other outcome. */
  trial: 1 / 2,
};

export function addOverhead(units: number): void {
  if (current?.countsOverhead) current.spent += units;
}

export function addOverheadOfPayloads(payloads: readonly unknown[]): void {
  if (!current?.countsOverhead) return;
  for (const payload of payloads) if (isObject(payload)) addOverhead(OVERHEAD.payloadValue * valuesIn(payload));
}

/** The limits of one search. Work depends only on the input of the search; seconds also depend on the computer. */
export class Budget {
  spent = 0;
  steps = 0;
  /** A phase yields when this count reaches 0, so that its caller can pause it at the same point on any computer. */
  partsUntilPause = Infinity;
  readonly countsOverhead: boolean;
  readonly #work: number;
  readonly #deadline: number;

  constructor({ work = Infinity, seconds = Infinity, countsOverhead = false }) {
    this.countsOverhead = countsOverhead;
    this.#work = work;
    this.#deadline = realTime.now() + 1_000 * seconds;
  }

  /** Runs a synchronous part of the search. Other searches may work between two calls. */
  charge<T>(part: () => T): T {
    this.partsUntilPause--;
    const outer = current;
    current = this.#work < Infinity ? this : undefined;
    try {
      return part();
    } finally {
      current = outer;
    }
  }

  /** Whether the searches for values and for ways out must end. Otherwise they have only their own limits. */
  get endsSideSearches(): boolean {
    return this.countsOverhead && this.exceeded !== undefined;
  }

  get exceeded(): 'work' | 'time' | undefined {
    if (this.spent >= this.#work) return 'work';
    return realTime.now() >= this.#deadline ? 'time' : undefined;
  }
}

/** Contexts are measured in one of this many steps. The golden ratio spreads those steps over all events. */
const SAMPLING = 16;
const GOLDEN_RATIO = 1.618033988749895;

/** Adds the work of taking a step and of comparing its result with other states. */
export function addWorkOfStep(
  before: ActorTreeState | undefined,
  { world, transitions, guards }: PureStepResult,
): void {
  addWork(WORK.step + WORK.actor * world.actors.size + WORK.transition * (transitions.length + guards.length));
  if (!current || (++current.steps * GOLDEN_RATIO) % 1 > 1 / SAMPLING) return;
  for (const { ref, snapshot } of world.actors.values()) {
    const was = asRecord(before?.actors.get(ref)?.snapshot.context);
    for (const [field, value] of Object.entries(snapshot.context ?? {}))
      if (isObject(value))
        addWork(SAMPLING * valuesIn(value) * (value === was[field] ? WORK.keptValue : WORK.changedValue));
  }
}

/** Adds the work of trying guards and assignments with several values in one context. */
export function addWorkOfValues(count: number, context: unknown): void {
  if (!current) return;
  const sizes = Object.values(context ?? {})
    .filter(isObject)
    .map(valuesIn);
  addWork(count * sizes.reduce((sum, size) => sum + size * WORK.keptValue, WORK.triedValue));
}

const valuesIn = memoizeWeak((value: object): number => sizeOf([value]).values);
