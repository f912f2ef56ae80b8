import type { ParticipantContext } from '@synod/machines/internal/replicated-commit';
import type { KvCommand, KvOperation } from '../commands.ts';
import type { KvState } from '../state.ts';
import { kvStore, touchedBy } from '../store.ts';
import type { Barrier, ShardTransactionPart } from './commands.ts';
import type { ShardRecord, ShardState } from './state.ts';

// Shared and exclusive locks.
// They are not stored: a participant in the state `prepared` holds those that its redo record needs.

/** The maximum number of transactions and commands that hold locks or wait for them on one shard. */
export const MAX_LOCK_QUEUE_LENGTH = 1_024;

/** A key, or the id of a lease. */
type Name = string | number;

/** The locks that a command or transaction needs. */
interface Claim {
  readonly reads: readonly Name[];
  readonly writes: readonly Name[];
  /** A prefix whose keys are all read. */
  readonly prefix?: string | undefined;
  readonly barrier?: Barrier | undefined;
  /** Whether the locks are needed for only one log entry. */
  readonly isAlone: boolean;
}

const writtenBy = (operation: KvOperation): Name[] => {
  if (operation.type === 'get') return [];
  return operation.type === 'put' && operation.lease !== undefined ? [operation.key, operation.lease] : [operation.key];
};

function claimOfPart({ compare, success, failure, barrier }: ShardTransactionPart, isAlone: boolean): Claim {
  const reads = [...compare, ...success, ...failure].map(({ key }) => key);
  return { reads, writes: [...success, ...failure].flatMap(writtenBy), prefix: barrier?.prefix, barrier, isAlone };
}

function claimOfCommand(kv: KvState, command: KvCommand): Claim {
  if (command.type === 'transact') return claimOfPart(command, true);
  const names: Name[] = command.type === 'put' ? writtenBy(command) : [...touchedBy(kv, command)];
  if (command.type === 'lease.revoke' || command.type === 'lease.get') names.push(command.id);
  const prefix = 'prefix' in command ? command.prefix : undefined;
  return { reads: names, writes: kvStore.isRead?.(command) ? [] : names, prefix, isAlone: true };
}

const claimOf = (kv: KvState, { role, context }: ShardRecord): Claim =>
  role === 'command'
    ? claimOfCommand(kv, context as KvCommand)
    : claimOfPart((context as ParticipantContext).part as ShardTransactionPart, false);

const begins = (name: Name, prefix: string): boolean => typeof name === 'string' && name.startsWith(prefix);

class Locks {
  readonly read = new Set<Name>();
  readonly #written = new Set<Name>();
  readonly #barriers: Barrier[] = [];

  add({ reads, writes, prefix, barrier }: Claim): this {
    for (const name of reads) this.read.add(name);
    for (const name of writes) this.#written.add(name);
    // A list that waits holds back later transactions as a barrier does, or they could keep it waiting for ever.
    if (prefix !== undefined) this.#barriers.push(barrier ?? { prefix, stopsAll: false });
    return this;
  }

  blocks({ reads, writes, prefix, isAlone }: Claim): boolean {
    const barriers = this.#barriers.filter(({ stopsAll }) => stopsAll || !isAlone);
    const isTaken = (name: Name) =>
      this.read.has(name) || this.#written.has(name) || barriers.some((each) => begins(name, each.prefix));
    return (
      reads.some((name) => this.#written.has(name)) ||
      writes.some(isTaken) ||
      (prefix !== undefined && [...this.#written].some((name) => begins(name, prefix)))
    );
  }
}

const holding = ({ kv, queue }: ShardState): Locks =>
  queue.reduce((locks, each) => (each.value === 'prepared' ? locks.add(claimOf(kv, each)) : locks), new Locks());

const known = new WeakMap<ShardState['queue'], Locks>();

function heldIn(state: ShardState): Locks {
  const locks = known.get(state.queue) ?? holding(state);
  known.set(state.queue, locks);
  return locks;
}

export const lockedKeys = (state: ShardState): number => heldIn(state).read.size;

/** A single-shard command may skip the queue: it finishes within its log entry, so it delays no waiter. */
export const isBlockedByLock = (state: ShardState, command: KvCommand): boolean =>
  state.queue.length > 0 && heldIn(state).blocks(claimOfCommand(state.kv, command));

/** Whether a prepared transaction may write a key with the prefix. */
export const isPrefixLocked = (state: ShardState, prefix: string): boolean =>
  isBlockedByLock(state, { type: 'list', prefix, after: '', limit: 0, keysOnly: true });

/** The ids of the waiters that can proceed. A participant never overtakes a conflicting one, so none starves. */
export function unblockedWaiters(state: ShardState): string[] {
  const waiting = state.queue.filter(({ value }) => value === 'waiting');
  if (waiting.length === 0) return [];
  const ahead = holding(state);
  return waiting.flatMap((record) => {
    const claim = claimOf(state.kv, record);
    const isFree = !(claim.isAlone ? heldIn(state) : ahead).blocks(claim);
    ahead.add(claim);
    return isFree ? record.id : [];
  });
}
