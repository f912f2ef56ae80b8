import type { System } from '@synod/runtime';
import type { EntityStore } from './store.ts';

/** A store that can list the names of its tables. The public type `EntityStore` does not show this. */
export interface ListsKinds {
  kinds(system: System): Promise<readonly string[]> | undefined;
}

export const kindsOf = (store: EntityStore & Partial<ListsKinds>, system: System) => store.kinds?.(system);
