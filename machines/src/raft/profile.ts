import type { Address } from '@synod/protocol';
import * as v from 'valibot';
import { countSchema } from '../_shared/replicated/index.ts';
import { address } from './configuration.ts';

// Raft takes two entries with the same index and term for the same entry, so it would merge the logs of two groups
// whose servers have the same addresses. The identity of a group is therefore the set of disks in its configuration.
// Each disk has a random id, and the first leader records a majority of them. Members change a few at a time.
// So two servers of one group know a common disk, and those of two groups do not.

export const profileFields = {
  /** The id of the server's disk; null without the setting `identities`. */
  disk: v.nullable(countSchema),
  /**
   * `snapshot`: the log begins with one.
   * `other data`: the server has data outside of Raft, which an empty group would hide.
   */
  holds: v.picklist(['nothing', 'entries', 'snapshot', 'other data']),
  /** The members or founders of its group, with the ids of their recorded disks. */
  members: v.record(address, v.nullable(countSchema)),
  /** Its state machine's version; 0 if its code cannot apply an entry, which keeps the version from being raised. */
  version: countSchema,
  /** The fingerprints of its schemas, from the oldest to the present one. */
  schemas: v.exactOptional(v.pipe(v.array(v.string()), v.readonly())),
};

/** A summary of a server's disk. */
export type ServerProfile = v.InferOutput<v.ObjectSchema<typeof profileFields, undefined>> & {
  /** Set if its log contradicts that of the server which keeps this profile. */
  readonly isForked?: true;
};

/** The identity of a server's group. It is empty until the server's log has recorded a disk. */
function disksOf({ disk, holds, members }: ServerProfile): readonly number[] {
  const recorded = Object.values(members).filter((id) => typeof id === 'number');
  return disk === null || holds === 'nothing' || recorded.length === 0 ? [] : [disk, ...recorded];
}

/** Whether a server was restored from a backup, and the other server knows an earlier disk under its address. */
const isRestoredOver = (server: Address, profile: ServerProfile, other: ServerProfile): boolean =>
  profile.holds === 'snapshot' &&
  profile.disk !== null &&
  disksOf(profile).length === 0 &&
  (other.members[server] ?? profile.disk) !== profile.disk;

/** Whether two servers have the data of different groups. */
export function areForeign(self: Address, own: ServerProfile, peer: Address, other: ServerProfile): boolean {
  if (own.holds === 'other data' || other.holds === 'other data' || other.isForked) return true;
  const ours = disksOf(own);
  const theirs = disksOf(other);
  if (ours.length > 0 && theirs.length > 0) return !ours.some((disk) => theirs.includes(disk));
  return isRestoredOver(self, own, other) || isRestoredOver(peer, other, own);
}

/** Whether two servers would found a group with different members. A server that joins has none. */
export function haveOtherFounders(own: ServerProfile, other: ServerProfile): boolean {
  const [ours, theirs] = [own, other].map(({ members }) => Object.keys(members).sort().join());
  return ours !== '' && theirs !== '' && ours !== theirs;
}
