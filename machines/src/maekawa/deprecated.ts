// Released names of `synod/machines/maekawa` that are not public. They keep working for existing programs.

export type {
  /** @deprecated Internal. */
  Granted,
  /** @deprecated Internal. */
  MutexInput,
} from '../_shared/mutual-exclusion/embedder.ts';
export type {
  /** @deprecated Internal. */
  MutexContext,
} from './context.ts';
export type {
  /** @deprecated Internal. */
  MutexEvent,
  /** @deprecated Internal. */
  MutexMessage,
} from './messages.ts';
