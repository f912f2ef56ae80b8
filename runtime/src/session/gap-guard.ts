import { type Address, type Envelope, SynodError } from '@synod/protocol';

/** Stands for the count of a channel that has a gap. */
const BROKEN = -1;

/**
 * Keeps protocols with reliable channels from going on past a gap, whatever has caused it: the end of a session, a
 * restart of either actor, or a receiver that did not run yet. The messages from one actor to another are counted at
 * both ends. After a gap, the receiver takes none, so that the sender looks like an actor that has crashed.
 */
export class GapGuard {
  /** By actor of this node, then by the other actor. */
  readonly #sent = new Map<string, Map<Address, number>>();
  readonly #received = new Map<string, Map<Address, number>>();

  /** Counts a message of a local actor, and returns its number. */
  next(actor: string, to: Address): number {
    const counts = countsOf(this.#sent, actor);
    const nth = (counts.get(to) ?? 0) + 1;
    counts.set(to, nth);
    return nth;
  }

  /** Counts a message for a local actor. Returns an error if it must not be delivered. */
  check(actor: string, { from, to, nth }: Envelope): SynodError | undefined {
    const counts = countsOf(this.#received, actor);
    const before = counts.get(from) ?? 0;
    const follows = before !== BROKEN && nth === before + 1;
    counts.set(from, follows ? before + 1 : BROKEN);
    if (follows) return undefined;
    const text = `A message from ${from} to ${to} is missing, or one of them has restarted, and their protocol needs every message; start all its actors again, before any of them sends.`;
    return new SynodError('CHANNEL_BROKEN', text);
  }

  /** Must be called when a local actor has lost its state. */
  forget(actor: string): void {
    this.#sent.delete(actor);
    this.#received.delete(actor);
  }
}

function countsOf(all: Map<string, Map<Address, number>>, actor: string): Map<Address, number> {
  const counts = all.get(actor) ?? new Map<Address, number>();
  all.set(actor, counts);
  return counts;
}
