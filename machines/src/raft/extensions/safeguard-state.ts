import type { Address } from '@synod/protocol';
import type { ReplicatedState, StateMachine } from '../../_shared/replicated/index.ts';
import type { ServerProfile } from '../profile.ts';

// The fields that the input `safeguards` adds to the context. Without it they are absent.

export interface SafeguardStart {
  readonly safeguards: Safeguards | undefined;
  readonly machine: StateMachine;
  readonly recovered:
    | (Pick<GroupExtensionState, 'rival' | 'schemas' | 'recovery'> & { readonly lastIncludedIndex?: number })
    | undefined;
}

// --- groups.ts -------------------------------------------------------------------------------------------------------

/** What a server knows of its code and its data. Its profile tells the other servers. */
export interface Safeguards {
  /** The version of its state machine. Default 1. */
  readonly version?: number;
  /**
   * Whether the server has data outside of Raft.
   * It then takes part in no group, and keeps others from founding an empty one. Default false.
   */
  readonly hasOtherData?: boolean;
  /**
   * The index of a stored entry whose hash its code does not reach.
   * It then applies nothing until it has another state.
   */
  readonly differsAt?: number | undefined;
}

export interface GroupState extends Required<Omit<Safeguards, 'differsAt'>> {
  /** The last profile of each server that has answered since this server's start. */
  readonly profiles: Readonly<Record<Address, ServerProfile>>;
  /** The fingerprint of the schema of its commands, if it has one. */
  readonly schema?: string;
  /** Whether its node has not taken part in this group with an earlier disk. The embedder says so (`disk.vouched`). */
  readonly isVouchedFor?: boolean;
}

export interface GroupExtensionState {
  /** Only with `safeguards`. */
  readonly group?: GroupState;
  /** The server of another group to which this server yields. It is absent until there has been one. */
  readonly rival?: { readonly server: Address; readonly profile: ServerProfile } | null;
  /** Set from a recovery until the peers have joined. recovery.ts has the rules. */
  readonly recovery?: {
    /** Only on the server that was recovered: its disk id. */
    readonly disk?: number;
    /** The members of the former group, if the recovery has named no peers. They may have been recovered too. */
    readonly former: readonly Address[];
    /** The servers that suspend this one, sorted. */
    readonly rivals: readonly Address[];
  } | null;
  /** Only with a `checker`: the fingerprints of the schemas that this server has had, in the order of first use. */
  readonly schemas?: readonly string[];
}

/** The number of earlier schemas that a server remembers. */
const MAX_SCHEMAS = 128;

/** The schemas of a server that starts with the state machine `machine`. */
export function schemasAtStart({ checker }: StateMachine, stored: readonly string[] = []): readonly string[] {
  const schema = checker?.schema;
  return !schema || stored.includes(schema) ? stored : [...stored.slice(-MAX_SCHEMAS), schema];
}

export function groups({ safeguards, recovered, machine }: SafeguardStart): GroupExtensionState {
  if (!safeguards) return {};
  const { version = 1, hasOtherData = false } = safeguards;
  const rival = recovered?.rival;
  const profiles = rival ? { [rival.server]: rival.profile } : {};
  const schema = machine.checker?.schema;
  return {
    group: { version, hasOtherData, profiles, ...(schema && { schema }) },
    ...(machine.checker && { schemas: schemasAtStart(machine, recovered?.schemas) }),
    ...(rival && { rival }),
    ...(recovered?.recovery && { recovery: recovered.recovery }),
  };
}

// --- rehearsals.ts ---------------------------------------------------------------------------------------------------

/** The replicated state after `index` entries, which need not be committed. */
export interface Rehearsal {
  readonly index: number;
  readonly replicated: ReplicatedState;
  /** Set between the slices of hashing this state. */
  readonly isHashing?: true;
}

export interface RehearsalState {
  /**
   * Only with `safeguards` and a state machine that has `rehearse`.
   * On a leader: the state after its last command, or `failed` if its code cannot apply an entry. Otherwise null.
   */
  readonly rehearsal?: Rehearsal | 'failed' | null;
  /**
   * Only with `safeguards`: the committed entry at which `apply` threw here, but not on the leader;
   * null if there is none. `differs`: instead, the state after that entry lacks the leader's hash.
   * `isReplay`: the input `differsAt` has said so.
   */
  readonly unapplied?: {
    readonly index: number;
    readonly error: string;
    readonly differs?: true;
    readonly isReplay?: true;
  } | null;
}

/** The value of `unapplied` for a state that lacks the hash of the entry at `index`. */
export const differenceAt = (index: number) => ({ index, error: 'it gives another state', differs: true }) as const;

export function rehearsals({ safeguards, machine, recovered }: SafeguardStart): RehearsalState {
  if (!safeguards) return {};
  const { differsAt = 0 } = safeguards;
  // A server that restarts within its process gets the same input, perhaps after its repair.
  const differs = differsAt > (recovered?.lastIncludedIndex ?? 0);
  return {
    unapplied: differs ? { ...differenceAt(differsAt), isReplay: true } : null,
    ...(machine.rehearse && { rehearsal: null }),
  };
}

// --- rebuilds.ts -----------------------------------------------------------------------------------------------------

export interface RebuildState {
  /** The server for whose snapshot this one waits, if any. It is absent until the first request. */
  readonly rebuildsFrom?: Address | null;
}
