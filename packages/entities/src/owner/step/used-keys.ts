import type { Message } from '@synod/protocol';
import { keyReusedError } from '@synod/statechart/internal';
import type { EntityOperation, NumberedRequest } from '../../requests/requests.ts';
import type { EntityState, KeyReceipt } from '../../row/state.ts';
import type { EntitySettings } from '../../settings/settings.ts';
import { unpackArgument } from '../../values/values.ts';
import { classifyRequest, purposeOf } from './receipts.ts';

// Judges a request whose idempotency key has a receipt.

/** No deletion has this revision. */
const NOT_DELETED = 0;

/** Whether the app has repeated the key. An instance's further try of the call that first used it does not count. */
export function isRepetition(state: EntityState, request: NumberedRequest, { use }: KeyReceipt, now: number): boolean {
  if (request.isFirst) return true;
  const kind = classifyRequest(state, request, now);
  // Once the row has forgotten the caller, only the time tells the calls apart.
  return kind === 'expired' ? use !== undefined && use[1] !== request.at : kind !== 'applied';
}

export const purposeOfOperation = ({ type, event }: EntityOperation): string =>
  purposeOf(type, event && (unpackArgument(event) as Message).type);

/** Refuses a request that differs from the one in a receipt. A creation or a deletion counts as taken. */
export function reusedKeyError(label: string, { outcome = true, use }: Pick<KeyReceipt, 'outcome' | 'use'>) {
  const isRefused = outcome !== true && !!use?.[0].startsWith('send ');
  return keyReusedError(`The entity ${label}`, isRefused ? { taken: false, guards: outcome } : { taken: true });
}

/** Logs a request that is dropped although it has another type than the first one with its key. */
export function warnOfOtherPurpose({ warn }: EntitySettings, label: string, { use }: KeyReceipt, purpose: string) {
  if (use && use[0] !== purpose)
    warn(
      'ENTITY_KEY_REUSED',
      `The entity ${label} has ignored the request "${purpose}", because its key was used for "${use[0]}"; give each request its own key.`,
    );
}

/** Logs a request that is dropped although the present entity has never seen it. */
export function warnOfEarlierEntity({ warn }: EntitySettings, label: string, { use }: KeyReceipt, state: EntityState) {
  if (use && state.actor && use[2] < (state.deletedAt ?? 0))
    warn(
      'ENTITY_KEY_REUSED',
      `The entity ${label} has ignored a request, because its key was used for "${use[0]}" on a deleted entity with this id; check whether a repeated request has created it again.`,
    );
}

/**
 * The mark for a finished entity that `keepDoneMs` is about to delete. While its keys may be repeated, `getOrCreate`
 * must not replace it: the new entity would ignore their events.
 */
export function reservationOf({ keyTtlMs }: EntitySettings, state: EntityState): EntityState['reservation'] {
  const hasKeys = state.hasSpilled || !!state.importedKeys || state.receipts.some(({ key }) => key.startsWith('k'));
  const refusedUntil = state.reservation?.deletedAt === NOT_DELETED ? state.reservation.until : 0;
  const until = Math.max(hasKeys ? (state.updatedAt ?? 0) + keyTtlMs : 0, refusedUntil);
  return until > 0 ? { deletedAt: state.revision + 1, until } : undefined;
}

/** The mark for an entity that refuses an event, and leaves its key unused. That event may be repeated too. */
export const reservationForRefusal = ({ keyTtlMs }: EntitySettings, now: number): EntityState['reservation'] => ({
  deletedAt: NOT_DELETED,
  until: now + keyTtlMs,
});

/** A later deletion ends the reservation. */
export const isReserved = ({ reservation, deletedAt }: EntityState, now: number): boolean =>
  !!reservation && reservation.deletedAt === deletedAt && now < reservation.until;
