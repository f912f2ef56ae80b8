import { signal } from '@preact/signals';
import type { EntityAnswer } from '../../../src/model/system/entities.ts';
import type { EntitiesProps } from './selection.ts';

interface EntitySummary {
  readonly overview: EntityAnswer<'overview'> | undefined;
  readonly counts: EntityAnswer<'counts'> | undefined;
  readonly error: string | undefined;
}

/** The latest answers for each entity type. Its button in the top bar polls them. */
export const entitySummaries = signal<ReadonlyMap<string, EntitySummary>>(new Map());

export type DashboardProps = EntitiesProps & Pick<EntitySummary, 'counts'>;

/** When a scan read the store. Stays are measured up to this time, because an entity may have moved since. */
export const scanTime = ({ now = 0, ageMs = 0 }: { now?: number; ageMs?: number } = {}): number => now - ageMs;
