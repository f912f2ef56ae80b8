// For Synod's other packages. This entry is not published.

export { type CalleeContext, type CalleeEmitted, type CalleeEvent, windowIsOpen } from './callee-context.ts';
export {
  type CallerContext,
  type CallerEmitted,
  type CallerEvent,
  SEMANTICS,
  type Semantics,
} from './caller-context.ts';
export {
  type Call,
  type CallId,
  DEADLINE,
  type Failure,
  SILENCE_MS,
  type ToCallee,
  type ToCaller,
  toCallee,
  toCaller,
} from './messages.ts';
