import {
  type AnyActor,
  type AnyEventObject,
  type AnyStateMachine,
  type AnyStateNode,
  createActor,
  fromCallback,
  fromPromise,
} from 'xstate';
import { PAUSE_MS } from './data.ts';
import { leavesOf, type Subject } from './machine.ts';
import { classOf } from './payloads.ts';
import { carrierOf, ignores, outsideOf, payloadOf, sourceOf } from './plan.ts';
import type { Facts, Move } from './rules.ts';

/** The bound that a check prints for the pending calls of stopped promises. */
const MAX_ABANDONED = 2;

/** The state of a real actor. */
export interface Observation extends Facts {
  /** Describes the state completely. That is possible because the parts of a random machine are known. */
  readonly id: string;
  readonly moves: readonly Move[];
  /** For each timer, the milliseconds until it is due. */
  readonly timers: readonly number[];
}

interface Call {
  readonly input: unknown;
  resolve(output: unknown): void;
  reject(error: Error): void;
  /** Set once the call has had its effect. */
  output?: unknown;
}

const newSurroundings = () => ({
  now: 0,
  /** In the order in which they fire. */
  timers: [] as { readonly due: number; fire(): void }[],
  call: undefined as Call | undefined,
  abandoned: 0,
  isCharged: false,
  drawn: 0,
  sendBack: (_: AnyEventObject) => {},
});

/** Runs a random machine under `createActor`, and controls its promise, callback, clock and random numbers. */
export class RealRun {
  readonly #subject: Subject;
  readonly #machine: AnyStateMachine;
  readonly #events: readonly AnyEventObject[];
  readonly #hasFake: boolean;
  #actor!: AnyActor;
  #around = newSurroundings();

  constructor(subject: Subject) {
    const { plan, machine } = subject;
    const load = fromPromise(
      ({ input }) =>
        new Promise((resolve, reject) => {
          this.#endCall();
          this.#around.call = { input, resolve, reject };
        }),
    );
    const ticks = fromCallback(({ sendBack }) => {
      this.#around.sendBack = sendBack;
    });
    this.#subject = subject;
    this.#hasFake = plan.features.includes('fake');
    this.#machine = machine.provide({ actors: { load, ticks } });
    this.#events = outsideOf(plan).flatMap((type) =>
      type === carrierOf(plan) ? payloadOf(plan).values.map((value) => ({ type, ...value })) : { type },
    );
  }

  /** Starts a new actor. */
  start(): Promise<Observation> {
    const around = newSurroundings();
    const clock = {
      setTimeout(fire: () => void, ms: number) {
        const timer = { due: around.now + ms, fire };
        around.timers = [...around.timers, timer].sort((a, b) => a.due - b.due);
        return timer;
      },
      clearTimeout(timer: unknown) {
        around.timers = around.timers.filter((each) => each !== timer);
      },
    };
    this.#around = around;
    return this.#observeAfter(0, () => {
      this.#actor = createActor(this.#machine, { clock });
      this.#actor.subscribe({ error() {} });
      this.#actor.start();
    });
  }

  take({ send, relay, done, fail, fire, effect, abandoned, wait, idle, draw = 0 }: Move): Promise<Observation> {
    const around = this.#around;
    return this.#observeAfter(draw, () => {
      if (send) this.#actor.send(send);
      if (relay) around.sendBack({ type: 'TICK' });
      if (done) around.call?.resolve(around.call.output);
      if (fail) around.call?.reject(new Error('Down'));
      if (fire) around.timers.shift()?.fire();
      if (effect) around.isCharged = !around.isCharged;
      if (abandoned) around.abandoned--;
      else if (effect && around.call) around.call.output = around.call.input ?? around.isCharged;
      around.now += wait ?? idle ?? 0;
    });
  }

  #endCall(): void {
    const around = this.#around;
    if (this.#hasFake && around.call && around.call.output === undefined)
      around.abandoned = Math.min(around.abandoned + 1, MAX_ABANDONED);
    around.call = undefined;
  }

  /** Random numbers never repeat. `draw` selects their half of the range. */
  async #observeAfter(draw: number, work: () => void): Promise<Observation> {
    const { now } = Date;
    const { random } = Math;
    const { warn } = console;
    Date.now = () => this.#around.now;
    Math.random = () => draw / 2 + 1 / (3 + this.#around.drawn++);
    // XState warns of each event for a stopped actor.
    console.warn = () => {};
    try {
      await work();
      return this.#observe();
    } finally {
      [Date.now, Math.random, console.warn] = [now, random, warn];
    }
  }

  #observe(): Observation {
    const { plan, data } = this.#subject;
    const snapshot = this.#actor.getSnapshot();
    const { value, status, context, children, historyValue } = snapshot;
    if (status === 'error') return { states: [], status, test: false, id: status, moves: [], timers: [] };
    if (children.load?.getSnapshot().status !== 'active') this.#endCall();
    const { now, call, abandoned, isCharged } = this.#around;
    const states = leavesOf(value);
    const timers = this.#around.timers.map(({ due }) => due - now);
    const steps = status === 'active' ? this.#steps(states, timers[0]) : [];
    const moves = [
      ...steps,
      ...(sourceOf(plan) === 'coin' ? steps.map((step) => ({ ...step, draw: 1 })) : []),
      ...(abandoned > 0 ? [{ effect: 'load', abandoned: true }] : []),
      ...(timers[0] === -(plan.options.lateMs ?? 0)
        ? []
        : [sourceOf(plan) === 'clock' ? { wait: PAUSE_MS } : { idle: 1 }]),
    ];
    const scheduled = Object.values(this.#actor.system.getSnapshot()._scheduledEvents)
      .map(({ id, startedAt, delay }) => ({ id, left: startedAt + delay - now }))
      .sort((a, b) => a.left - b.left);
    const history = historyValue.history?.map(({ id }: AnyStateNode) => id);
    const stored = classOf(payloadOf(plan), context);
    const id = JSON.stringify([
      states,
      status,
      data.describe(snapshot),
      stored,
      history,
      scheduled,
      call,
      abandoned,
      isCharged,
    ]);
    return { states, status, test: data.test(snapshot), isCharged, id, moves, timers };
  }

  #steps(states: readonly string[], nextTimer = Infinity): readonly Move[] {
    const { plan } = this.#subject;
    const { call } = this.#around;
    return [
      ...this.#events.map((send) => ({ send, isIgnored: ignores(plan, states, send.type) })),
      ...(plan.features.includes('callback') ? [{ relay: 'ticks' }] : []),
      ...(call
        ? [this.#hasFake && call.output === undefined ? { effect: 'load' } : { done: 'load' }, { fail: 'load' }]
        : []),
      ...(nextTimer <= 0 ? [{ fire: 'timer' }] : []),
    ];
  }
}
