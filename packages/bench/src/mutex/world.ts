import { type Address, address, assert, nodeOf, type Protocol } from '@synod/protocol';
import { toReceivedEvent } from '@synod/protocol/internal/define';
import { compile, type Engine, step } from '@synod/statechart';
import TinyQueue from 'tinyqueue';
import type { AnyMachineSnapshot, EventObject } from 'xstate';

// A small event loop whose time unit is one message delay. The simulator does not fit: its requests have fixed times,
// but a release must follow the entry into the critical section.

interface Due {
  readonly at: number;
  readonly order: number;
  readonly member: Address;
  readonly event: EventObject;
}

const engines = new Map<Protocol, Engine>();

function engineOf(protocol: Protocol): Engine {
  const engine = engines.get(protocol) ?? compile(protocol.machine);
  engines.set(protocol, engine);
  return engine;
}

/** Members that share a resource. Time is measured in message delays. */
export class MutexSimulation {
  readonly members: readonly Address[];
  now = 0;
  /** The number of messages sent between members. */
  messages = 0;
  /** Called for each message sent between members. */
  sent: (from: Address, to: Address, type: string) => void = () => {};
  readonly #engine: Engine;
  readonly #messageTime: () => number;
  readonly #snapshots = new Map<Address, AnyMachineSnapshot>();
  readonly #due = new TinyQueue<Due>([], (a, b) => a.at - b.at || a.order - b.order);
  /** The arrival time of the last message on each link, used to keep links FIFO. */
  readonly #lastArrival = new Map<string, number>();
  readonly #granted: (member: Address) => void;
  #order = 0;

  /** `messageTime`: how long a message takes. `granted`: called when a member has the resource. */
  constructor(protocol: Protocol, count: number, messageTime: () => number, granted: (member: Address) => void) {
    this.#engine = engineOf(protocol);
    this.#messageTime = messageTime;
    this.#granted = granted;
    // Zero-padded, so that the names sort in ring order.
    const names = Array.from({ length: count }, (_, at) => `n${String(at + 1).padStart(3, '0')}`);
    this.members = names.map((name) => address('mutex', name));
    for (const self of this.members) {
      const peers = names.filter((name) => name !== nodeOf(self));
      this.#follow(self, this.#engine.initial({ self, seed: 1, peers }));
    }
  }

  /** Makes a member ask for the resource, or release it, after some time. */
  ask(member: Address, type: 'mutex.request' | 'mutex.release', afterwards = 0): void {
    this.#add(member, { type }, this.now + afterwards);
  }

  /** Runs until nothing happens any more, or `isOver`. */
  run(isOver: () => boolean = () => false): void {
    for (let next = this.#due.pop(); next; next = this.#due.pop()) {
      this.now = next.at;
      const before = this.#snapshots.get(next.member);
      assert(before, 'it has started');
      this.#follow(next.member, step(this.#engine, before, { ...next.event, at: next.at } as EventObject));
      if (isOver()) return;
    }
  }

  #add(member: Address, event: EventObject, at: number): void {
    this.#due.push({ at, order: this.#order++, member, event });
  }

  #follow(member: Address, { snapshot, effects }: ReturnType<Engine['step']>): void {
    this.#snapshots.set(member, snapshot as AnyMachineSnapshot);
    for (const effect of effects) {
      if (effect.kind === 'emit' && effect.event.type === 'granted') this.#granted(member);
      if (effect.kind !== 'send') continue;
      for (const to of effect.to) {
        if (to !== member) this.sent(member, to, effect.message.type);
        this.#add(to, toReceivedEvent(effect.message, member, 0), this.#arrival(member, to));
      }
    }
  }

  #arrival(from: Address, to: Address): number {
    if (from === to) return this.now;
    this.messages++;
    const link = `${from}>${to}`;
    const at = Math.max(this.now + this.#messageTime(), this.#lastArrival.get(link) ?? 0);
    this.#lastArrival.set(link, at);
    return at;
  }
}
