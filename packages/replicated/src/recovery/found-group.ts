import { type RaftDurableState, replayLog, successorState, unusedIndex } from '@synod/machines/internal/raft';
import type { RaftSettings, StateMachine } from '@synod/machines/raft';
import { address, SynodError } from '@synod/protocol';
import { durableChanges } from '@synod/protocol/internal/host';
import type { System } from '@synod/runtime';
import { internalsOf } from '@synod/runtime/internal/hosting';
import { createErrors } from '../errors.ts';
import { refuseBackup, unmarkBackup } from './backups.ts';
import { type RecoveryOrder, readOrder, writeOrders } from './orders.ts';

/** How a kind of group differs from its predecessor after a recovery. */
export interface RecoveryRules<State = unknown> {
  /** Returns the first state of the new group. After a crash, it may get its own result. */
  adapt?(state: State, order: RecoveryOrder): State;
  /** Whether the group's host adds the other members itself. It then also stops the group if there is a rival. */
  readonly startsAlone?: boolean;
}

interface StoredReplica {
  readonly system: System;
  /** The name of the Raft actor. */
  readonly name: string;
  /** The version of the state machine. Default 1. */
  readonly version?: number | undefined;
  readonly raft?: Partial<RaftSettings>;
  readonly recovery?: RecoveryRules;
}

/** @throws SynodError `NAME_TAKEN` if the replica runs. */
export function checkStopped(system: System, name: string): void {
  if (internalsOf(system).cells.has(name))
    throw new SynodError('NAME_TAKEN', `"${name}" is running on ${system.node}; close it first.`);
}

/**
 * Founds a new group from a stored replica, if `recoverGroups` has ordered that.
 * @throws SynodError `REPLICATED_RECOVERY_NEEDED` for a replica from a backup without such an order.
 */
export async function finishRecovery(machine: StateMachine, replica: StoredReplica): Promise<void> {
  const { system, name } = replica;
  const { host } = internalsOf(system);
  const order = await readOrder(host.storage, name);
  await (order ? foundGroup(machine, replica, order) : refuseBackup(system, name));
}

/**
 * Replaces a stored replica with the only voter of a new group, in one write.
 * @throws SynodError `REPLICATED_CODE_OUTDATED` if `machine` cannot apply the whole log. Nothing has changed then.
 */
export async function foundGroup(machine: StateMachine, replica: StoredReplica, order: RecoveryOrder): Promise<void> {
  const { system, name, version = 1, raft, recovery } = replica;
  const { host } = internalsOf(system);
  const before: Partial<RaftDurableState> = (await host.storage.recover(name)) ?? {};
  checkStopped(system, name);
  const required = before.configurations?.at(-1)?.version ?? 1;
  if (version < required) throw createErrors().versionOutdated(name, system.node, version, required);
  const { state, unapplied } = replayLog(machine, before, raft);
  if (unapplied) throw createErrors().entryUnapplied(name, system.node, unapplied);
  const successor = successorState(machine, before, {
    state: recovery?.adapt ? recovery.adapt(state, order) : state,
    self: address(name, system.node),
    peers: recovery?.startsAlone ? [] : order.peers,
    minIndex: Math.max(unusedIndex(order.at), order.tokensAbove),
    // With a fixed seed, two copies of one disk draw the same number.
    nonce: Math.floor(host.random() * 2 ** 32) + order.at,
  });
  const after = recovery?.startsAlone ? { ...successor, recovery: null } : successor;
  await host.storage.write(name, durableChanges(Object.keys(after), before, after) ?? []);
  await unmarkBackup(system, name);
  await system.resume(name);
  // The new group has not run yet, so a crash before this write only founds it once more.
  await writeOrders(host.storage, [name], null);
}
