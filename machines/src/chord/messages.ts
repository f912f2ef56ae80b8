import type { Received } from '@synod/protocol';
import * as v from 'valibot';
import { address, countSchema, key, value } from '../_shared/store/messages.ts';

const identifier = v.pipe(v.string(), v.regex(/^[0-9a-f]{1,40}$/));
const peer = { address, id: identifier };
const item = { key, value, version: countSchema };
const receipt = { key, version: countSchema, moves: countSchema };
const copy = { ...item, ...receipt };

export const itemSchema = v.object(item);

/**
 * FindSuccessor: requester → each node on the path (lookup).
 * It asks for the next hop, for the owner's answer, or for a place to join.
 */
export const findSuccessor = v.strictObject({
  type: v.literal('FindSuccessor'),
  lookup: v.string(),
  id: v.pipe(identifier),
  asks: v.picklist(['way', 'owner', 'place']),
  silent: v.pipe(v.array(address), v.readonly()),
  key: v.exactOptional(key),
  put: v.exactOptional(v.strictObject(item)),
});

/**
 * Closer: a node on the path → requester (lookup).
 * Nodes before the identifier, and nodes that may own it; the closest first.
 */
export const closer = v.strictObject({
  type: v.literal('Closer'),
  lookup: v.string(),
  id: v.pipe(identifier),
  preceding: v.array(address),
  owners: v.array(address),
});

/** Found: the owner → requester (lookup). */
export const found = v.strictObject({
  type: v.literal('Found'),
  lookup: v.string(),
  id: v.pipe(identifier),
  ownerId: v.pipe(identifier),
  item: v.exactOptional(v.strictObject(item)),
});

/** GetState: member → its successor, or a closer node (stabilize). */
export const getState = v.strictObject({ type: v.literal('GetState') });

/** State: member → a stabilizing or joining node (stabilize, join). */
export const state = v.strictObject({
  type: v.literal('State'),
  id: v.pipe(identifier),
  predecessor: v.strictObject(peer),
  successors: v.pipe(v.array(v.strictObject(peer)), v.readonly()),
});

/** Notify: member → its successor (stabilize). The sender may be its predecessor. */
export const notify = v.strictObject({ type: v.literal('Notify'), id: v.pipe(identifier) });

/** Ping: member → its predecessor (rectify). */
export const ping = v.strictObject({ type: v.literal('Ping') });

/** Pong: member → the sender of a Ping (rectify). */
export const pong = v.strictObject({ type: v.literal('Pong') });

/** Leave: a leaving node → both neighbours (leaving). */
export const leave = v.strictObject({
  type: v.literal('Leave'),
  predecessor: v.strictObject(peer),
  successors: v.pipe(v.array(v.strictObject(peer)), v.readonly()),
});

/** Transfer: a node with foreign keys → a neighbour (key transfer). */
export const transfer = v.strictObject({ type: v.literal('Transfer'), copies: v.array(v.strictObject(copy)) });

/** Taken: member → the sender of a Transfer (key transfer). These keys are on its disk. */
export const taken = v.strictObject({ type: v.literal('Taken'), receipts: v.array(v.strictObject(receipt)) });

export type ChordMessage = v.InferOutput<
  | typeof findSuccessor
  | typeof closer
  | typeof found
  | typeof getState
  | typeof state
  | typeof notify
  | typeof ping
  | typeof pong
  | typeof leave
  | typeof transfer
  | typeof taken
>;

/** A key with its value. Of two values of a key, the one with the higher version stays. */
export type Item = Readonly<v.InferOutput<typeof itemSchema>>;

/** The embedder's requests about a key. The answer repeats `tag`. */
export type KeyRequest = { readonly key: string; readonly tag?: unknown; readonly at: number } & (
  | { readonly type: 'chord.lookup' }
  | ({ readonly type: 'chord.put' } & Item)
);

export type ChordEvent =
  | Received<ChordMessage>
  | KeyRequest
  | { readonly type: 'chord.leave' | 'chord.join'; readonly at: number }
  | { readonly type: 'lookup.timeout'; readonly lookup: string; readonly at: number };
