import { seedOf } from '@synod/protocol/internal/values';
import type { ScheduledLinkFault } from './faults.ts';
import { type LinkOptions, SharedLinkSettings, SimLink } from './link.ts';
import type { LinkCut } from './partition.ts';
import type { Micros } from './time.ts';

export interface NetworkOptions extends LinkOptions {
  /** Options for individual links, by the names of their nodes. */
  readonly links?: readonly (LinkOptions & { readonly from: string; readonly to: string })[];
}

/** An active link fault, with the indices of the affected senders and receivers. Undefined means all. */
interface Disturbance {
  readonly fault: ScheduledLinkFault;
  readonly from: ReadonlySet<number> | undefined;
  readonly to: ReadonlySet<number> | undefined;
}

/**
 * The links between all nodes. Ten thousand nodes have a hundred million pairs, so a link is created with its first
 * message, and faults and partitions are stored once and tested for each message.
 */
export class SimNetwork {
  /** By node, how many messages it has sent. */
  readonly sent: Float64Array;
  readonly #seed: number;
  readonly #nodes: readonly string[];
  /** The links created so far, by sender and receiver. V8 stores a sparse array as a hash table. */
  readonly #links: readonly SimLink[][];
  readonly #defaults: SharedLinkSettings;
  readonly #overrides: ReadonlyMap<string, SharedLinkSettings>;
  #disturbances: readonly Disturbance[] = [];
  #cuts: readonly LinkCut[] = [];

  constructor(seed: number, nodes: readonly string[], { links = [], ...all }: NetworkOptions = {}) {
    this.#seed = seed;
    this.#nodes = nodes;
    this.sent = new Float64Array(nodes.length);
    this.#links = nodes.map(() => []);
    this.#defaults = new SharedLinkSettings(all);
    // If two entries name the same link, the first wins.
    this.#overrides = new Map(
      [...links]
        .reverse()
        .map(({ from, to, ...own }) => [pairOf(from, to), new SharedLinkSettings({ ...all, ...own })]),
    );
  }

  /**
   * Sends a message between two different nodes. Returns the link, which has the arrival time, or undefined if the
   * message is lost.
   */
  send(from: number, to: number, now: Micros, message: object): SimLink | undefined {
    const links = this.#links[from] as SimLink[];
    let link = links[to];
    if (link === undefined) {
      link = this.#make(from, to);
      links[to] = link;
    }
    if (this.#disturbances.length === 0 && this.#cuts.length === 0) {
      return link.send(now, message) ? link : undefined;
    }
    return link.send(now, message, this.#faultsOn(from, to), this.isCut(from, to)) ? link : undefined;
  }

  /** When all messages that now queue for the bandwidth of a link have been sent. */
  drainedAt(): Micros {
    return this.#links.flatMap(Object.values<SimLink>).reduce((last, { free }) => Math.max(last, free), 0);
  }

  /** Whether a partition blocks messages from `from` to `to`. */
  isCut(from: number, to: number): boolean {
    if (this.#cuts.length === 0) return false;
    return this.#cuts.some((cut) => cut(from, to));
  }

  /** Starts a partition, and returns the function that heals it. */
  cut(severs: LinkCut): () => void {
    // Wrap the function, so that a partition that is active twice must also be healed twice.
    const cut: LinkCut = (from, to) => severs(from, to);
    this.#cuts = [...this.#cuts, cut];
    return () => {
      this.#cuts = this.#cuts.filter((each) => each !== cut);
    };
  }

  /** Applies a fault to its links, and returns the function that removes it. */
  disturb(fault: ScheduledLinkFault, index: (node: string) => number): () => void {
    const indices = (nodes: readonly string[] | undefined) => nodes && new Set(nodes.map(index));
    const laid: Disturbance = { fault, from: indices(fault.from), to: indices(fault.to) };
    this.#disturbances = [...this.#disturbances, laid];
    return () => {
      this.#disturbances = this.#disturbances.filter((each) => each !== laid);
    };
  }

  /** Returns the active faults of a link, oldest first. */
  #faultsOn(from: number, to: number): readonly ScheduledLinkFault[] {
    const faults: ScheduledLinkFault[] = [];
    for (const each of this.#disturbances) {
      if ((each.from?.has(from) ?? true) && (each.to?.has(to) ?? true)) faults.push(each.fault);
    }
    return faults;
  }

  #make(from: number, to: number): SimLink {
    const source = this.#nodes[from] as string;
    const target = this.#nodes[to] as string;
    const kind = this.#overrides.size > 0 ? this.#overrides.get(pairOf(source, target)) : undefined;
    return new SimLink(
      kind ?? this.#defaults,
      seedOf(this.#seed, 'latency', source, target),
      seedOf(this.#seed, 'trouble', source, target),
    );
  }
}

const pairOf = (from: string, to: string): string => `${from}\n${to}`;
