import { assert, type Membership, SynodError } from '@synod/protocol';
import { isName } from '@synod/protocol/internal/define';
import type { MembershipCalls, Metadata } from '@synod/protocol/internal/host';
import { checkMetadata } from './metadata.ts';
import { DEFAULT_STABLE_MS, type SplitBrainOptions } from './split-brain.ts';

/** Options for a node that joins a cluster. */
export interface ClusterOptions {
  /** The membership protocol, for example `swim({ seeds })` of `@synod/machines/swim`. */
  readonly membership: Membership;
  /** The cluster's name. Messages from other clusters are rejected. Default `synod`. */
  readonly cluster?: string;
  /**
   * Small facts about this node that all members know. Default of `url`: the URL at which the transport listens. If
   * `url` fails, the others try this node's URLs in `seeds` and `peers`.
   */
  readonly metadata?: Metadata;
  /**
   * Decides which side of a partition keeps running. Must be the same on all nodes. Without a strategy, a member counts
   * as dead as soon as the membership protocol says so, and every side of a partition keeps running.
   */
  readonly splitBrain?: SplitBrainOptions;
}

/** The protocol periods within which a member is suspected and all members of a side have heard of it. */
const NOTICE_PERIODS = 20;

/** Explains why a losing side may stop too late with these options, if it may. */
export function splitBrainWarning(
  { stableAfterMs = DEFAULT_STABLE_MS }: SplitBrainOptions,
  calls: MembershipCalls | undefined,
): string | undefined {
  const risk = 'A member that is cut off may still run when the others announce its death';
  if (!calls) return `${risk}, because the membership protocol cannot call members; use swim().`;
  const leastMs = NOTICE_PERIODS * calls.periodMs;
  if (stableAfterMs >= leastMs) return undefined;
  return `${risk}, because stableAfterMs (${stableAfterMs}) is less than ${NOTICE_PERIODS} times periodMs (${calls.periodMs}); raise stableAfterMs to ${leastMs}, or lower periodMs.`;
}

/** @throws SynodError `CLUSTER_INVALID` or `METADATA_INVALID`. */
export function checkClusterOptions({ cluster, metadata, splitBrain }: ClusterOptions): void {
  if (cluster !== undefined && !isName(cluster)) {
    const text = `Invalid cluster name "${cluster.slice(0, 100)}"; use letters, digits, ".", "-" and "_".`;
    throw new SynodError('CLUSTER_INVALID', text);
  }
  if (metadata) checkMetadata(metadata);
  if (!splitBrain) return;
  assert((splitBrain.stableAfterMs ?? 1) > 0, 'stableAfterMs is above 0');
  if (splitBrain.strategy === 'static-quorum') {
    assert(
      Number.isInteger(splitBrain.quorumSize) && splitBrain.quorumSize >= 1,
      'quorumSize is a whole number from 1',
    );
  }
}
