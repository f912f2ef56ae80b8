import type { ChangeMembersReply } from '@synod/machines/raft';
import { address } from '@synod/protocol';
import type { Replica } from '@synod/replicated/internal/replica';
import type { Clock, System } from '@synod/runtime';
import type { DirectoryCommand, DirectoryResponse, ShardDirectory, ShardPlacement } from './directory.ts';
import { qualifiedName } from './layout.ts';
import { withoutNodes } from './placement.ts';
import type { LeaderReport, ShardRouting } from './routing.ts';

export type DirectoryReplica = Replica<ShardDirectory, DirectoryCommand, DirectoryResponse>;

/** A reconciler sends its shard no commands. */
type ShardReplica<State> = Omit<Replica<State, never, unknown>, 'execute'>;

export interface ShardReconcilerDeps<State> {
  readonly system: System;
  readonly name?: string;
  readonly clock: Clock;
  readonly directory: DirectoryReplica;
  readonly routing: ShardRouting;
  readonly figuresOf: (state: State) => Readonly<Record<string, number>>;
}

/** How often a leader publishes the sizes of its state, in milliseconds. */
const FIGURES_MS = 1_000;

/** How long one pass of a move waits for the voters that remain, in milliseconds. */
const CHECK_MS = 2_000;

/**
 * A leader's minimum tenure before a handover, in maximum election timeouts. By then, a node that handed over to shut
 * down has stopped.
 */
const TENURE = 3;

/**
 * The duties of a shard's leader: it publishes its status, changes the members to match the directory, and hands over
 * to the preferred leader. It keeps no state that a successor needs, so a move survives any crash.
 */
export class ShardReconciler<State> {
  readonly #parts: ShardReconcilerDeps<State>;
  readonly #shard: number;
  readonly #replica: ShardReplica<State>;
  #figures: Pick<LeaderReport, 'revision' | 'figures'> = { revision: 0, figures: {} };
  #figuresAt = 0;
  #since = 0;

  constructor(parts: ShardReconcilerDeps<State>, shard: number, replica: ShardReplica<State>) {
    this.#parts = parts;
    this.#shard = shard;
    this.#replica = replica;
    replica.leader$.subscribe(() => {
      this.#since = parts.clock.now();
      this.#figuresAt = Number.NEGATIVE_INFINITY;
      this.#report();
    });
    replica.members$.subscribe(() => this.#report());
  }

  get #placement(): ShardPlacement | undefined {
    return this.#parts.directory.state.table.shards[this.#shard];
  }

  /** The term in which this node leads; 0 if it does not. */
  get #term(): number {
    const { leader, self, currentTerm } = this.#replica.context;
    return leader === self ? currentTerm : 0;
  }

  /** Takes the next step. `preferred`: the node that should lead. One call at a time. */
  async reconcile(preferred: string): Promise<void> {
    if (this.#term === 0) return preferred === this.#parts.system.node ? this.#startFirstElection() : undefined;
    this.#report();
    if (this.#placement?.leaving) await this.#move();
    else this.#handOver(preferred);
  }

  #report(): void {
    const { clock, directory, routing, figuresOf } = this.#parts;
    const term = this.#term;
    if (term === 0) return routing.announce(this.#shard, null);
    const { state, context, members$ } = this.#replica;
    // A node without a replica begins its watches at this revision, so the revision is published without delay.
    const isEverywhere = members$.value.voters.length >= directory.members$.value.voters.length;
    if (!isEverywhere || clock.now() >= this.#figuresAt + FIGURES_MS) {
      this.#figures = { revision: context.lastApplied, figures: figuresOf(state) };
      this.#figuresAt = clock.now();
    }
    routing.announce(this.#shard, { term, ...members$.value, ...this.#figures });
  }

  /**
   * A new group has no leader to wait for, so the preferred leader starts the first election as soon as all founders
   * run.
   */
  #startFirstElection(): void {
    const { system, routing } = this.#parts;
    const { voters } = this.#replica.members$.value;
    const areReady = voters.includes(system.node) && voters.every((node) => routing.holds(node, this.#shard));
    if (areReady && this.#replica.context.currentTerm === 0)
      system.send(this.#replica.actor.address, { type: 'TimeoutNow', term: 0 });
  }

  /**
   * Only a leader changes its own group, and only by a placement that it has read in its own term.
   * So changes follow the placements in their order, and a request that was delayed cannot undo a later move.
   */
  async #move(): Promise<void> {
    const { system, directory, routing } = this.#parts;
    const shard = this.#shard;
    const replica = this.#replica;
    const term = this.#term;
    await directory.catchUp();
    const { nodes, leaving, epoch } = this.#placement as ShardPlacement;
    if (!leaving || this.#term !== term) return;
    const members = [system.node, ...replica.status().peers];
    // Until its replica runs, a learner would only lose messages.
    if (!withoutNodes(nodes, members).every((node) => routing.holds(node, shard))) return;
    const addresses = (list: readonly string[]) => list.map((node) => address(qualifiedName(this.#parts, shard), node));
    const remove = withoutNodes(members, nodes);
    await replica.checkRemainingVoters({ add: nodes, remove }, CHECK_MS);
    if (this.#term !== term) return;
    const change = { type: 'ChangeMembers', add: addresses(nodes), remove: addresses(remove) };
    const { status } = await system.ask<ChangeMembersReply>(replica.actor.address, change);
    if (status !== 'OK') return;
    // A leader that was replaced and does not know it may have answered from an old configuration.
    await replica.catchUp();
    if (this.#term === term) await directory.execute({ type: 'settle', shard, epoch });
  }

  #handOver(preferred: string): void {
    const { clock } = this.#parts;
    const { settings, heardFrom, matchIndex, checkpoint, disks } = this.#replica.context;
    const to = address(qualifiedName(this.#parts, this.#shard), preferred);
    const isFit = heardFrom.includes(to) && (matchIndex[to] ?? 0) >= checkpoint && !disks?.full[to];
    const isDue = clock.now() >= this.#since + TENURE * settings.electionTimeoutMs[1];
    if (!isFit || !isDue || !this.#replica.members$.value.voters.includes(preferred)) return;
    this.#since = clock.now();
    this.#replica.actor.send({ type: 'leadership.transfer', to });
  }
}
