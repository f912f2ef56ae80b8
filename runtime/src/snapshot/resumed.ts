import { type Address, actorOf, address, type Envelope, nodeOf } from '@synod/protocol';
import type { RecordedActor } from '../cells/recorded-actor.ts';
import type { Arrived } from '../mailbox.ts';
import { checkSnapshot, type InFlight, type SystemSnapshot } from './system-snapshot.ts';

/** Messages that wait for one actor until it is spawned. */
const MOST = 10_000;

/** The snapshot from which a node starts: its actors go on where they were once they are spawned. */
export class Resumed {
  readonly #node: string;
  readonly #actors: Map<string, RecordedActor>;
  /** By actor, what was on its way to it, and then what has come since. */
  readonly #messages = new Map<Address, InFlight[]>();

  /** @throws SynodError `SNAPSHOT_INVALID`. */
  constructor(snapshot: SystemSnapshot, node: string) {
    const { actors, messages } = checkSnapshot(snapshot);
    this.#node = node;
    const own = Object.entries(actors).filter(([actor]) => nodeOf(actor as Address) === node);
    this.#actors = new Map(own.map(([actor, state]) => [actorOf(actor as Address), state]));
    for (const actor of this.#actors.keys()) this.#messages.set(address(actor, node), []);
    for (const { from, to, message } of messages) this.#messages.get(to)?.push({ from, to, message });
  }

  /** Where the actor goes on. */
  stateOf(actor: string): RecordedActor | undefined {
    return this.#actors.get(actor);
  }

  /** The actor has started, and is now like any other. After a spawn that failed, its state and its messages are still here. */
  forget(actor: string): void {
    this.#actors.delete(actor);
    this.#messages.delete(address(actor, this.#node));
  }

  /** Keeps a message for an actor that was not spawned yet. Returns whether there is one. */
  keep({ from, to, message }: Arrived): boolean {
    const waiting = this.#messages.get(to);
    if (!waiting || waiting.length >= MOST) return false;
    waiting.push({ from, to, message });
    return true;
  }

  /** The messages for an actor that is spawned now. */
  *messagesFor(actor: string, idOf: () => string): Generator<Envelope> {
    const to = address(actor, this.#node);
    const waiting = this.#messages.get(to) ?? [];
    for (const each of waiting) yield { ...each, id: idOf(), clock: {} };
  }
}
