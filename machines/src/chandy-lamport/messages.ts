import type { Address, Received } from '@synod/protocol';
import { isAddress } from '@synod/protocol/internal/define';
import type { SnapshotRequest } from '@synod/protocol/internal/host';
import * as v from 'valibot';

const member = v.custom<Address>((value) => typeof value === 'string' && isAddress(value));
const count = v.pipe(v.number(), v.safeInteger(), v.minValue(0));

/**
 * Marker: process → all others (marker-sending rule).
 * All that the sender sent before belongs to the snapshot, and nothing that it sends later.
 */
export const marker = v.object({
  type: v.literal('Marker'),
  snapshot: v.pipe(v.string(), v.nonEmpty(), v.maxLength(200)),
  members: v.pipe(v.array(member), v.maxLength(10_000)),
});

/**
 * Transfer: process → another (example). Money, which nobody makes or destroys.
 * `clock`: the vector clock of the sender.
 */
export const transfer = v.object({
  type: v.literal('Transfer'),
  amount: count,
  clock: v.record(v.string(), count),
});

export type Marker = v.InferOutput<typeof marker>;
export type Transfer = v.InferOutput<typeof transfer>;

/** The requests to a process about its snapshots. */
export type RecorderRequest = SnapshotRequest & { readonly from?: Address; readonly at: number };

/** The embedder's request: to send money to another process. */
export interface TransferRequest {
  readonly type: 'bank.transfer';
  readonly to: Address;
  readonly amount: number;
  readonly at: number;
}

export type ProcessEvent = Received<Marker> | Received<Transfer> | RecorderRequest | TransferRequest;
