import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import type { LaunchedKvCluster } from '@synod/cluster/launcher/cluster';
import { isSynodError } from '@synod/protocol';
import { describeError } from '@synod/statechart/internal';
import { untilAborted } from '@synod/terminal/interrupt';
import { newClient } from './clients.ts';
import { type RaftReplicaStatus, replicaStatusesOf } from './healed.ts';

const POLL_MS = 100;
/** Timeout of a status request, in milliseconds. */
const STATUS_MS = 1_000;
/** Time for a change to end after all faults have ended, in milliseconds. */
const TIMEOUT_MS = 60_000;

/** Errors that other faults cause, after which a change is retried. */
const TRANSIENT: ReadonlySet<string> = new Set(['NO_MAJORITY', 'NODE_DOWN', 'NODE_DIED']);

export type MemberChangeKind = 'add' | 'remove' | 'replace';

interface ChangesOptions {
  readonly cluster: LaunchedKvCluster;
  /** Default 1. */
  readonly shards?: number;
  /** The data directory of the cluster. */
  readonly directory: string;
  /** Aborted when the fault phase ends. */
  readonly signal: AbortSignal;
  /** Reports a failure that no injected fault explains. */
  readonly problem: (text: string) => void;
}

/**
 * Changes members and wipes disks, one at a time. The next change waits until a wiped node has all data again and
 * votes, because committed writes could otherwise be lost.
 */
export class NodeChanges {
  readonly #options: ChangesOptions;
  #last: Promise<void> = Promise.resolve();
  /** The node that the current change stops and starts. */
  #changing: string | undefined;
  /** The node that lost its disk, until it votes again. */
  #incomplete: string | undefined;

  constructor(options: ChangesOptions) {
    this.#options = options;
  }

  /** Whether the node is being changed, so that other faults must not touch its process. */
  isChanging(node: string): boolean {
    return node === this.#changing;
  }

  /** Whether the node is being changed or lacks its data, and so does not count towards a majority. */
  isIncomplete(node: string): boolean {
    return node === this.#changing || node === this.#incomplete;
  }

  /** Kills a node and deletes its data. */
  loseDisk(node: string): Promise<void> {
    const { cluster, directory } = this.#options;
    return this.#next(node, async () => {
      if (!cluster.names.includes(node)) return;
      if (cluster.info.some((each) => each.node === node && each.up)) await cluster.kill(node);
      await rm(join(directory, node), { recursive: true, force: true });
      this.#incomplete = node;
    });
  }

  /** Adds, removes or replaces a node, and retries until that succeeds. */
  changeMember(change: MemberChangeKind, node: string): Promise<void> {
    const { cluster } = this.#options;
    return this.#next(node, async () => {
      if ((change === 'add') === cluster.names.includes(node)) return;
      for (;;) {
        try {
          await cluster.members[change](node);
          return;
        } catch (error) {
          // An earlier attempt succeeded, but its response was lost.
          if (isSynodError(error, 'MEMBER_EXISTS')) return;
          if (!isSynodError(error) || !TRANSIENT.has(error.code)) throw error;
          await setTimeout(POLL_MS);
        }
      }
    });
  }

  /** Stops a node gracefully, starts it, and waits until it has caught up. */
  async restart(node: string): Promise<void> {
    const { cluster } = this.#options;
    await this.#next(node, async () => {
      if (cluster.info.some((each) => each.node === node && each.up)) await cluster.restart(node);
    });
    for (const group of this.#groups) await this.#caughtUp(node, group);
  }

  /** Waits until the present change has ended, and reports a change that does not end. */
  async settled(): Promise<void> {
    const controller = new AbortController();
    const late = setTimeout(TIMEOUT_MS, true, { signal: controller.signal }).catch(() => false);
    if (await Promise.race([this.#last, late]))
      this.#options.problem(`The change of ${this.#changing} did not end within a minute after all faults had ended`);
    controller.abort();
  }

  /** Queues a change. Resolves when it is done or the fault phase ends, because active faults can block it. */
  async #next(node: string, change: () => Promise<void>): Promise<void> {
    const { signal, problem } = this.#options;
    const done = this.#last.then(async () => {
      if (this.#incomplete !== undefined) await this.#rejoined(this.#incomplete);
      if (signal.aborted) return;
      this.#changing = node;
      try {
        await change();
      } catch (error) {
        problem(`The change of ${node} failed: ${describeError(error)}`);
      }
      this.#changing = undefined;
    });
    this.#last = done;
    await Promise.race([done, untilAborted(signal)]);
  }

  /** The indexes of the Raft groups in the result of `replicaStatusesOf`. */
  get #groups(): number[] {
    const { shards = 1 } = this.#options;
    return Array.from({ length: shards === 1 ? 1 : 1 + shards }, (_, group) => group);
  }

  /** Waits until a node with a new disk has all data and votes, or the fault phase ends. */
  async #rejoined(node: string): Promise<void> {
    for (const group of this.#groups) {
      // The leader notices the new disk during the first catch-up, and logs that.
      // The second catch-up applies that entry.
      await this.#caughtUp(node, group);
      await this.#caughtUp(node, group);
      await this.#replica(node, group, (replicas) => {
        const views = replicas.filter((each) => each.node === node || each.role === 'leader');
        return views.length > 1 && views.every(({ members }) => members.voters.includes(node)) ? views[0] : undefined;
      });
    }
    if (!this.#options.signal.aborted) this.#incomplete = undefined;
  }

  /** Waits until a node has applied what the leader of a group has in its log. */
  async #caughtUp(node: string, group: number): Promise<void> {
    const leader = await this.#replica(node, group, (replicas) => replicas.find(({ role }) => role === 'leader'));
    const upTo = leader?.lastLogIndex ?? 0;
    await this.#replica(node, group, (replicas) =>
      replicas.find((each) => each.node === node && each.lastApplied >= upTo),
    );
  }

  /** Polls until `find` returns a replica. Undefined if the fault phase ends, or `node` is not in the group. */
  async #replica(
    node: string,
    group: number,
    find: (replicas: readonly RaftReplicaStatus[]) => RaftReplicaStatus | undefined,
  ) {
    const { cluster, signal } = this.#options;
    const isWithout = ({ role, members }: RaftReplicaStatus) =>
      role === 'leader' && ![...members.voters, ...members.learners].includes(node);
    while (!signal.aborted && cluster.names.includes(node)) {
      const answers = await Promise.all(
        Object.values(cluster.apis).map((api) =>
          newClient([api], STATUS_MS)
            .status()
            .catch(() => undefined),
        ),
      );
      const replicas = answers.flatMap((status) => (status && replicaStatusesOf(status)[group]) ?? []);
      const found = find(replicas);
      if (found || (group > 0 && replicas.some(isWithout))) return found;
      await setTimeout(POLL_MS);
    }
    return undefined;
  }
}
