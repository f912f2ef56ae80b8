import { type Address, address, nodeOf } from '@synod/protocol';
import type { Actor, Clock, System } from '@synod/runtime';
import type { MutexRun, MutexUse } from '../launcher/member-messages.ts';
import { loadMutex } from '../launcher/mutex-algorithms.ts';
import { sharedNow } from '../launcher/mutex-visits.ts';
import type { PauseGate } from './gate.ts';
import { DETECTION_MS } from './workload.ts';

export interface MutexUserEvents {
  uses(use: MutexUse): void;
  /** The member sent a message to another member. */
  sent(): void;
}

/** A member that requests the resource at random intervals, and holds it for a while. */
export class MutexUser {
  readonly #actor: Actor;
  readonly #gate: PauseGate;
  readonly #run: MutexRun;
  readonly #events: MutexUserEvents;

  private constructor(actor: Actor, gate: PauseGate, run: MutexRun, events: MutexUserEvents) {
    this.#actor = actor;
    this.#gate = gate;
    this.#run = run;
    this.#events = events;
    actor.on('granted', () => this.#hold());
  }

  /** Starts the actor. It sends no request yet, because the other members may not have started. */
  static async start(
    system: System,
    gate: PauseGate,
    run: MutexRun,
    peers: readonly string[],
    events: MutexUserEvents,
  ): Promise<MutexUser> {
    system.trace$.subscribe((record) => {
      if (record.type === 'send' && nodeOf(record.to) !== system.node) events.sent();
    });
    const protocol = await loadMutex(run.algorithm);
    return new MutexUser(await system.spawn('mutex', protocol, { input: { peers } }), gate, run, events);
  }

  /** Requests the resource after a random delay. Each release calls this again. */
  begin(): void {
    this.#after(2 * this.#run.restMs * Math.random(), () => {
      this.#events.uses({ state: 'waiting', at: sharedNow() });
      this.#actor.send({ type: 'mutex.request' });
    });
  }

  /** Notifies the actor that `node` is permanently down. */
  down(node: string): void {
    const peer: Address = address('mutex', node);
    const tell = () => {
      // A paused member must first receive the messages that were sent before the crash.
      if (this.#gate.isPaused) setTimeout(tell, DETECTION_MS);
      else this.#actor.send({ type: 'mutex.down', peer });
    };
    setTimeout(tell, DETECTION_MS);
  }

  #hold(): void {
    this.#events.uses({ state: 'holding', at: sharedNow() });
    this.#after(this.#run.holdMs, () => {
      this.#events.uses({ state: 'idle', at: sharedNow() });
      this.#actor.send({ type: 'mutex.release' });
      this.begin();
    });
  }

  /** Sets a timer that does not fire while the member is paused. */
  #after(delayMs: number, act: () => void): void {
    const clock: Clock = this.#gate.clock;
    clock.setTimer(act, delayMs);
  }
}
