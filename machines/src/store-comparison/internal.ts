// For Synod's other packages. This entry is not published.

export { client, type Workload } from '../_shared/store/client.ts';
export type { StoreReply, StoreRequest } from '../_shared/store/messages.ts';
export { storeMemory, storeObject } from '../_shared/store/object.ts';
export { CLIENT_TIMEOUT_MS, type ComparedStore, NODES, STORES } from './stores.ts';
