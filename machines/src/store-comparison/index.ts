export { type ClientInput, client, type Workload } from '../_shared/store/client.ts';
export type { StoreReply, StoreRequest } from '../_shared/store/messages.ts';
export { storeMemory, storeObject } from '../_shared/store/object.ts';
export { type ComparedStore, NODES, PATIENCE_MS, STORES } from './stores.ts';
