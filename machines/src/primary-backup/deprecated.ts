// Released names of `synod/machines/primary-backup` that are not public. They keep working for existing programs.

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
  ServerContext,
  /** @deprecated Internal. */
  ServerInput,
  /** @deprecated Internal. */
  ServerSettings,
} from './context.ts';
export type {
  /** @deprecated Internal. */
  View,
} from './messages.ts';
export type {
  /** @deprecated Internal. */
  ViewServiceContext,
  /** @deprecated Internal. */
  ViewServiceInput,
} from './view-service.ts';
