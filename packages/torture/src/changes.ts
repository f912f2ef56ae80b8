import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import type { Cluster } from '@synod/cluster/launcher/cluster';
import { describeError, isSynodError } from '@synod/protocol';
import { aborted } from '@synod/terminal/interrupt';
import { newClient } from './clients.ts';
import { groupsOf, type Replica } from './healed.ts';

const POLL_MS = 100;
/** Time for a node to tell its status, in milliseconds. */
const STATUS_MS = 1_000;
/** Time for a change to end after all faults have ended, in milliseconds. */
const PATIENCE_MS = 60_000;

/** Errors after which a change can go on: other faults hinder it. */
const PASSING: ReadonlySet<string> = new Set(['NO_MAJORITY', 'NODE_DOWN', 'NODE_DIED']);

export type MemberChange = 'add' | 'remove' | 'replace';

interface ChangesOptions {
  readonly cluster: Cluster;
  /** Default 1. */
  readonly shards?: number;
  /** The data directory of the cluster. */
  readonly directory: string;
  /** Aborted when no more faults come. */
  readonly signal: AbortSignal;
  /** Gets what no fault explains. */
  readonly problem: (text: string) => void;
}

/**
 * Changes members and disks, one after the other. A killed node comes back with what it had, but a lost disk does not: the next one may only go
 * when the node has all data again and votes, whatever other faults there are.
 */
export class Changes {
  readonly #options: ChangesOptions;
  #last: Promise<void> = Promise.resolve();
  /** The node whose processes start and end because of a change. */
  #changing: string | undefined;
  /** The node that lost its disk, until it votes again. */
  #incomplete: string | undefined;

  constructor(options: ChangesOptions) {
    this.#options = options;
  }

  /** Whether other faults leave the process of this node alone. */
  isChanging(node: string): boolean {
    return node === this.#changing;
  }

  /** Whether it does not count for a majority. */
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

  /** Adds, removes or replaces a node, however often it takes. */
  changeMember(change: MemberChange, node: string): Promise<void> {
    const { cluster } = this.#options;
    return this.#next(node, async () => {
      if ((change === 'add') === cluster.names.includes(node)) return;
      for (;;) {
        try {
          await cluster.members[change](node);
          return;
        } catch (error) {
          // An earlier try was complete, but could not tell.
          if (isSynodError(error, 'MEMBER_EXISTS')) return;
          if (!isSynodError(error) || !PASSING.has(error.code)) throw error;
          await setTimeout(POLL_MS);
        }
      }
    });
  }

  /** Stops a node in good order, starts it, and waits until it has caught up. */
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
    const late = setTimeout(PATIENCE_MS, true, { signal: controller.signal }).catch(() => false);
    if (await Promise.race([this.#last, late]))
      this.#options.problem(`The change of ${this.#changing} did not end within a minute after all faults had ended`);
    controller.abort();
  }

  /** Resolves when the change has ended, or no more faults come: it may only end when the others have. */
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
    await Promise.race([done, aborted(signal)]);
  }

  /** The places of the Raft groups in `groupsOf`. */
  get #groups(): number[] {
    const { shards = 1 } = this.#options;
    return Array.from({ length: shards === 1 ? 1 : 1 + shards }, (_, group) => group);
  }

  /** Waits until a node with a new disk has all data and votes, or no more faults come. */
  async #rejoined(node: string): Promise<void> {
    for (const group of this.#groups) {
      // At first the leader may not know yet that the disk is another one. It does when it has sent the log, and then the log says so.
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

  /** Waits for a replica that is looked for; undefined when no more faults come, or the group does without `node`. */
  async #replica(node: string, group: number, find: (replicas: readonly Replica[]) => Replica | undefined) {
    const { cluster, signal } = this.#options;
    const isWithout = ({ role, members }: Replica) =>
      role === 'leader' && ![...members.voters, ...members.learners].includes(node);
    while (!signal.aborted && cluster.names.includes(node)) {
      const answers = await Promise.all(
        Object.values(cluster.apis).map((api) =>
          newClient([api], STATUS_MS)
            .status()
            .catch(() => undefined),
        ),
      );
      const replicas = answers.flatMap((status) => (status && groupsOf(status)[group]) ?? []);
      const found = find(replicas);
      if (found || (group > 0 && replicas.some(isWithout))) return found;
      await setTimeout(POLL_MS);
    }
    return undefined;
  }
}
