// The messages between the hosts of different nodes.

import type { Address } from '@synod/protocol';
import { isAddress } from '@synod/protocol/internal/define';
import { hashOfText, isBytes } from '@synod/statechart/internal';
import * as v from 'valibot';

export const MAX_PARTICIPANTS = 64;
export const MAX_OPERATION_BYTES = 1_000_000;
export const MAX_TRANSACTION_BYTES = 8_000_000;
const MAX_REASON_LENGTH = 1_000;
export const MIN_PREPARE_TIMEOUT_MS = 10;

/** The coordinator's name in addresses. No resource can have it. */
export const COORDINATOR = '_coordinator';

export const toReason = (text: string): string => text.slice(0, MAX_REASON_LENGTH).toWellFormed();

export const isKey = (key: unknown): key is string =>
  typeof key === 'string' && key.length > 0 && key.length <= 256 && key.isWellFormed() && !key.includes('\0');

/** An id consists of the coordinator's storage, the start of its host, and a counter. */
export const isId = (id: unknown): id is string =>
  typeof id === 'string' && /^[a-z0-9]{1,20}-[a-z0-9]{1,20}-\d{1,16}$/.test(id);

const id = v.custom<string>(isId);
const address = v.custom<Address>(isAddress);
const storage = v.pipe(v.string(), v.maxLength(20));
const decision = v.optional(v.picklist(['commit', 'abort']));
const fingerprint = v.optional(v.pipe(v.string(), v.maxLength(20)));
const flag = v.optional(v.boolean());
const reason = v.optional(v.pipe(v.string(), v.maxLength(MAX_REASON_LENGTH)));

/** The facts that all parts of a transaction share. */
const header = v.object({
  protocol: v.picklist(['two-phase', 'three-phase']),
  coordinator: address,
  participants: v.pipe(v.array(address), v.minLength(1), v.maxLength(MAX_PARTICIPANTS)),
  /** The identity of each participant's storage. It is empty if the node did not answer; no resource then prepares. */
  storages: v.pipe(v.array(storage), v.maxLength(MAX_PARTICIPANTS)),
  prepareTimeoutMs: v.pipe(v.number(), v.finite(), v.minValue(MIN_PREPARE_TIMEOUT_MS)),
  key: v.optional(v.custom<string>(isKey)),
  /** That of the operations, if there is a key. An old row lacks it. */
  fingerprint,
  /** The participants prepare one at a time. */
  ordered: flag,
  /** The quorums of three-phase commit count nodes. In the rows that 0.4.0 stored, they count participants. */
  votesByNode: flag,
});

const route = { id, from: address, to: address };

/** A message of a chart. It has the header if a receiver without a record must answer. */
const chartItem = v.object({
  kind: v.literal('chart'),
  ...route,
  message: v.looseObject({ type: v.string() }),
  header: v.optional(header),
  operation: v.optional(v.custom<Uint8Array>((it) => isBytes(it) && it.length <= MAX_OPERATION_BYTES)),
  /** The sender's decision, unless it is only presumed. The receiver compares it with its own. */
  proven: decision,
  reason,
});

/** Asks a participant for a report, and binds the transaction's key if it is free. */
const inquiry = v.object({ kind: v.literal('inquiry'), ...route });

/** A participant's progress in `first`: the transaction to which its node has bound the key, or else `id`. */
const report = v.object({
  kind: v.literal('report'),
  ...route,
  first: id,
  /** The result of `workOf` for that transaction. */
  work: fingerprint,
  decision,
  proven: decision,
  isApplied: v.boolean(),
  reason,
});

/** With `about`, the profile also has the decision of that transaction, if the node knows it. */
const profileRequest = v.object({ kind: v.literal('profileRequest'), about: v.optional(id) });
const profile = v.object({
  kind: v.literal('profile'),
  storage,
  resources: v.array(v.string()),
  about: v.optional(id),
  decision,
});

export const batch = v.object({
  type: v.literal('Batch'),
  items: v.array(v.variant('kind', [chartItem, report, inquiry, profileRequest, profile])),
});

export type Header = v.InferOutput<typeof header>;
export type ChartItem = v.InferOutput<typeof chartItem>;
export type Inquiry = v.InferOutput<typeof inquiry>;
export type Report = v.InferOutput<typeof report>;
export type Profile = v.InferOutput<typeof profile>;
export type Batch = v.InferOutput<typeof batch>;
export type Item = Batch['items'][number];

/** Identifies the resources and the operations of a transaction with a key. */
export const workOf = ({ participants, fingerprint }: Pick<Header, 'participants' | 'fingerprint'>) =>
  fingerprint && hashOfText(`${participants} ${fingerprint}`);

export const processesOf = ({ coordinator, participants }: Header): Address[] => [coordinator, ...participants];

/** The identity of the storage on which a process of a transaction keeps its record. */
export const storageOf = (id: string, header: Header, process: Address): string | undefined =>
  process === header.coordinator ? id.slice(0, id.indexOf('-')) : header.storages[header.participants.indexOf(process)];
