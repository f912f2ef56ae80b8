// A shutdown waits twice for the promises and async actions of machines, each time for up to `handOverMs`. The first
// wait is for those that run, and the second for those that have begun meanwhile, as when a payment leads to a receipt.
// During the second, a stored machine leaves new promises to its next start, because the end would interrupt them.
//
// The actors of the system are one party to these waits, and each kind of entities is another. All keep serving, and
// wait for each other after each stage, because the last promises of one may call another.

import type { Cell } from './cell.ts';
import { HostingCell } from './cells/hosting-cell.ts';
import type { Clock } from './clock.ts';
import { allWithin, RunningActions } from './running-actions.ts';

export type HandOverStage = 'first' | 'last';

/** The waits of a system's shutdown. */
export class HandOver {
  /** The option `handOverMs` of the system, or its default. */
  readonly ms: number;
  /** Whether the app has set that option. */
  readonly isSet: boolean;
  /** The running async actions of the system's actors. Each kind of entities keeps its own. */
  readonly actions: RunningActions;
  readonly #clock: Clock;
  readonly #cells: ReadonlyMap<string, Cell>;
  readonly #closed: Promise<unknown>;
  readonly #parties = new Set<Record<HandOverStage, Promise<unknown>>>();
  #actorsFinished: Promise<void> | undefined;

  constructor(clock: Clock, ms: number | undefined, cells: ReadonlyMap<string, Cell>, closed: Promise<unknown>) {
    this.ms = ms ?? 5_000;
    this.isSet = ms !== undefined;
    this.actions = new RunningActions(clock, this.ms, closed);
    this.#clock = clock;
    this.#cells = cells;
    this.#closed = closed;
  }

  /** Whether no actor has a promise or an async action, or a waiting step that could start one. */
  get isIdle(): boolean {
    return this.actions.isEmpty && !this.#actors.some((cell) => cell.hasBacklog || cell.promises.length > 0);
  }

  get #actors(): HostingCell[] {
    return [...this.#cells.values()].filter((cell) => cell instanceof HostingCell);
  }

  /** Runs the two waits of one party. Resolves when all parties have ended theirs. */
  async waitTwice(wait: (stage: HandOverStage) => Promise<unknown>): Promise<void> {
    const ofAll = (stage: HandOverStage) => () => Promise.allSettled(Array.from(this.#parties, (each) => each[stage]));
    const first = wait('first');
    const party = { first, last: first.then(ofAll('first')).then(() => wait('last')) };
    this.#parties.add(party);
    await party.last.then(ofAll('last')).finally(() => this.#parties.delete(party));
  }

  /** Runs the two waits of the actors. Further calls only wait for their end. */
  finishActors(): Promise<void> {
    this.#actorsFinished ??= this.waitTwice(async (stage) => {
      // The work of `beforeShutdown` begins in this tick, and may send events.
      await undefined;
      const busy = this.#actors.filter((cell) => cell.hasBacklog);
      const caughtUp = busy.map((cell) => Promise.race([cell.caughtUp(), this.#closed]));
      await allWithin(this.#clock, this.ms, caughtUp);
      if (stage === 'last') for (const cell of this.#actors) cell.leaveNewPromises();
      const promises = this.#actors.flatMap((cell) => cell.endsOfPromises());
      await Promise.all([allWithin(this.#clock, this.ms, promises), this.actions.finish()]);
    });
    return this.#actorsFinished;
  }
}
