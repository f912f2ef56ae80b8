import type { Address, Message } from '@synod/protocol';
import { toReceivedEvent } from '@synod/protocol/internal/define';
import type { Effect, Engine, Step } from '@synod/statechart';
import { seedFrom } from '@synod/statechart/internal';
import type { AnyMachineSnapshot, EventObject } from 'xstate';

// Runs the machines in synchronous cycles, like the paper's simulations.
// In each cycle, every site's timer fires once, and all resulting messages are delivered.

interface Site {
  readonly address: Address;
  snapshot: AnyMachineSnapshot;
  /** The event of the site's cycle timer, while that is set. */
  timer: EventObject | undefined;
}

interface InFlightMessage {
  readonly from: Address;
  readonly to: number;
  readonly message: Message;
}

/** A fully connected group of sites with one role. */
export class SynchronousSites<TContext> {
  readonly #sites: readonly Site[];
  readonly #engine: Engine;
  readonly #index: ReadonlyMap<Address, number>;
  #flying: InFlightMessage[] = [];
  /** How many messages of each type were sent. */
  readonly sent: Record<string, number> = {};
  /** Called with each event that a machine emits. */
  onEmit: (event: EventObject, site: number) => void = () => {};

  constructor(engine: Engine, addresses: readonly Address[], seed: number, input: object) {
    this.#engine = engine;
    const peers = Object.freeze([...addresses]);
    this.#index = new Map(addresses.map((address, index) => [address, index]));
    this.#sites = addresses.map((address) => {
      const first = engine.initial({ self: address, seed: seedFrom(`${seed}/${address}`), peers, ...input });
      const site: Site = { address, snapshot: first.snapshot as AnyMachineSnapshot, timer: undefined };
      this.#follow(site, first);
      return site;
    });
  }

  /** How many messages were sent. */
  get count(): number {
    return Object.values(this.sent).reduce((sum, number) => sum + number, 0);
  }

  /** The context of each site. */
  *contexts(): Generator<TContext> {
    for (const { snapshot } of this.#sites) yield snapshot.context as TContext;
  }

  take(index: number, event: EventObject): void {
    const site = this.#sites[index] as Site;
    this.#follow(site, this.#engine.step(site.snapshot, event));
  }

  /** Fires all timers that are set. */
  tick(): void {
    const due = this.#sites.map(({ timer }) => timer);
    for (const [index, timer] of due.entries()) {
      if (!timer) continue;
      (this.#sites[index] as Site).timer = undefined;
      this.take(index, timer);
    }
  }

  /** Delivers the messages in flight, and queues the resulting ones. Returns whether there were any. */
  deliver(): boolean {
    const arriving = this.#flying;
    this.#flying = [];
    for (const { from, to, message } of arriving) this.take(to, toReceivedEvent(message, from, 0));
    return arriving.length > 0;
  }

  /** Runs one cycle. */
  cycle(): void {
    this.tick();
    while (this.deliver());
  }

  #follow(site: Site, { snapshot, effects }: Step<AnyMachineSnapshot>): void {
    site.snapshot = snapshot;
    for (const effect of effects) this.#do(site, effect);
  }

  #do(site: Site, effect: Effect): void {
    if (effect.kind === 'setTimer') site.timer = effect.event;
    else if (effect.kind === 'cancelTimer') site.timer = undefined;
    else if (effect.kind === 'emit') this.onEmit(effect.event, this.#index.get(site.address) as number);
    else
      for (const to of effect.to) {
        const { type } = effect.message;
        this.sent[type] = (this.sent[type] ?? 0) + 1;
        const index = this.#index.get(to);
        if (index !== undefined) this.#flying.push({ from: site.address, to: index, message: effect.message });
      }
  }
}

/** Sites by number: `rumor@n1` and on. */
export const siteAddresses = (actor: string, count: number): readonly Address[] =>
  Array.from({ length: count }, (_, index): Address => `${actor}@n${index + 1}`);
