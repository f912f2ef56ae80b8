import { SynodError } from '@synod/protocol';
import { createVirtualClock, type SkewedClock, type VirtualClock } from '@synod/runtime';
import { Observable, Subject } from 'rxjs';
import { Coordinator } from '../../src/coordination/coordinator.ts';
import { type Names, type NamesAnswer, type NamesCommand, names } from '../../src/coordination/names.ts';
import type { AppliedCommand, NamesLog, Parts } from '../../src/coordination/parts.ts';
import { Process } from './process.ts';

export const LEASE_MS = 1_000;

/** Milliseconds that a message takes; undefined: it is lost. */
export type Delay = () => number | undefined;

interface Node {
  readonly coordinator: Coordinator;
  readonly clock: SkewedClock;
}

/** Nodes on one copy of the names, which applies a command when it arrives. Time is virtual. */
export class World {
  readonly clock: VirtualClock = createVirtualClock();
  readonly #applied$ = new Subject<AppliedCommand>();
  #state: Names = names.initial;

  get state(): Names {
    return this.#state;
  }

  /** `delay`: what each request and each answer takes. */
  node(node: string, { delay = () => 1, ...options }: { delay?: Delay } & Partial<Parts> = {}): Node {
    const process = new Process(this.clock);
    const { clock } = process;
    const after = (then: () => void) => {
      const ms = delay();
      if (ms !== undefined) this.clock.setTimer(() => process.run(then), ms);
    };
    const log: NamesLog = {
      applied$: new Observable((to) => this.#applied$.subscribe((applied) => process.run(() => to.next(applied)))),
      execute: (command, { timeoutMs }) =>
        new Promise((resolve, reject) => {
          const late = clock.setTimer(() => reject(new SynodError('NO_ANSWER', 'There was no answer.')), timeoutMs);
          const ms = delay();
          if (ms === undefined) return;
          this.clock.setTimer(() => {
            const answer = this.apply(command);
            after(() => {
              late.cancel();
              resolve(answer);
            });
          }, ms);
        }),
    };
    const given = { log, clock, node, leaseMs: LEASE_MS, clockDriftBound: 1.1, ...options };
    return { coordinator: new Coordinator(given), clock };
  }

  apply(command: NamesCommand): NamesAnswer {
    const [state, answer] = names.apply(this.#state, command);
    this.#state = state;
    this.#applied$.next({ command, answer });
    return answer;
  }
}
