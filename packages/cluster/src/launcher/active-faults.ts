import type { FaultState, NodeClockSkew, PartitionGroups } from '@synod/inspector/internal';
import { addLinkFault, hasNoEffect, type LinkFault, type NetworkFaults } from '@synod/protocol/internal/host';
import { type FaultEvent, faultBegins, faultEnds } from '@synod/protocol/internal/trace';
import type { StorageFaults } from '@synod/runtime';
import { nodeUnknown, notPartitioned } from './errors.ts';
import { completeGroups } from './groups.ts';

const PERSON = { by: 'person' } as const;

/** The event that ends all faults. */
export const allFaultsCleared = faultEnds({ kind: 'all' }, PERSON);

/** The active faults of a cluster's network, clocks and disks. */
export class ActiveFaults {
  readonly #names: () => readonly string[];
  #groups: PartitionGroups = [];
  #links: readonly LinkFault[] = [];
  readonly #rates = new Map<string, number>();
  readonly #disks = new Map<string, StorageFaults>();

  /** `names` returns the current members. */
  constructor(names: () => readonly string[]) {
    this.#names = names;
  }

  get network(): NetworkFaults {
    return { groups: this.#groups, links: this.#links };
  }

  get faults(): Omit<FaultState, 'paused'> {
    return { ...this.network, rates: Object.fromEntries(this.#rates) };
  }

  /** The clock rate of a node; 1 is normal. */
  rateOf(node: string): number {
    return this.#rates.get(node) ?? 1;
  }

  diskOf(node: string): StorageFaults {
    return this.#disks.get(node) ?? {};
  }

  /** The index of a node's group during a partition. */
  groupOf(node: string): number | undefined {
    const at = this.#groups.findIndex((group) => group.includes(node));
    return at < 0 ? undefined : at;
  }

  // Each of these methods returns a fault event for the traces of the nodes.

  /** @throws SynodError `NODE_UNKNOWN`, `PARTITION_INVALID`. */
  partition(groups: PartitionGroups): FaultEvent {
    this.#groups = completeGroups(groups, this.#names());
    return faultBegins({ kind: 'partition', groups: this.#groups }, PERSON);
  }

  /** @throws SynodError `NOT_PARTITIONED`. */
  heal(): FaultEvent {
    if (this.#groups.length === 0) throw notPartitioned();
    const healed = faultEnds({ kind: 'partition', groups: this.#groups }, PERSON);
    this.#groups = [];
    return healed;
  }

  /** @throws SynodError `NODE_UNKNOWN`. */
  disturb(fault: LinkFault): FaultEvent {
    const names = this.#names();
    // Skip the name check when a fault is being removed, because its nodes may have left the cluster.
    for (const node of hasNoEffect(fault) ? [] : [...(fault.from ?? []), ...(fault.to ?? [])])
      if (!names.includes(node)) throw nodeUnknown(node, names);
    this.#links = addLinkFault(this.#links, fault);
    return faultBegins(fault, PERSON);
  }

  skew(node: string, { rate, jumpMs }: NodeClockSkew): FaultEvent {
    if (rate === 1) this.#rates.delete(node);
    else this.#rates.set(node, rate);
    return faultBegins({ kind: 'skew', nodes: [node], rate, ...(jumpMs > 0 && { jumpMs }) }, PERSON);
  }

  /** Starts or ends a disk fault. `syncMs: undefined` ends a slow disk, and `isFull: false` a full one. */
  spoil(node: string, change: StorageFaults): FaultEvent {
    const { syncMs, isFull } = change;
    this.#disks.set(node, { ...this.diskOf(node), ...change });
    if ('isFull' in change)
      return (isFull ? faultBegins : faultEnds)({ kind: 'disk', nodes: [node], mode: 'full' }, PERSON);
    const slow = { kind: 'disk', nodes: [node], mode: 'slow' } as const;
    return syncMs ? faultBegins({ ...slow, syncMs }, PERSON) : faultEnds(slow, PERSON);
  }

  /** Ends all faults. Returns the nodes whose clocks were skewed. */
  clear(): readonly string[] {
    const skewed = [...this.#rates.keys()];
    this.#groups = [];
    this.#links = [];
    this.#rates.clear();
    this.#disks.clear();
    return skewed;
  }
}
