// Released names of `synod/replicated/session` that are not public. They keep working for existing programs.

export {
  /** @deprecated Internal. */
  ClientSession,
  /** @deprecated Internal. */
  EXPIRED,
  /** @deprecated Internal. */
  type RequestNumber,
} from './session.ts';
