import { type Address, address, nodeOf } from '@synod/protocol';
import type { Actor, Clock, System } from '@synod/runtime';
import type { MutexRun, MutexUse } from '../launcher/member-messages.ts';
import { loadMutex } from '../launcher/mutex-algorithms.ts';
import { sharedNow } from '../launcher/mutex-visits.ts';
import type { Gate } from './gate.ts';

/** How long after a crash the others hear of it, in milliseconds. By then they have the last messages of that member. */
const DETECTION_MS = 500;

export interface MutexUserEvents {
  uses(use: MutexUse): void;
  /** It sent a message to another member. */
  sent(): void;
}

/** A member that wants the resource now and then, and keeps it for a while. */
export class MutexUser {
  readonly #actor: Actor;
  readonly #gate: Gate;
  readonly #run: MutexRun;
  readonly #events: MutexUserEvents;

  private constructor(actor: Actor, gate: Gate, run: MutexRun, events: MutexUserEvents) {
    this.#actor = actor;
    this.#gate = gate;
    this.#run = run;
    this.#events = events;
    actor.on('granted', () => this.#hold());
  }

  /** Starts the actor. It wants nothing yet, as the others may not have started. */
  static async start(
    system: System,
    gate: Gate,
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

  /** Wants the resource after a random time, again and again. */
  begin(): void {
    this.#after(2 * this.#run.restMs * Math.random(), () => {
      this.#events.uses({ state: 'waiting', at: sharedNow() });
      this.#actor.send({ type: 'mutex.request' });
    });
  }

  /** Another member is down for good. */
  down(node: string): void {
    const peer: Address = address('mutex', node);
    const tell = () => {
      // What a paused member has yet to receive was sent before the crash.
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

  /** Time stands still for a paused member. */
  #after(delayMs: number, act: () => void): void {
    const clock: Clock = this.#gate.clock;
    clock.setTimer(act, delayMs);
  }
}
