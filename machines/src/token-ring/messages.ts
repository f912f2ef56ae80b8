import type { Address, Received } from '@synod/protocol';
import { isAddress } from '@synod/protocol/internal/define';
import * as v from 'valibot';
import type { MemberDown, MutexRequest } from '../_shared/mutual-exclusion/embedder.ts';

const count = v.pipe(v.number(), v.safeInteger(), v.minValue(1));
const member = v.custom<Address>((value) => typeof value === 'string' && isAddress(value));

/** Request: member → its predecessor (idle suppression). The member, or one behind it, wants the token. */
export const request = v.strictObject({ type: v.literal('Request') });

/**
 * Token: member → its successor (the ring). Whoever has it may use the resource.
 * `number` rises when a lost token is replaced.
 */
export const token = v.strictObject({ type: v.literal('Token'), number: count });

/**
 * Election: member → its successor (Chang and Roberts).
 * A candidate asks whether the token is lost, and whether it is to replace it.
 */
export const election = v.strictObject({
  type: v.literal('Election'),
  candidate: member,
  round: count,
  number: count,
  isFound: v.boolean(),
});

export type MutexMessage = v.InferOutput<typeof request | typeof token | typeof election>;

export type MutexEvent = Received<MutexMessage> | MutexRequest | MemberDown;
