// Released names of `synod/machines/quorum-register` that are not public. They keep working for existing programs.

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
  CoordinatorContext,
  /** @deprecated Internal. */
  CoordinatorInput,
  /** @deprecated Internal. */
  QuorumSettings,
} from './context.ts';
export type {
  /** @deprecated Internal. */
  ReplicaContext,
} from './replica.ts';
