// Released names of `synod/machines/ewd998` that are not public. They keep working for existing programs.

export type {
  /** @deprecated Internal. */
  SafraContext,
  /** @deprecated Internal. */
  SafraInput,
  /** @deprecated Internal. */
  Terminated,
} from './machine.ts';
export type {
  /** @deprecated Internal. */
  SafraEvent,
  /** @deprecated Internal. */
  SafraMessage,
} from './messages.ts';
