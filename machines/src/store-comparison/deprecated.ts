// Released names of `synod/machines/store-comparison` that are not public. They keep working for existing programs.

export {
  /** @deprecated Internal. */
  type ClientInput,
  /** @deprecated Internal. */
  client,
  /** @deprecated Internal. */
  type Workload,
} from '../_shared/store/client.ts';
export type {
  /** @deprecated Internal. */
  StoreReply,
  /** @deprecated Internal. */
  StoreRequest,
} from '../_shared/store/messages.ts';
export {
  /** @deprecated Internal. */
  storeMemory,
  /** @deprecated Internal. */
  storeObject,
} from '../_shared/store/object.ts';
export {
  /** @deprecated Internal. */
  CLIENT_TIMEOUT_MS,
  /** @deprecated Internal. */
  CLIENT_TIMEOUT_MS as PATIENCE_MS,
  /** @deprecated Internal. */
  type ComparedStore,
  /** @deprecated Internal. */
  NODES,
  /** @deprecated Internal. */
  STORES,
} from './stores.ts';
