import { SynodError } from '@synod/protocol';
import type { EntityStore } from '../contract/store.ts';
import { entityInvalidError } from '../shared/errors.ts';
import { storeOf, storesOf } from '../stores/open-stores.ts';
import type { ImportEntitiesOptions } from './types.ts';

type StoreChoice = Pick<ImportEntitiesOptions, 'system' | 'store' | 'peers'>;

/** Synod's own store objects share the function `dump` if they reach the same data. A class's instances always do. */
export const isSameStore = (a: EntityStore, b: EntityStore): boolean =>
  a === b || (Object.hasOwn(a, 'dump') && a.dump === b.dump);

export const wrongStoreError = (text: string) => new SynodError('ENTITY_INVALID', text);

async function findStore({ system, store, peers }: StoreChoice): Promise<EntityStore> {
  if (store && peers) throw entityInvalidError('options', 'give either peers or store');
  if (store) {
    const found = typeof store === 'object' && ('open' in store ? store : storesOf(system).get(store.name));
    if (!found) throw entityInvalidError('option store', 'use a store, or entities that this system has opened');
    return found;
  }
  const [first, ...others] = storesOf(system);
  if (peers || !first) return storeOf({ peers });
  const other = others.find(([, each]) => !isSameStore(first[1], each));
  if (!other) return first[1];
  throw wrongStoreError(
    `The entities "${first[0]}" and "${other[0]}" have different stores; make one call for each, with the option store.`,
  );
}

/** @throws SynodError `ENTITY_INVALID`, `ENTITY_UNSUPPORTED`. */
export async function chooseStore<Method extends 'dump' | 'restore'>(choice: StoreChoice, method: Method) {
  const store = await findStore(choice);
  if (typeof store[method] === 'function') return store as EntityStore & Required<Pick<EntityStore, Method>>;
  const action = method === 'dump' ? 'export' : 'import';
  throw new SynodError('ENTITY_UNSUPPORTED', `This store cannot ${action} entities; give it the method ${method}.`);
}
