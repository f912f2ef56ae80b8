import { type Address, type HostInput, nodeOf, type Received, rulesFor } from '@synod/protocol';
import { invalidSettingError } from '../_shared/store/settings.ts';
import type { DrainedMessage, ShardCommand, ShardGrant, TableMessage, UpdateMessage } from './messages.ts';
import type { VersionDemand } from './placement.ts';
import type { OwnershipMember, OwnershipTable, OwnershipUpdate } from './table.ts';

/** A shard that the table assigns to this instance. A `stopped` shard is never served again under the same token. */
export interface HeldShard extends ShardGrant {
  readonly phase: 'serving' | 'draining' | 'stopped';
}

/** The embedder's findings about this instance. */
export interface OwnerHealth {
  /** False if it cannot serve anybody else, for example because it cannot read the store. */
  readonly isFit: boolean;
  /**
   * By the id of a member: whether that member can reach this instance. `oneWay`: its messages arrive, but it does
   * not answer. `ignored`: its view does not count.
   */
  readonly contacts: Readonly<Record<string, 'open' | 'oneWay' | 'cut' | 'ignored'>>;
}

/** `members` and `shards` are those of the last answer of the store. */
export interface OwnerContext extends OwnershipTable, OwnerHealth {
  readonly store: Address | null;
  readonly server: Address | null;
  readonly heartbeatMs: number;
  readonly joinAfterMs: number;
  /** Durable. Counts the starts, for the default id. */
  readonly incarnation: number;
  /** This instance, with the heartbeat of its last update. */
  readonly member: OwnershipMember;
  /** The result of `wantedOwners` for the table and the demands. */
  readonly wanted: readonly (string | null)[];
  readonly demands: readonly VersionDemand[];
  /** For each shard on which the store has gone back in time: the highest token that may have been served. */
  readonly spent: Readonly<Record<number, number>>;
  /** In the order of the shards. */
  readonly held: readonly HeldShard[];
  /** For each other member: how long its heartbeat has been unchanged while the store was answering. */
  readonly silentMs: Readonly<Record<string, number>>;
  /** The members that the next update evicts. */
  readonly evict: OwnershipUpdate['evict'];
  readonly sentAt: number;
  readonly answeredAt: number;
  readonly leaseEndsAt: number;
  /** Whether the embedder has asked for a read since the last update was sent. */
  readonly wantsRefresh: boolean;
  readonly wantsToLeave: boolean;
  /**
   * Whether the member has begun to take part since its last update.
   * The table cannot tell, because a store may list it as leaving.
   */
  readonly isReturning: boolean;
}

export interface OwnerInput
  extends HostInput<OwnerContext>,
    Partial<Pick<OwnershipMember, 'id' | 'url' | 'version' | 'chart' | 'leaseMs'>> {
  /** Without a store, updates are emitted, and the first one waits for `owner.refresh`. */
  readonly store?: Address;
  /** The actor on this node that runs the entities. Without it, its commands are emitted. */
  readonly server?: Address;
  /** The time between updates. Default: a fifth of `leaseMs`, whose default is 5,000. */
  readonly heartbeatMs?: number;
  /** The time before the first update to `store`. Default 0. */
  readonly joinAfterMs?: number;
  /** Whether it takes no shards from others before `owner.health` says that they reach it. Default false. */
  readonly needsContact?: boolean;
}

export type OwnerEvent =
  | Received<TableMessage | DrainedMessage>
  | ({ readonly at: number } & (
      | {
          readonly type:
            | 'owner.refresh'
            | 'owner.leave'
            | 'owner.close'
            | 'update.due'
            | 'update.late'
            | 'lease.ended'
            | 'lease.renewed';
        }
      | ({ readonly type: 'owner.health' } & OwnerHealth)
      | { readonly type: 'owner.demand'; readonly demands: readonly VersionDemand[] }
      /** The process has not run for `ms` milliseconds. */
      | { readonly type: 'owner.blocked'; readonly ms: number }
      | { readonly type: 'update.failed'; readonly heartbeat: number }
      | { readonly type: 'member.silent'; readonly id: string; readonly heartbeat: number }
    ));

export const { types, guard, act, delay } = rulesFor<{
  context: OwnerContext;
  event: OwnerEvent;
  input: OwnerInput;
  message: UpdateMessage | ShardCommand;
  emitted:
    | UpdateMessage
    | ShardCommand
    | ({ readonly type: 'owner.table' } & OwnershipTable)
    | { readonly type: 'owner.rewound' };
}>();

export function initialContext(input: OwnerInput): OwnerContext {
  const { self, store = null, server = null, url = null, version = 1, leaseMs = 5_000 } = input;
  const node = nodeOf(self);
  const incarnation = (input.recovered?.incarnation ?? 0) + 1;
  const { id = `${node}.${incarnation}`, heartbeatMs = leaseMs / 5, joinAfterMs = 0 } = input;
  for (const [name, given] of Object.entries({ leaseMs, heartbeatMs }))
    if (!(Number.isFinite(given) && given > 0)) throw invalidSettingError(self, name, given, 'a number above 0');
  return {
    ...{ store, server, heartbeatMs, joinAfterMs, incarnation },
    member: {
      id,
      node,
      url,
      version,
      leaseMs,
      heartbeat: 0,
      isLeaving: input.needsContact ?? false,
      ...(input.chart && { chart: input.chart }),
    },
    ...{ members: [], shards: [], wanted: [], held: [], silentMs: {}, evict: [] },
    ...{ sentAt: 0, answeredAt: 0, leaseEndsAt: 0, wantsRefresh: false, wantsToLeave: false, isReturning: false },
    ...{ demands: [], spent: {}, isFit: true, contacts: {} },
  };
}
