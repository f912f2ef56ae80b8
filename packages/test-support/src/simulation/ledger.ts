import type { SimulatedWorld } from './world.ts';

interface Entry {
  isSent: boolean;
  isDelivered: boolean;
  /** Why the request must not arrive any more. */
  ban?: string;
}

const PREFIX = 'request#';
const DIGITS = 8;

/** Judges the delivery of requests. It finds their ids in the bytes on the sockets, without the runtime's decoder. */
export class RequestLedger {
  readonly #world: SimulatedWorld;
  readonly #entries = new Map<string, Entry>();

  constructor(world: SimulatedWorld) {
    this.#world = world;
    const prefix = Buffer.from(PREFIX);
    world.network.taps.add((frame) => {
      for (let at = frame.indexOf(prefix); at >= 0; at = frame.indexOf(prefix, at + 1)) {
        const entry = this.#entries.get(frame.toString('latin1', at, at + PREFIX.length + DIGITS));
        if (entry) entry.isSent = true;
      }
    });
  }

  /** Returns the id of a new request. The caller puts it into the message. */
  open(): string {
    const id = PREFIX + String(this.#entries.size).padStart(DIGITS, '0');
    this.#entries.set(id, { isSent: false, isDelivered: false });
    return id;
  }

  /** Whether the request has reached a socket or its receiver. */
  hasLeft(id: string): boolean {
    const { isSent, isDelivered } = this.#entry(id);
    return isSent || isDelivered;
  }

  delivered(id: string): void {
    const entry = this.#entry(id);
    this.#world.check('a request arrives at most once', entry.isDelivered && `${id} arrived twice`);
    entry.isDelivered = true;
    if (entry.ban) this.#world.fail('a failed request is not delivered', `${id} arrived, but ${entry.ban}`);
  }

  /** Records the caller's error. `isRemote` says whether the request needed a socket to reach its receiver. */
  failed(id: string, error: unknown, isRemote: boolean): void {
    const entry = this.#entry(id);
    const { code, definite } = error as { code?: string; definite?: boolean };
    if (code === undefined) throw error;
    if (definite) entry.ban = `its error ${code} was definite`;
    else if (isRemote && !entry.isSent) entry.ban = `it failed with ${code} before it was sent`;
    else return;
    this.#world.check('a failed request is not delivered', entry.isDelivered && `${id} arrived, but ${entry.ban}`);
  }

  #entry(id: string): Entry {
    return this.#entries.get(id) as Entry;
  }
}
