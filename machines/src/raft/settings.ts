import { assert } from '@synod/protocol';

/** A server's settings. They may differ between servers and change at a restart, unless a setting says otherwise. */
export interface RaftSettings {
  /** Range of the election timeout, drawn uniformly, in milliseconds (§5.2, §9.3). Default 150 to 300. */
  readonly electionTimeoutMs: readonly [min: number, max: number];
  /**
   * Interval between a leader's heartbeats in milliseconds.
   * Must be well below the election timeouts of all servers (§5.6). Default 50.
   */
  readonly heartbeatIntervalMs: number;
  /**
   * Whether heartbeats fall on multiples of their interval on the node's clock, so that the leaders of one node send
   * theirs together. Default: no.
   */
  readonly alignsHeartbeats?: true;
  /**
   * Whether the leader holds back command batches until a follower has acknowledged earlier entries, and then sends
   * them together. Default: no.
   */
  readonly gathersEntries?: true;
  /**
   * Keeps partly disconnected servers from disrupting the cluster: a server asks before it starts an election
   * (dissertation §9.6), servers with a live leader disregard candidates (§4.2.3), and a leader that cannot reach a
   * majority steps down (§6.2). False: the paper's algorithm. One server without it can disturb the others. Default
   * true.
   */
  readonly preVote: boolean;
  /**
   * Whether servers send their disk identity with their messages. A server whose disk was replaced or restored from a
   * copy then cannot vote until it has caught up. Disk loss is tolerated only if all servers enable this. Default
   * true.
   */
  readonly identities: boolean;
  /**
   * Whether leaders answer reads without asking the others, for as long as a majority has promised to vote for nobody
   * else (dissertation §6.4.1).
   * Reads are linearizable only if the clocks keep this promise: within an election timeout, no server's clock runs
   * more than `clockDriftBound` times as fast as another's, and none jumps. With leases, servers ignore their failure
   * detectors.
   * A leader has a lease only if a majority has this setting. Default null: reads do not depend on clocks.
   */
  readonly leases: { readonly clockDriftBound: number } | null;
  /**
   * Whether a leader sends entries to the others while it writes them to its own disk, instead of afterwards
   * (dissertation §10.2.1). Default false, as in the paper.
   */
  readonly writesInParallel: boolean;
  /** Maximum number of entries in one AppendEntries. Default 256. */
  readonly maxEntries: number;
  /**
   * Maximum size of the commands in one AppendEntries, in bytes; one entry is always sent.
   * A state machine may cut its snapshots by it too. Default 1 MiB.
   */
  readonly maxBytes: number;
  /**
   * The bandwidth that a leader assumes for a link until it has measured a higher one, in bytes per second.
   * It decides how long servers wait for a large message. Default 125,000, which is 1 Mbit/s.
   */
  readonly minBytesPerSecond?: number;
  /** The most entries that one step applies. The server handles messages between these steps. Default 4,096. */
  readonly maxApplied?: number;
  /**
   * Size of the applied entries after which a server replaces them by a snapshot, in bytes; more if the state is larger
   * than that. Default 4 MiB.
   */
  readonly snapshotBytes: number;
  /**
   * Size of uncommitted entries at which a leader refuses requests, in bytes, so that a slow majority does not fill its
   * memory. Default 64 MiB.
   */
  readonly maxUncommittedBytes: number;
  /**
   * Size of the state machine's state at which a leader accepts only removals, in bytes; null: no limit.
   * Should be the same on all servers.
   * Default null.
   */
  readonly maxStateBytes: number | null;
  /**
   * Maximum number of client sessions. A new one replaces the one idle for longest. Must be the same on all servers.
   * Default 1,000.
   */
  readonly maxSessions: number;
}

/** The settings that figure 2 requires, because it has no transitions for the alternatives. */
export const FIGURE_2_SETTINGS = {
  preVote: false,
  identities: false,
  leases: null,
  writesInParallel: false,
  // Figure 2 assumes that messages take much less than an election timeout (§5.6), so it sends no notices.
  minBytesPerSecond: Number.MAX_SAFE_INTEGER,
} as const;

/** The settings with their defaults. */
export function resolveRaftSettings(input: Partial<RaftSettings>): RaftSettings {
  const settings: RaftSettings = {
    electionTimeoutMs: input.electionTimeoutMs ?? [150, 300],
    heartbeatIntervalMs: input.heartbeatIntervalMs ?? 50,
    ...(input.alignsHeartbeats && { alignsHeartbeats: true }),
    ...(input.gathersEntries && { gathersEntries: true }),
    // This setting is not public: only `synod/replicated` passes it.
    ...('gathersUnderLoad' in input && { gathersUnderLoad: true }),
    preVote: input.preVote ?? true,
    identities: input.identities ?? true,
    leases: input.leases ?? null,
    writesInParallel: input.writesInParallel ?? false,
    maxEntries: input.maxEntries ?? 256,
    maxBytes: input.maxBytes ?? 1_048_576,
    ...(input.minBytesPerSecond !== undefined && { minBytesPerSecond: input.minBytesPerSecond }),
    ...(input.maxApplied !== undefined && { maxApplied: input.maxApplied }),
    snapshotBytes: input.snapshotBytes ?? 4_194_304,
    maxUncommittedBytes: input.maxUncommittedBytes ?? 67_108_864,
    maxStateBytes: input.maxStateBytes ?? null,
    maxSessions: input.maxSessions ?? 1_000,
  };
  assert(Array.isArray(settings.electionTimeoutMs), 'electionTimeoutMs is a range, such as [150, 300]');
  const [shortest, longest] = settings.electionTimeoutMs;
  assert(
    0 < settings.heartbeatIntervalMs && settings.heartbeatIntervalMs < shortest && shortest <= longest,
    'heartbeatIntervalMs < electionTimeoutMs[0] ≤ electionTimeoutMs[1]',
  );
  assert(settings.leases === null || settings.leases.clockDriftBound > 1, 'clockDriftBound is more than 1');
  assert(settings.maxEntries >= 1 && settings.maxSessions >= 1, 'maxEntries and maxSessions are 1 at least');
  assert(maxAppliedOf(settings) >= 1, 'maxApplied is 1 at least');
  assert(minBytesPerSecondOf(settings) >= 1, 'minBytesPerSecond is 1 at least');
  return settings;
}

/** The setting `maxApplied`, or its default. The default is not in the context, because recorded traces lack it. */
export const maxAppliedOf = ({ maxApplied = 4_096 }: RaftSettings): number => maxApplied;

/** The setting `minBytesPerSecond`, or its default. */
export const minBytesPerSecondOf = ({ minBytesPerSecond = 125_000 }: RaftSettings): number => minBytesPerSecond;

/**
 * The time from `at` until the next heartbeat.
 * A timer may fire a little early, so an aligned beat that is very near counts as sent.
 */
export function msUntilHeartbeat({ heartbeatIntervalMs: ms, alignsHeartbeats }: RaftSettings, at: number): number {
  const near = ms / 20;
  return alignsHeartbeats ? ms + near - ((at + near) % ms) : ms;
}
