import { canonical } from '@synod/protocol/internal/values';
import { EFFECTS } from '../play/compare.ts';
import { StepFailed } from '../play/failure.ts';
import { accumulate, MAX_POLL_INTERVAL_MS, StepObserver } from '../play/observer.ts';
import type { PlayedSteps } from '../play/play.ts';
import type { AnyImplementation } from '../steps/implementation.ts';
import type { Expectation } from '../steps/test-case.ts';
import { asRecord } from '../values/as-record.ts';
import { realTime } from '../values/real-time.ts';
import { withActorPaths } from '../values/refs.ts';
import type { Order } from './orders.ts';

const NO_RECORD = { state: undefined, context: undefined };

/** The order that the system's state fits, or else the nearest one with its `error`. */
export interface StateAfterRun {
  readonly order: Order;
  readonly error?: unknown;
  readonly fits: boolean;
  /** Whether any value was compared. */
  readonly compared?: boolean;
  /** How long the system took to show this state. */
  readonly lagMs?: number;
}

/** Compares the system's state after concurrent commands with each order that explains their results. */
export class FinalObserver {
  readonly #played: PlayedSteps;
  observed: Expectation | undefined;

  constructor(played: PlayedSteps) {
    this.#played = played;
  }

  /** Observes until an order fits or the deadline passes. `orders` must not be empty. */
  async settle(orders: readonly Order[]): Promise<StateAfterRun> {
    const begun = realTime.now();
    for (let interval = 1; ; interval = Math.min(2 * interval, MAX_POLL_INTERVAL_MS)) {
      const elapsed = realTime.now() - begun;
      const found = await this.#compareAll(orders);
      if (found.fits) return interval === 1 ? found : { ...found, lagMs: elapsed };
      if (elapsed >= this.#played.deadlineMs) return found;
      await realTime.sleep(interval);
    }
  }

  /**
   * Compares the system with each order. One observation usually serves all orders.
   * But `observe` may use its argument to decide what to read, so each order then gets its own.
   */
  async #compareAll(orders: readonly Order[]): Promise<StateAfterRun> {
    const results: StateAfterRun[] = [];
    for (const [at, order] of [...orders, ...(this.#played.system.observe ? orders.slice(1) : [])].entries()) {
      this.#played.keepAlive();
      const result = await this.#compare(order, at === 0 || at >= orders.length || !this.observed);
      if (result.fits && result.compared) return result;
      results.push(result);
    }
    const distance = ({ fits, error }: StateAfterRun) =>
      fits ? -1 : error instanceof StepFailed ? error.field.split(', ').length : 0;
    return results.reduce((best, each) => (distance(each) < distance(best) ? each : best));
  }

  async #compare(order: Order, observesAgain: boolean): Promise<StateAfterRun> {
    const { system, sightings } = this.#played;
    const expected = expectationAfter(order);
    const observe = async (wanted?: Expectation) => {
      if (observesAgain)
        this.observed = accumulate(this.observed ?? {}, asRecord((await system.observe?.(wanted)) ?? NO_RECORD));
      const { ids } = order.ids.matchObservation(expected, { context: this.observed?.context ?? {} });
      return withEffectsAsIn(ids.forSystem(expected), this.observed ?? {});
    };
    const observer = new StepObserver(system, 0);
    if (system.observe) observer.source = { observe };
    observer.ids = order.ids;
    observer.sightings = sightings;
    try {
      await observer.check(expected, 1, () => 'At the end');
      return { order, fits: true, compared: observer.checker.compared > 0 };
    } catch (error) {
      return { order, fits: false, error };
    }
  }
}

const expectationAfter = ({ world, seen }: Order): Expectation => ({
  state: world.value,
  status: world.status,
  output: withActorPaths(world.output),
  context: asRecord(withActorPaths(world.context)),
  actors: world.actors.slice(1).map(({ path }) => ({ path })),
  ...Object.fromEntries(EFFECTS.map((field) => [field, seen.flatMap<unknown>((each) => each[field] ?? [])])),
});

/** Sorts the observed effects into the expected order. A system may send its mails in another order than it commits. */
function withEffectsAsIn(expected: Expectation, observed: Expectation): Expectation {
  const lists = EFFECTS.filter((field) => Array.isArray(observed[field])).map((field) => {
    const left: unknown[] = [...(observed[field] ?? [])];
    const take = (wanted: unknown, keyOf: (effect: unknown) => unknown) => {
      const at = left.findIndex((each) => keyOf(each) === keyOf(wanted));
      return at < 0 ? undefined : left.splice(at, 1);
    };
    const wanted: readonly unknown[] = expected[field] ?? [];
    const equal = wanted.map((each) => take(each, canonical));
    // An effect with a new id equals none, so it is paired by its type.
    const sorted = equal.flatMap((found, at) => found ?? take(wanted[at], (each) => asRecord(each).type) ?? []);
    return [field, [...sorted, ...left]];
  });
  return { ...observed, ...Object.fromEntries(lists) };
}

/**
 * Whether the adapter may be unable to look up a thing, because the command that made it has timed out without
 * returning its id.
 */
export function lacksId({ observe }: AnyImplementation, { calls, ids, world }: Order): boolean {
  if (observe?.length === 0 || calls.every(({ outcome }) => outcome)) return false;
  return ids.fields.inContext(world).some(({ id, kind }) => !ids.has(id, kind));
}
