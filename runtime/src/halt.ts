import { type Address, actorOf, SynodError } from '@synod/protocol';
import type { DurableState } from '@synod/protocol/internal/host';
import { describeError } from '@synod/statechart/internal';
import type { Storage } from './storage/storage.ts';

// A broken assertion of a protocol with durable fields means that its stored state and its peers disagree.
// A restart would forget the volatile state that showed this, and could then destroy data.
// The failure is therefore stored, and keeps the actor from starting until an operator acts.

const FIELD = '$halted';

export const isAssertionError = (error: unknown): boolean => (error as Error | undefined)?.name === 'AssertionError';

const haltedError = (actor: Address, reason: unknown, cause?: unknown) =>
  new SynodError('ACTOR_HALTED', `${actor} is halted until it is resumed or erased. An assertion failed: ${reason}`, {
    cause,
  });

/** Stores why an actor must not start. Null lets it start again. */
export const storeHalt = (storage: Storage, name: string, value: string | null) =>
  storage.write(name, [{ field: FIELD, kind: 'value', value }]);

/** Stores the failure, and returns the error that reports it. */
export function halt(storage: Storage, actor: Address, cause: unknown): SynodError {
  const reason = describeError(cause).toWellFormed();
  // The system reports a failed disk.
  storeHalt(storage, actorOf(actor), reason).catch(() => {});
  return haltedError(actor, reason, cause);
}

/** @throws SynodError `ACTOR_HALTED`. */
export function checkNotHalted(actor: Address, stored: DurableState | undefined): void {
  if (stored?.[FIELD]) throw haltedError(actor, stored[FIELD]);
}

export async function clearHalt(storage: Storage, name: string): Promise<void> {
  if ((await storage.recover(name))?.[FIELD]) await storeHalt(storage, name, null);
}
