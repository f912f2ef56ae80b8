export { callee } from './callee.ts';
export {
  type CalleeContext,
  type CalleeEmitted,
  type CalleeEvent,
  type CalleeInput,
  windowIsOpen,
} from './callee-context.ts';
export { caller } from './caller.ts';
export {
  type CallerContext,
  type CallerEmitted,
  type CallerEvent,
  type CallerInput,
  type CallRequest,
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
export { specification } from './verify/specification.ts';
