import { signal } from '@preact/signals';
import type { VNode } from 'preact';
import type { EntityAnswer } from '../../../src/pure/system/entities.ts';

interface EntitySelection {
  readonly name?: string;
  readonly id?: string | undefined;
  readonly state?: string | undefined;
  readonly status?: EntityAnswer<'list'>[number]['status'] | undefined;
  /** The pagination cursors: the last entity id of each earlier page. */
  readonly pages: readonly string[];
}

/** The user's choices in the Entities view, which outlast a switch to another view. */
export const entitySelection = signal<EntitySelection>({ pages: [] });

export function changeEntitySelection(change: Partial<EntitySelection>): void {
  entitySelection.value = { ...entitySelection.value, ...change };
}

export interface EntitiesProps {
  readonly name: string;
  readonly overview: EntityAnswer<'overview'>;
}

/** The chart of one entity, while it replaces the chart with the counts. */
export const chartOverride = signal<VNode | undefined>(undefined);
