import type { VectorClock } from '@synod/clocks';
import { type Address, type HostInput, rulesFor } from '@synod/protocol';
import type { StoreReply } from '../_shared/store/messages.ts';
import { checkChoiceSetting, checkCountSettings } from '../_shared/store/settings.ts';
import { type StoreRow, type StoreTable, tableFromJournal } from '../_shared/store/table.ts';
import { type CausalContext, type CausalInput, initialContext } from '../causal-broadcast/context.ts';
import type { CausalMessage } from '../causal-broadcast/messages.ts';
import type { CausalStoreEvent } from './messages.ts';

/** A write, with the writes that its replica had applied by then. */
export interface CausalWrite extends StoreRow {
  readonly sender: Address;
  readonly clock: VectorClock;
}

const CONFLICTS = ['lastDelivered', 'lastWriterWins'] as const;

export interface CausalStoreContext extends CausalContext, StoreTable<CausalWrite> {
  readonly conflicts: (typeof CONFLICTS)[number];
}

export interface CausalStoreInput extends HostInput<CausalStoreContext>, Pick<CausalInput, 'peers' | 'probeMs'> {
  /**
   * Which of two concurrent writes to a key stays. `lastDelivered` (default): the one that a replica applies last, so
   * replicas may differ until the next write. `lastWriterWins`: the same one everywhere. Must be the same on all
   * replicas.
   */
  readonly conflicts?: CausalStoreContext['conflicts'];
}

export const { types, act } = rulesFor<{
  context: CausalStoreContext;
  event: CausalStoreEvent;
  input: CausalStoreInput;
  message: CausalMessage | StoreReply;
  emitted: never;
}>();

export function storeContext(input: CausalStoreInput): CausalStoreContext {
  const { self, conflicts = 'lastDelivered', recovered } = input;
  const member = initialContext(input);
  checkChoiceSetting(self, 'conflicts', conflicts, CONFLICTS);
  checkCountSettings(self, { probeMs: member.probeMs });
  return { ...member, ...tableFromJournal(recovered?.journal), conflicts };
}
