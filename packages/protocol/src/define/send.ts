import type { ActionFunction, AnyEventObject, EventObject, MachineContext, ParameterizedObject } from 'xstate';
import * as xstate from 'xstate';

type Params = ParameterizedObject['params'] | undefined;

interface RuleArguments<TContext, TExpressionEvent> {
  readonly context: TContext;
  readonly event: TExpressionEvent;
}

/** An action that sends a message. To change the context in the same action, use `act` of `rulesFor`. */
export const send = <
  TContext extends MachineContext,
  TExpressionEvent extends EventObject,
  TParams extends Params,
  TEvent extends EventObject,
  TEmitted extends AnyEventObject,
>(
  what: (
    args: RuleArguments<TContext, TExpressionEvent>,
    params: TParams,
  ) => Omit<Extract<TEmitted, { readonly type: 'send' }>, 'type'>,
): ActionFunction<TContext, TExpressionEvent, TEvent, TParams, never, never, never, never, TEmitted> =>
  xstate.emit<TContext, TExpressionEvent, TParams, TEvent, TEmitted>(
    (args, params) => ({ type: 'send', ...what(args, params) }) as unknown as TEmitted,
  );
