import {
  type AnyActor,
  type AnyEventObject,
  type AnyStateMachine,
  createActor,
  fromCallback,
  fromPromise,
} from 'xstate';
import { DATA, PAUSE_MS } from './data.ts';
import { machineOf } from './machine.ts';
import { ignores, outsideOf, type Plan, STATUSES } from './plan.ts';

/** A step as the tools report it, or `idle`: milliseconds that pass between steps. */
export interface Move {
  readonly send?: AnyEventObject;
  readonly isIgnored?: boolean;
  readonly relay?: string;
  readonly done?: string;
  readonly fail?: string;
  readonly fire?: string;
  readonly wait?: number;
  readonly idle?: number;
}

/** The state of a real actor. */
export interface Observation {
  readonly value: string;
  readonly status: string;
  readonly test: boolean;
  /** Describes the state completely. That is possible because the parts of a random machine are known. */
  readonly id: string;
  readonly moves: readonly Move[];
}

/** Runs a random machine under `createActor`, and controls its promise, callback and clock. */
export class RealRuns {
  readonly #plan: Plan;
  readonly #machine: AnyStateMachine;
  readonly #events: readonly AnyEventObject[];
  #now = 0;
  /** A random machine has at most one timer and one promise at a time. */
  #timer: { readonly due: number; fire(): void } | undefined;
  #promise: { resolve(output: number): void; reject(error: Error): void } | undefined;
  #sendBack: ((event: AnyEventObject) => void) | undefined;

  constructor(plan: Plan) {
    this.#plan = plan;
    const load = fromPromise(
      () =>
        new Promise((resolve, reject) => {
          this.#promise = { resolve, reject };
        }),
    );
    const ticks = fromCallback(({ sendBack }) => {
      this.#sendBack = sendBack;
    });
    this.#machine = machineOf(plan).provide({ actors: { load, ticks } });
    this.#events = outsideOf(plan).flatMap((type) =>
      type === 'REPORT' ? STATUSES.map((status) => ({ type, status })) : { type },
    );
  }

  /** Starts a new actor, and returns its state after the moves. */
  async after(moves: readonly Move[]): Promise<Observation> {
    const { now } = Date;
    Date.now = () => this.#now;
    this.#now = 0;
    this.#timer = undefined;
    const clock = {
      setTimeout: (fire: () => void, ms: number) => (this.#timer = { due: this.#now + ms, fire }),
      clearTimeout: (timer: unknown) => {
        if (timer === this.#timer) this.#timer = undefined;
      },
    };
    try {
      const actor = createActor(this.#machine, { clock });
      actor.subscribe({ error() {} });
      actor.start();
      for (const move of moves) if (actor.getSnapshot().status === 'active') await this.#take(actor, move);
      return this.#observe(actor);
    } finally {
      Date.now = now;
    }
  }

  async #take(actor: AnyActor, { send, relay, done, fail, fire, wait, idle }: Move): Promise<void> {
    if (send) actor.send(send);
    if (relay) this.#sendBack?.({ type: 'TICK' });
    if (done) this.#promise?.resolve(1);
    if (fail) this.#promise?.reject(new Error('Down'));
    const end = this.#now + (wait ?? idle ?? 0);
    while ((fire || wait !== undefined) && this.#timer && this.#timer.due <= end) {
      const timer = this.#timer;
      this.#timer = undefined;
      this.#now = timer.due;
      timer.fire();
    }
    this.#now = end;
  }

  #observe(actor: AnyActor): Observation {
    const { value, status, context, children } = actor.getSnapshot();
    const data = DATA[this.#plan.data];
    const left = this.#timer && this.#timer.due - this.#now;
    const isLoading = children.load?.getSnapshot().status === 'active';
    const time = this.#plan.data === 'clock' ? { wait: PAUSE_MS } : { idle: 1 };
    const moves = [
      ...this.#events.map((send) => ({ send, isIgnored: ignores(this.#plan, value, send.type) })),
      ...(children.ticks ? [{ relay: 'ticks' }] : []),
      ...(isLoading ? [{ done: 'load' }, { fail: 'load' }] : []),
      left === 0 ? { fire: 'timer' } : time,
    ];
    const id = JSON.stringify([value, status, data.describe(context.data), left, isLoading]);
    return { value, status, test: data.test(context.data), id, moves: status === 'active' ? moves : [] };
  }
}
