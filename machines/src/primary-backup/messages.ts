import type { Address } from '@synod/protocol';
import * as v from 'valibot';
import { address, countSchema, key, read, value, write } from '../_shared/store/messages.ts';

const row = v.strictObject({ key, value });

/** `view` is the view in which the entry was written. Reads and the first entry of a view have no row. */
const entry = v.strictObject({ view: countSchema, row: v.optional(row) });

/**
 * Ping: server → view service (views). It is alive.
 * `complete`: it is the primary of `view`, and all backups have caught up.
 */
export const ping = v.strictObject({ type: v.literal('Ping'), view: countSchema, complete: v.boolean() });

/** View: view service → servers (views). The primary serves clients once its view is `active`. */
export const view = v.strictObject({
  type: v.literal('View'),
  number: countSchema,
  primary: address,
  backups: v.array(address),
  active: v.boolean(),
});

/** Forward: server → primary (requests). `serial` counts the writes that this server has forwarded. */
export const forward = v.strictObject({
  type: v.literal('Forward'),
  serial: countSchema,
  client: address,
  request: v.variant('type', [read, write]),
});

/**
 * Update: primary → backup (replication, catch-up by log). The entries follow the one at `lsn`, which is of `lsnView`.
 */
export const update = v.strictObject({
  type: v.literal('Update'),
  view: countSchema,
  lsn: countSchema,
  lsnView: countSchema,
  entries: v.array(entry),
});

/** State: primary → backup (catch-up by state). A part of the primary's data as of `lsn`. */
export const state = v.strictObject({
  type: v.literal('State'),
  view: countSchema,
  lsn: v.pipe(countSchema, v.minValue(1)),
  offset: countSchema,
  rows: v.array(row),
  done: v.boolean(),
});

/**
 * Ack: backup → primary (replication, catch-up).
 * Its log ends at `lsn` with an entry of `lsnView`, and it has `offset` rows of a state.
 */
export const ack = v.strictObject({
  type: v.literal('Ack'),
  view: countSchema,
  lsn: countSchema,
  lsnView: countSchema,
  offset: countSchema,
});

export type Entry = v.InferOutput<typeof entry>;
export type Ping = v.InferOutput<typeof ping>;
export type ViewMessage = v.InferOutput<typeof view>;
export type View = Readonly<Omit<ViewMessage, 'type'>>;
export type PeerMessage = v.InferOutput<typeof forward | typeof update | typeof state | typeof ack>;

/** The initial view. All servers start empty, so none has to catch up. */
export const firstView = ([primary, ...backups]: readonly Address[]): View => ({
  number: 1,
  primary: primary as Address,
  backups,
  active: true,
});

export const membersOf = ({ primary, backups }: View): readonly Address[] => [primary, ...backups];
