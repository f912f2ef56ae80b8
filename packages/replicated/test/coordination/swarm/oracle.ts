import type { Clock } from '@synod/runtime';
import type { VirtualProcess } from '@synod/test-support/simulation/process';

/** A node from one start until it stops. */
export interface NodeIncarnation {
  readonly node: string;
  readonly process: VirtualProcess;
  /** Whether the node was told to stop, or was killed. */
  isStopping: boolean;
  /** The texts of its warnings. */
  readonly logged: readonly string[];
}

export interface Holder {
  readonly incarnation: NodeIncarnation;
  /** Absent for an actor, which does not see its token. */
  readonly token?: number;
  holds(): boolean;
}

interface ReturnedRun {
  readonly name: string;
  readonly calledAt: number;
  readonly endedAt: number;
}

export type CoordinationProperty =
  | 'one holder'
  | 'tokens rise'
  | 'no job is skipped'
  | 'a returned run is done'
  | 'repeats end'
  | 'nothing fails in silence'
  | 'no unexpected error'
  | 'every waiter is served';

/** Checks what the callers of all nodes see, and counts what a run has covered. */
export class CoordinationOracle {
  violation: { readonly property: CoordinationProperty; readonly message: string } | undefined;
  readonly counts: Record<string, number> = {};
  readonly #time: Clock;
  readonly #holders = new Map<string, Holder[]>();
  readonly #tokens = new Map<string, number>();
  readonly #lastRuns = new Map<string, number>();
  readonly #results: ReturnedRun[] = [];
  readonly #waiters = new Set<{ readonly incarnation: NodeIncarnation; readonly what: string }>();

  constructor(time: Clock) {
    this.#time = time;
  }

  count(what: string): void {
    this.counts[what] = (this.counts[what] ?? 0) + 1;
  }

  fail(property: CoordinationProperty, message: string): void {
    this.violation ??= { property, message: `${message}, at ${Math.round(this.#time.now())} ms` };
  }

  holdersOf(name: string): Holder[] {
    return (this.#holders.get(name) ?? []).filter((each) => !each.incarnation.process.isDead && each.holds());
  }

  granted(name: string, holder: Holder): void {
    const { incarnation, token } = holder;
    if (incarnation.process.isDead || !holder.holds()) return;
    this.count(`${name.split(' ')[0]} granted`);
    const others = this.holdersOf(name);
    // A paused process stops its actor only when it resumes, whereas a signal is always accurate.
    const other = others.find((each) => token !== undefined || !each.incarnation.process.isPaused);
    if (other) this.fail('one holder', `${other.incarnation.node} and ${incarnation.node} hold ${name}`);
    this.#holders.set(name, [...others, holder]);
    if (token === undefined) return;
    const last = this.#tokens.get(name) ?? 0;
    if (token <= last)
      this.fail('tokens rise', `${incarnation.node} has token ${token} of ${name} after token ${last}`);
    this.#tokens.set(name, token);
  }

  /** Records that a job or an actor has finished. */
  ran(name: string): void {
    this.#lastRuns.set(name, this.#time.now());
  }

  /**
   * Records that a call returned without running its job. That is a violation unless a run ended at `since` or later.
   */
  skipped(name: string, incarnation: NodeIncarnation, since: number): void {
    if (incarnation.isStopping) return;
    this.count('answered by another run');
    const last = this.#lastRuns.get(name);
    if (last === undefined || last < since) this.fail('no job is skipped', `${incarnation.node} has skipped ${name}`);
  }

  /** Records that a call with `once` has returned its result. A run serves all calls made before its end. */
  returned(run: ReturnedRun): void {
    const overlaps = ({ name, calledAt, endedAt }: ReturnedRun) =>
      name === run.name && Math.max(calledAt, run.calledAt) + 1 < Math.min(endedAt, run.endedAt);
    if (this.#results.some(overlaps)) this.fail('a returned run is done', `two calls have a result of ${run.name}`);
    this.#results.push(run);
  }

  expectLog({ node, logged }: NodeIncarnation, pattern: RegExp): void {
    if (!logged.some((text) => pattern.test(text)))
      this.fail('nothing fails in silence', `${node} has not logged ${pattern}`);
  }

  /** Notes that a caller waits until `call` is settled. */
  async waiting<T>(incarnation: NodeIncarnation, what: string, call: Promise<T>): Promise<T> {
    const waiter = { incarnation, what };
    this.#waiters.add(waiter);
    return call.finally(() => this.#waiters.delete(waiter));
  }

  /** Describes the callers that still wait on these nodes. */
  waitersOn(nodes: readonly string[]): string[] {
    return [...this.#waiters].flatMap(({ incarnation, what }) =>
      nodes.includes(incarnation.node) && !incarnation.process.isDead ? `${incarnation.node} waits for ${what}` : [],
    );
  }
}
