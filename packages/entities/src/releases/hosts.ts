import type { OwnershipMember } from '@synod/machines/internal/shard-ownership';

// The rules for instances of 0.3.0 to 0.7.0, which run beside later ones during a deployment.

type Instance = Pick<OwnershipMember, 'id'>;

/**
 * Ends the id of each instance. 0.4.0 has `.2`, 0.5.0 has `.3`, 0.6.0 has `.4`, and 0.7.0 has `.5`.
 * The id carries it, because a custom store may drop unknown fields of a member.
 */
export const RELEASE_MARK = '.6';

const markOf = ({ id }: Instance): number => Number(id.split('.')[1]);

const isMarked = ({ id }: Instance): boolean => id.includes('.');

/** Whether no member runs 0.3.0, so that formats which it cannot read may be written. */
export const isUpgraded = (members: readonly Instance[]): boolean => members.every(isMarked);

/**
 * An instance of 0.3.0 sends and understands only single batches, which name no token.
 * It knows neither relays nor probes.
 */
export const usesBundles = isMarked;

/** Replaces a probe. An instance of 0.3.0 answers this batch without any effect. */
export const PROBE_BATCH = { id: 'probe', caller: '', requests: [] };

/** An instance of 0.3.0 takes shards although nobody reaches it. */
export const standsAsideIfCutOff = isMarked;

/** An owner hands its shard over when a batch needs a newer version. An owner of 0.3.0 would handle the batch. */
export const checksVersions = isMarked;

/** Says why a request with the option `by` must not go to an owner. */
export const refusalOfBy = (owner: OwnershipMember): string | undefined =>
  isMarked(owner)
    ? undefined
    : `its owner ${owner.node} runs Synod 0.3.0, which would ignore the option "by"; upgrade that host.`;

/** Says why an event that requires a revision must not go to an owner. */
export const refusalOfRevision = (owner: OwnershipMember): string | undefined =>
  markOf(owner) >= 3
    ? undefined
    : `its owner ${owner.node} runs Synod 0.4.0 or earlier, which would ignore If-Match; upgrade that host.`;

/** Says why a request that discards results must not go to an owner. */
export const refusalOfDiscard = (owner: OwnershipMember): string | undefined =>
  markOf(owner) >= 5
    ? undefined
    : `its owner ${owner.node} runs Synod 0.6.0 or earlier, which would ignore discardResults; upgrade that host.`;

/** Says why the event of a `resume` must not go to an owner, or into a row that this host may load. */
export const refusalOfCorrection = (host: OwnershipMember): string | undefined =>
  markOf(host) >= 6
    ? undefined
    : `the host ${host.node} runs Synod 0.7.0 or earlier, which cannot resume with an event; upgrade that host.`;

/** Says why an import must not go to an owner or through a relay. One of 0.7.0 would refuse its whole bundle. */
export const refusalOfImport = (host: OwnershipMember | undefined): string | undefined =>
  !host || markOf(host) >= 6
    ? undefined
    : `it needs the host ${host.node}, which runs Synod 0.7.0 or earlier and lacks createFrom; upgrade that host.`;

/** An owner of 0.5.0 takes a message of the app for that of an entity. It runs no schema, and migrates no creation. */
export const knowsAppMessages = (owner: Instance): boolean => markOf(owner) >= 4;

/** A host of 0.5.0 cannot be asked for its latest writes. */
export const logsChanges = knowsAppMessages;

/** The host that reads the inbox for an owner's shards. An owner of 0.4.0 would ignore keys, so its messages wait. */
export function inboxReaderOf(owner: Instance, members: readonly OwnershipMember[]): Instance | undefined {
  if (knowsAppMessages(owner)) return owner;
  return markOf(owner) === 3 ? members.find((each) => knowsAppMessages(each) && !each.isLeaving) : undefined;
}

/** An owner of 0.3.0 replaces results that are too large by null, and appends their last snapshot. */
export const resultOrLast = <Result, Snapshot>(result: Result | null, last: Snapshot) =>
  result ?? { snapshots: [last] };

/**
 * The MessagePack extension for an argument's traits.
 * To msgpackr it only labels the next value, so 0.3.0 skips the traits.
 */
export const TRAITS_TYPE = 0x69;
