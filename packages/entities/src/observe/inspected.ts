import { plainJson, redactValue, VIEWER_LIMITS } from '@synod/protocol/internal';
import type { EntitySettings } from '../settings.ts';
import type { EntityTable } from '../store.ts';

/** The entities of one name, as the inspector's queries reach them. */
export interface InspectedEntities {
  readonly settings: EntitySettings;
  readonly table: EntityTable;
  /** Runs a read of the store. @throws SynodError `ENTITY_BUSY` if the inspector has too many open. */
  limited<T>(read: () => Promise<T>): Promise<T>;
}

/** Converts a value to JSON of a limited size, without its secrets. */
export const shownValue = (_: EntitySettings, value: unknown): unknown => plainJson(redactValue(value), VIEWER_LIMITS);
