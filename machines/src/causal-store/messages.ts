import type { Received } from '@synod/protocol';
import * as v from 'valibot';
import { key, type StoreRequest, value } from '../_shared/store/messages.ts';
import * as causal from '../causal-broadcast/messages.ts';

/** Broadcast: replica → all others (a write). It is the message of causal broadcast, with a write as its value. */
export const broadcast = v.strictObject({
  ...causal.broadcast.entries,
  type: v.literal('Broadcast'),
  value: v.strictObject({ key, value }),
});

export type CausalStoreEvent = Received<causal.CausalMessage | StoreRequest>;
