import { address, SynodError } from '@synod/protocol';
import { seedFrom } from '@synod/statechart/internal';
import type { SYSTEM_ACTOR } from '../watches.ts';
import { OWNER, type OwnedEvents, type TransportOwner } from './owner.ts';

/** No actor can have this name. */
const RECORD: typeof SYSTEM_ACTOR = 'system';

interface Refusal {
  readonly cluster: string;
  /** The value of `SYNOD_READMIT` that lifts this refusal, and no later one. */
  readonly id: string;
}

interface Stored {
  readonly refusal?: Refusal | null;
  readonly lineage?: string;
}

/**
 * Whether a node's storage may join its cluster. An empty storage gets a random id, its lineage. A storage is locked
 * while its node runs, so two processes with one lineage prove a copy. The refusal of the copy is stored, because a
 * supervisor would restart the process until the original is down.
 */
export class StorageStanding {
  /** Identifies this process. Its value does not affect a simulated run. */
  readonly id = crypto.randomUUID().slice(0, 8);
  readonly #owner: TransportOwner;
  readonly #node: string;
  readonly #cluster: string;
  #lineage: string;
  #mayBeCopy = false;

  private constructor(owner: TransportOwner, node: string, cluster: string) {
    this.#owner = owner;
    this.#node = node;
    this.#cluster = cluster;
    this.#lineage = defaultLineage(node);
  }

  /** Undefined for a transport without a system. */
  static of(events: OwnedEvents, node: string, cluster: string): StorageStanding | undefined {
    return events[OWNER] && new StorageStanding(events[OWNER], node, cluster);
  }

  /** Whether this process has started with the data of an earlier one. */
  get mayBeCopy(): boolean {
    return this.#mayBeCopy;
  }

  get lineage(): string {
    return this.#lineage;
  }

  /** Call before the transport starts. @throws SynodError `NODE_COPY_REFUSED`, or an error of the storage. */
  async check(): Promise<void> {
    const { host, incarnation } = this.#owner;
    if (incarnation === 1) {
      this.#lineage = this.id;
      // Writes keep their order, so the start need not wait for this one.
      return this.#writeOrWarn('lineage', this.#lineage);
    }
    const { refusal, lineage } = ((await host.storage.recover(RECORD)) ?? {}) as Stored;
    if (lineage) this.#lineage = lineage;
    this.#mayBeCopy = true;
    if (refusal?.cluster !== this.#cluster) return;
    if (globalThis.process?.env.SYNOD_READMIT !== refusal.id) throw copyRefusedError(this.#node, refusal.id);
    await this.#write('refusal', null);
  }

  /** Stores that this storage is a copy, and returns the error that says so. */
  refuse(): SynodError {
    this.#mayBeCopy = false;
    this.#writeOrWarn('refusal', { cluster: this.#cluster, id: this.id });
    return copyRefusedError(this.#node, this.id);
  }

  /** Stores the refusal, and stops the running system. Its storage finishes the write before it closes. */
  expel(): void {
    const error = this.refuse();
    this.#owner.host.crashed(address(RECORD, this.#node), error, 'escalate');
    this.#owner.host.escalate(error);
  }

  async #write<Field extends keyof Stored>(field: Field, value: Stored[Field]): Promise<void> {
    await this.#owner.host.storage.write(RECORD, [{ field, kind: 'value', value }]);
  }

  #writeOrWarn<Field extends keyof Stored>(field: Field, value: Stored[Field]): void {
    this.#write(field, value).catch((error: unknown) => {
      const text = `${this.#node} cannot store whether it is a second process. Before you restart it, check its disk, and that no other process has its name.`;
      this.#owner.host.warn('HANDSHAKE_DUPLICATE', text, error);
    });
  }
}

/** A storage of 0.5.0 or earlier has no lineage. A random one would differ from that of an earlier copy. */
const defaultLineage = (node: string): string => seedFrom(node).toString(16).padStart(8, '0');

const copyRefusedError = (node: string, id: string) =>
  new SynodError(
    'NODE_COPY_REFUSED',
    `This storage was started while another process ran as ${node}, so it counts as a copy and stays out of the cluster. To use it elsewhere, found a new cluster from it. To make it ${node} again, stop the other process for good, and start this one with the environment variable SYNOD_READMIT=${id}.`,
  );
