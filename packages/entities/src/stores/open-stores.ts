import type { System } from '@synod/runtime';
import type { EntitiesOptions } from '../api/types.ts';
import type { EntityStore } from '../contract/store.ts';
import { attached } from '../shared/attached.ts';
import { localStore } from './local/index.ts';

export const storeOf = async ({ store, peers }: Pick<EntitiesOptions, 'store' | 'peers'>): Promise<EntityStore> =>
  store ?? (peers ? (await import('./replicated/index.ts')).replicatedStore({ peers }) : localStore());

/** The store in which a system has last opened each kind. A closed kind stays listed, because its store keeps it. */
export const storesOf = attached<System, Map<string, EntityStore>>('entityStores', () => new Map());
