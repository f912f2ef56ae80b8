// Released names of `synod/machines/rpc` that are not public. They keep working for existing programs.

export {
  /** @deprecated Internal. */
  type CalleeContext,
  /** @deprecated Internal. */
  type CalleeEmitted,
  /** @deprecated Internal. */
  type CalleeEvent,
  /** @deprecated Internal. */
  type CalleeInput,
  /** @deprecated Internal. */
  windowIsOpen,
} from './callee-context.ts';
export {
  /** @deprecated Internal. */
  type CallerContext,
  /** @deprecated Internal. */
  type CallerEmitted,
  /** @deprecated Internal. */
  type CallerEvent,
  /** @deprecated Internal. */
  type CallerInput,
  /** @deprecated Internal. */
  type CallRequest,
  /** @deprecated Internal. */
  SEMANTICS,
  /** @deprecated Internal. */
  type Semantics,
} from './caller-context.ts';
export {
  /** @deprecated Internal. */
  type Call,
  /** @deprecated Internal. */
  type CallId,
  /** @deprecated Internal. */
  DEADLINE,
  /** @deprecated Internal. */
  type Failure,
  /** @deprecated Internal. */
  SILENCE_MS,
  /** @deprecated Internal. */
  type ToCallee,
  /** @deprecated Internal. */
  type ToCaller,
  /** @deprecated Internal. */
  toCallee,
  /** @deprecated Internal. */
  toCaller,
} from './messages.ts';
