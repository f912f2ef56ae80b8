// Released names of `synod/machines/causal-broadcast` that are not public. They keep working for existing programs.

export type {
  /** @deprecated Internal. */
  CausalContext,
  /** @deprecated Internal. */
  CausalInput,
  /** @deprecated Internal. */
  Delivered,
} from './context.ts';
export type {
  /** @deprecated Internal. */
  CausalEvent,
  /** @deprecated Internal. */
  CausalMessage,
} from './messages.ts';
