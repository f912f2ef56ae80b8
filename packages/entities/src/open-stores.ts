import { processWide } from '@synod/protocol/internal';
import type { System } from '@synod/runtime';
import type { EntityStore } from './store.ts';
import { localStore } from './stores/local/index.ts';
import type { EntitiesOptions } from './types.ts';

export const storeOf = async ({ store, peers }: Pick<EntitiesOptions, 'store' | 'peers'>): Promise<EntityStore> =>
  store ?? (peers ? (await import('./stores/replicated/index.ts')).replicatedStore({ peers }) : localStore());

const stores = processWide('entityStores', () => new WeakMap<System, Map<string, EntityStore>>());

/** The store in which a system has last opened each kind. A closed kind stays listed, because its store keeps it. */
export function storesOf(system: System): Map<string, EntityStore> {
  const found = stores.get(system) ?? new Map<string, EntityStore>();
  stores.set(system, found);
  return found;
}
