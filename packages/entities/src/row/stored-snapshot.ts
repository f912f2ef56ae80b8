import { type ActorRecord, traitsByKey } from '@synod/statechart/internal/host';
import type { EntityStatus } from '../contract/store.ts';
import type { ReadableRange, StoredOutcome, StoredSnapshot } from '../requests/requests.ts';
import { type EntityState, entityStatusOf, versionOf } from './state.ts';
import { promisesOf, timersOf } from './unfinished.ts';

/** The snapshot that callers get for a row. */
export function storedSnapshotOf(state: EntityState, outcome?: StoredOutcome): StoredSnapshot | null {
  if (!state.actor) return null;
  const { value, context, output } = state.actor.snapshot as ActorRecord['snapshot'] & { output: unknown };
  const status = entityStatusOf(state) as EntityStatus;
  const traits = traitsByKey(state.actor.traits)?.get('snapshot');
  const { revision, updatedAt } = state;
  const error = state.error ?? undefined;
  const timers = timersOf(state.actor);
  const promises = promisesOf(state.actor.snapshot, state);
  const runs = state.runs?.map(({ id, path }) => [id, path.join('/')] as const);
  const readable = readableOf(state);
  return {
    value,
    context,
    output,
    traits,
    status,
    error,
    revision,
    updatedAt,
    timers,
    promises,
    runs,
    outcome,
    readable,
    shape: state.actor.shape,
    outline: state.actor.outlines?.[''],
    initialFields: state.actor.initialFields?.[''],
  };
}

/** Without a stored range, only the entity's own version and later ones can read it. */
export function readableOf({ actor, readable }: EntityState): ReadableRange {
  const version = versionOf(actor);
  return readable?.[0] === version ? readable : [version, version];
}
