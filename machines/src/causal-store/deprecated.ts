// Released names of `synod/machines/causal-store` that are not public. They keep working for existing programs.

export type {
  /** @deprecated Internal. */
  StoreReply,
  /** @deprecated Internal. */
  StoreRequest,
  /** @deprecated Internal. */
  StoreValue,
} from '../_shared/store/messages.ts';
export type {
  /** @deprecated Internal. */
  CausalStoreContext,
  /** @deprecated Internal. */
  CausalStoreInput,
} from './context.ts';
