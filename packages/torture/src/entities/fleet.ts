import { closeSync, openSync } from 'node:fs';
import { join } from 'node:path';
import { addLinkFault, type LinkFault } from '@synod/protocol/internal/host';
import type { BasicFaultTarget } from '../faults.ts';
import type { FaultyDatabase } from './database.ts';
import { InstanceProcess } from './instance.ts';

interface FleetOptions {
  readonly slots: readonly string[];
  readonly directory: string;
  /** Undefined for the replicated store. */
  readonly database: FaultyDatabase | undefined;
  /** Whether the instances talk through the database. */
  readonly isTransport: boolean;
  problem(text: string): void;
}

/** A run's instances. Faults name slots such as `n1`; with PostgreSQL, each process in a slot has a new node name. */
export class InstanceFleet implements BasicFaultTarget {
  readonly database: FaultyDatabase | undefined;
  /** The machine version with which instances start. */
  version = 1;
  starts = 0;
  readonly #options: FleetOptions;
  readonly #log: number;
  readonly #instances = new Map<string, InstanceProcess>();
  /** The slots that stay down until `restart`. */
  readonly #killed = new Set<string>();
  #apart: readonly string[] = [];
  #links: readonly LinkFault[] = [];
  #isClosed = false;

  constructor(options: FleetOptions) {
    this.#options = options;
    this.database = options.database;
    this.#log = openSync(join(options.directory, 'instances.log'), 'a');
  }

  /** The instances that accept requests, including paused ones. */
  get ready(): InstanceProcess[] {
    return [...this.#instances.values()].filter(({ isReady }) => isReady);
  }

  async kill(slots = this.#options.slots): Promise<void> {
    for (const slot of slots) this.#killed.add(slot);
    await Promise.all(slots.map((slot) => this.#instances.get(slot)?.kill()));
  }

  /** Starts all instances that are down. */
  async restart(): Promise<void> {
    this.#killed.clear();
    await Promise.all(this.#options.slots.map((slot) => this.#start(slot)));
  }

  /** Shuts an instance down gracefully, and starts its successor. */
  async replace(slot: string): Promise<void> {
    await this.#instances.get(slot)?.stop();
    await this.#start(slot);
  }

  /** Replaces the instances one by one with those of the next version. */
  async deploy(order: readonly string[]): Promise<void> {
    const version = ++this.version;
    for (const slot of order) if ((this.#instances.get(slot)?.config.version ?? 0) < version) await this.replace(slot);
  }

  async pause(slots: readonly string[]): Promise<void> {
    for (const slot of slots) this.#instances.get(slot)?.signal('SIGSTOP');
  }

  async resume(): Promise<void> {
    for (const instance of this.#instances.values()) instance.signal('SIGCONT');
  }

  async partition(apart: readonly string[]): Promise<void> {
    this.#apart = apart;
    this.#sendNetwork();
  }

  heal(): Promise<void> {
    return this.partition([]);
  }

  async disturb(fault: LinkFault): Promise<void> {
    this.#links = addLinkFault(this.#links, fault);
    this.#sendNetwork();
  }

  async healAll(): Promise<void> {
    this.#links = [];
    await this.heal();
    await this.resume();
    this.database?.cut([]);
    await this.database?.failOver();
    await this.database?.recover();
    await this.restart();
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await this.kill();
    closeSync(this.#log);
  }

  async #start(slot: string): Promise<void> {
    if (this.#isClosed || this.#killed.has(slot)) return;
    if (this.#instances.get(slot)?.hasExited !== false) {
      const { slots, directory, database, isTransport, problem } = this.#options;
      this.starts++;
      const config = database
        ? { node: `${slot}-${this.starts}`, store: { databaseUrl: database.urlFor(slot), isTransport } }
        : { node: slot, store: { directory: join(directory, slot), peers: slots.filter((each) => each !== slot) } };
      const options = { log: this.#log, problem, listening: () => this.#sendNetwork() };
      this.#instances.set(slot, new InstanceProcess({ ...config, version: this.version }, options));
      this.#sendNetwork();
    }
    await this.#instances.get(slot)?.started;
  }

  #sendNetwork(): void {
    const { slots } = this.#options;
    const nodesOf = (some = slots) => some.map((slot) => this.#instances.get(slot)?.config.node ?? slot);
    const rest = slots.filter((slot) => !this.#apart.includes(slot));
    const groups = this.#apart.length > 0 ? [nodesOf(this.#apart), nodesOf(rest)] : [];
    const links = this.#links.map((fault) => ({ ...fault, from: nodesOf(fault.from), to: nodesOf(fault.to) }));
    for (const instance of this.#instances.values()) {
      // With PostgreSQL, instances must find each other through the database.
      const peers = this.database ? [] : [...this.#instances].filter(([, peer]) => peer !== instance);
      const urls = Object.fromEntries(peers.flatMap(([slot, { url }]) => (url ? [[slot, url]] : [])));
      instance.send({ type: 'network', faults: { groups, links }, urls });
    }
  }
}
