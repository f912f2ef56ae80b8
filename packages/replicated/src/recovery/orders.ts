// A recovery has two steps, because a tool that reads a disk does not have the app's state machines. `recoverGroups`
// stores an order for each group, all in one write. Each replica carries its order out before it starts.

import { unusedIndex } from '@synod/machines/internal/raft';
import type { Storage, System } from '@synod/runtime';
import { internalsOf, wallTime } from '@synod/runtime/internal/hosting';

/** The instruction to found a new group from a stored replica. */
export interface RecoveryOrder {
  /** The other nodes of the new group. */
  readonly peers: readonly string[];
  /** The time of the order, in milliseconds since 1970. */
  readonly at: number;
  /** No fencing token of the former group is higher. */
  readonly tokensAbove: number;
}

/** No actor can have this name. */
const RECORD = '$recovery';

const fieldOf = (group: string) => `group.${group}`;

export function createOrder(system: System, peers: readonly string[], tokensAbove: number | 'clock'): RecoveryOrder {
  const at = Math.floor(wallTime(internalsOf(system).host.clock));
  // Each token takes a log entry.
  return { peers: [...peers], at, tokensAbove: tokensAbove === 'clock' ? unusedIndex(at) : tokensAbove };
}

export const readOrder = async (storage: Storage, group: string) =>
  (await storage.recover(RECORD))?.[fieldOf(group)] as RecoveryOrder | null | undefined;

/** Sets or removes the order of all `groups` atomically. */
export const writeOrders = (storage: Storage, groups: readonly string[], order: RecoveryOrder | null): Promise<void> =>
  storage.write(
    RECORD,
    groups.map((group) => ({ field: fieldOf(group), kind: 'value', value: order })),
  );
