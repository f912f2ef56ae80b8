import type { DurableChange } from '@synod/protocol/internal/host';

/** The durable field that holds a persisted machine. */
export const ACTOR_FIELD = 'actor';

export const actorFieldChanges = (value: unknown): readonly DurableChange[] => [
  { field: ACTOR_FIELD, kind: 'value', value },
];
