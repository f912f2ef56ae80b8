import { nextRandom, type RandomState } from '@synod/protocol';
import * as v from 'valibot';
import { countSchema, forwardedObject } from '../_shared/replicated/index.ts';

// Raft assumes that disks never lose data. If a disk is replaced or restored from a copy, the other servers would not
// notice, and could count a second vote from that server. Servers therefore send the identity of their disk.
//
// The identities of a disk form a chain. After each start, a server draws the next one, but only once it knows that its
// current one is committed. An old copy can thus get at most one step further than it was, however often it is started,
// and not by the step that the members have recorded.

/** Identifies a server's disk and the current incarnation on that disk. */
export const identity = forwardedObject({
  /** Drawn when the server started with an empty disk. */
  id: countSchema,
  /** The number of this identity in the chain of its disk. */
  starts: v.pipe(countSchema, v.minValue(1)),
  /** A random value per incarnation, because two copies of one disk may reach the same incarnation number. */
  nonce: countSchema,
  /** Set if the server joined later, so that it is not mistaken for a founder whose disk is not known yet. */
  joined: v.exactOptional(v.literal(true)),
});
export type DiskIdentity = v.InferOutput<typeof identity>;

/** The identity of a server that starts with an empty disk. */
export function drawIdentity(random: RandomState, joins: boolean): readonly [DiskIdentity, RandomState] {
  const [nonce, next] = drawNonce(random);
  return [{ id: nonce, starts: 1, nonce, ...(joins && { joined: true }) }, next];
}

/** The next identity in the chain of a disk. */
export function nextIdentity(before: DiskIdentity, random: RandomState): readonly [DiskIdentity, RandomState] {
  const [nonce, next] = drawNonce(random);
  return [{ ...before, starts: before.starts + 1, nonce }, next];
}

/** A random number of 32 bits. */
export function drawNonce(random: RandomState): readonly [number, RandomState] {
  const [value, next] = nextRandom(random);
  return [Math.floor(value * 2 ** 32), next];
}

/** Whether a server presents its known disk identity. Null means an initial member whose identity is not known yet. */
export const isSameDisk = (known: DiskIdentity | null | undefined, shown: DiskIdentity | null | undefined): boolean =>
  !shown || (known ? known.id === shown.id : !shown.joined);

/** Whether `shown` is an earlier incarnation than `known`, or a diverged copy. Either way, the disk has lost writes. */
export const isOutdatedIdentity = (
  shown: DiskIdentity | null | undefined,
  known: DiskIdentity | null | undefined,
): boolean =>
  !!shown &&
  !!known &&
  shown.id === known.id &&
  (shown.starts < known.starts || (shown.starts === known.starts && shown.nonce !== known.nonce));
