import {
  type Address,
  actorOf,
  address,
  assert,
  type HostInput,
  nextRandom,
  nodeOf,
  type RandomState,
} from '@synod/protocol';
import { isName } from '@synod/protocol/internal/define';
import type { Metadata } from '@synod/protocol/internal/host';
import { type List as ImmutableList, type Map as ImmutableMap, List, Map as map } from 'immutable';
import {
  fitsMetadataLimits,
  MAX_CLUSTER_NAME_LENGTH,
  MAX_INCARNATION,
  MAX_MEMBERS,
  MAX_METADATA,
  MAX_UPDATES,
} from './limits.ts';
import type { Update } from './messages.ts';

/** Durable state, kept across crashes. */
export interface SwimDurableState {
  /** This member's incarnation (§4.2). After a restart, it uses a higher one, which invalidates old suspicions. */
  readonly incarnation: number;
}

/** A suspicion that is neither refuted nor confirmed yet (§4.2). */
export interface Suspicion {
  /** When the suspicion started and when it expires, on this node's clock, in milliseconds. */
  readonly since: number;
  readonly dueAt: number;
  /** Members that confirmed the suspicion, in order of arrival. At most k count. */
  readonly confirmations: readonly string[];
}

/** An update to disseminate, with the number of times it was sent. */
export interface Rumor {
  readonly update: Update;
  readonly sent: number;
}

/** The probe of this protocol period (§3.1). */
export interface Probe {
  readonly target: string;
  readonly sequence: number;
  /** When the period ends, on this node's clock, in milliseconds. */
  readonly dueAt: number;
  readonly acked: boolean;
  /** Members that were asked for an indirect ping, and those of them that reported no answer from the target. */
  readonly asked: readonly string[];
  readonly nacks: readonly string[];
}

export interface SwimContext extends SwimDurableState {
  /** All known members, including this one. */
  readonly members: ImmutableMap<string, Update>;
  /** The members' names in order of arrival, for random draws by index. */
  readonly order: ImmutableList<string>;
  /** n: the number of members that are alive or suspected, including this one. */
  readonly size: number;
  readonly suspicions: ImmutableMap<string, Suspicion>;
  /** Updates to disseminate, least often sent first (§4.1). A newer update about a member replaces the older one. */
  readonly rumors: readonly Rumor[];

  /**
   * The current round of probes (§4.3): how many of `order` were drawn,
   * and the swaps of a Fisher–Yates shuffle that does not copy the list.
   */
  readonly drawn: number;
  readonly swaps: ImmutableMap<number, number>;
  readonly sequence: number;
  readonly probe: Probe | null;
  /** Lifeguard's local health: 0 is healthy. Higher values make this member wait longer for answers. */
  readonly health: number;

  /**
   * How often this member overrode claims made under its name before a restart.
   * Beyond a limit, another process must be using the name.
   */
  readonly rivalry: number;

  /**
   * `asks` counts join requests, and selects the next seed. `unanswered` counts consecutive requests without a reply.
   */
  readonly asks: number;
  readonly unanswered: number;
  readonly self: Address;
  readonly node: string;
  readonly cluster: string;
  readonly metadata: Metadata;
  readonly seeds: readonly string[];
  readonly isEstablished: boolean;
  readonly phase: number;
  readonly random: RandomState;
  readonly settings: SwimSettings;
}

/** The timing of SWIM's probes, and the limits of its gossip. */
export interface SwimSettings {
  /** The protocol period T′ in milliseconds (§3.1). Default 1,000. */
  readonly periodMs: number;
  /** Milliseconds that a direct probe gets before indirect ones start. Must be under half the period. Default 300. */
  readonly pingTimeoutMs: number;
  /** k: number of members asked for an indirect ping (§3.1). Default 3. */
  readonly indirect: number;
  /** λ: an update is sent λ·log n times (§4.1), where log n is the number of digits of n. Default 4. */
  readonly retransmit: number;
  /** Maximum number of updates in one message, from 1 to 64. Default 32, about one Ethernet frame with short names. */
  readonly updatesPerMessage: number;
  /**
   * Minimum duration of a suspicion, in milliseconds (§4.2; Lifeguard §IV-B). Default: 4 periods for each digit of n.
   * With `swim()`, if neither bound nor `splitBrain` is set, a suspicion lasts from 12 to 24 periods.
   */
  readonly suspicionMinMs: number | null;
  /**
   * Duration of a suspicion that no other member confirms. Default: 6 times the minimum.
   * Without Lifeguard: the minimum.
   */
  readonly suspicionMaxMs: number | null;
  /** Number of independent confirmations that reduce a suspicion to the minimum duration. Default 3. */
  readonly confirmations: number;
  /**
   * Interval between exchanges of the full member table, in milliseconds; longer with more than 32 members;
   * 0 disables them. Default 30,000.
   */
  readonly pushPullMs: number;
  /**
   * How long dead and departed members are remembered, in milliseconds.
   * Default: 600 periods and at least 10 minutes with `swim()`, otherwise 24 hours.
   */
  readonly retentionMs: number;
  /** Timeout for the answer of a seed, in milliseconds. Default 1,000. */
  readonly joinTimeoutMs: number;
  /** How long a leaving member keeps announcing it, in milliseconds. Default 2 periods. */
  readonly leaveMs: number;
  /** Lifeguard's three extensions. Default: all enabled. */
  readonly lifeguard: {
    /** A member that gets no answers may be slow itself, so it waits longer (§IV-A). */
    readonly health: boolean;
    /** Suspicions start with a long timeout, which shrinks with each confirmation (§IV-B). */
    readonly suspicion: boolean;
    /** A suspected member learns of the suspicion first (§IV-C). */
    readonly buddy: boolean;
  };
}

export interface SwimInput extends HostInput<SwimDurableState>, Partial<Omit<SwimSettings, 'lifeguard'>> {
  /** Nodes through which this one joins, tried in this order. Without seeds, it starts a new cluster. */
  readonly seeds?: readonly string[];
  /**
   * Set by a host that has another proof that this node belongs to the cluster.
   * The node then admits joiners before it has reached a seed.
   */
  readonly isEstablished?: boolean;
  /** Members known from the start, instead of a join. All members may share one table. */
  readonly members?: ImmutableMap<string, Update>;
  readonly order?: ImmutableList<string>;
  /** The cluster's name. Messages from other clusters are rejected. Default `synod`. */
  readonly cluster?: string;
  readonly metadata?: Metadata;
  readonly lifeguard?: boolean | Partial<SwimSettings['lifeguard']>;
}

/** The address of the member on another node. The actors have the same name on all nodes. */
export const memberAddress = ({ self }: Pick<SwimContext, 'self'>, node: string): Address =>
  address(actorOf(self), node);

/** The initial context of a member, with the durable fields restored after a crash. */
export function initialContext(input: SwimInput): SwimContext {
  const { self, seed, recovered, cluster = 'synod', metadata = {}, seeds = [] } = input;
  const node = nodeOf(self);
  const settings = settingsOf(input);
  for (const name of seeds) assert(isName(name), `"${name}" names no node`);
  assert(
    cluster.length <= MAX_CLUSTER_NAME_LENGTH,
    `a cluster's name has ${MAX_CLUSTER_NAME_LENGTH} characters at most`,
  );
  assert(
    fitsMetadataLimits(metadata),
    `metadata are ${MAX_METADATA.facts} facts of ${MAX_METADATA.characters} characters at most`,
  );
  const incarnation = Math.min(MAX_INCARNATION, (recovered?.incarnation ?? -1) + 1);
  const own: Update = { status: 'alive', node, incarnation, metadata };
  const table = input.members ?? map<string, Update>();
  const known = table.get(node);
  assert(table.size + Number(!known) <= MAX_MEMBERS, `a cluster has ${MAX_MEMBERS} members at most`);
  const isKnown = known?.status === 'alive' && known.incarnation === incarnation;
  const order = input.order ?? List(table.keys());
  const [phase, random] = nextRandom(seed);
  return {
    incarnation,
    members: isKnown ? table : table.set(node, own),
    order: table.has(node) ? order : order.push(node),
    size: table.has(node) ? table.size : table.size + 1,
    suspicions: map(),
    rumors: isKnown || table.size === 0 ? [] : [{ update: own, sent: 0 }],
    drawn: 0,
    swaps: map(),
    sequence: 0,
    probe: null,
    health: 0,
    rivalry: 0,
    asks: 0,
    unanswered: 0,
    self,
    node,
    cluster,
    metadata: isKnown ? known.metadata : metadata,
    seeds: [...new Set(seeds)].filter((name) => name !== node),
    isEstablished: input.isEstablished ?? false,
    phase,
    random,
    settings,
  };
}

export const DEFAULT_PERIOD_MS = 1_000;

function settingsOf(input: SwimInput): SwimSettings {
  const { periodMs = DEFAULT_PERIOD_MS, lifeguard = true } = input;
  const all = typeof lifeguard === 'boolean' ? lifeguard : true;
  const settings: SwimSettings = {
    periodMs,
    pingTimeoutMs: input.pingTimeoutMs ?? Math.round(periodMs * 0.3),
    indirect: input.indirect ?? 3,
    retransmit: input.retransmit ?? 4,
    updatesPerMessage: input.updatesPerMessage ?? 32,
    suspicionMinMs: input.suspicionMinMs ?? null,
    suspicionMaxMs: input.suspicionMaxMs ?? null,
    confirmations: input.confirmations ?? 3,
    pushPullMs: input.pushPullMs ?? 30_000,
    retentionMs: input.retentionMs ?? 24 * 3_600_000,
    joinTimeoutMs: input.joinTimeoutMs ?? 1_000,
    leaveMs: input.leaveMs ?? 2 * periodMs,
    lifeguard: { health: all, suspicion: all, buddy: all, ...(typeof lifeguard === 'object' ? lifeguard : {}) },
  };
  const { pingTimeoutMs, updatesPerMessage, suspicionMinMs, suspicionMaxMs } = settings;
  assert(
    0 < pingTimeoutMs && 2 * pingTimeoutMs < periodMs,
    'pingTimeoutMs is above 0 and less than half of periodMs (§3.1)',
  );
  assert(updatesPerMessage >= 1 && updatesPerMessage <= MAX_UPDATES, `updatesPerMessage is from 1 to ${MAX_UPDATES}`);
  for (const name of ['indirect', 'updatesPerMessage', 'confirmations'] as const)
    assert(Number.isSafeInteger(settings[name]), `${name} is a whole number`);
  assert((suspicionMinMs ?? 0) <= (suspicionMaxMs ?? Number.POSITIVE_INFINITY), 'suspicionMinMs ≤ suspicionMaxMs');
  for (const [name, value] of Object.entries(settings))
    assert(typeof value !== 'number' || (Number.isFinite(value) && value >= 0), `${name} is a number from 0`);
  return settings;
}
