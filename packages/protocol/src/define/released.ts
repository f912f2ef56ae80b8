import { applyRuleEffects } from '@synod/statechart/internal';
import type {
  ActionFunction,
  AnyEventObject,
  AnyStateMachine,
  EventObject,
  MachineContext,
  ParameterizedObject,
} from 'xstate';
import * as xstate from 'xstate';
import type { Protocol } from './protocol.ts';

// Functions of earlier releases for rules and mutants, kept for existing programs.
// New code uses `rulesFor` and `replacing`.

type Params = ParameterizedObject['params'] | undefined;

interface RuleArguments<TContext, TExpressionEvent> {
  readonly context: TContext;
  readonly event: TExpressionEvent;
}

/** Sends a message. New code uses `act` of `rulesFor`. */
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

/** The result of a rule given to `perform`. */
export interface Outcome<TContext, TEmitted> {
  readonly change?: Partial<TContext>;
  readonly emit?: readonly TEmitted[];
  readonly cancel?: readonly string[];
  readonly set?: readonly { readonly id: string; readonly delayMs: number; readonly event: EventObject }[];
}

/** Executes a rule that changes the context, sends and emits in one action. New code uses `act` of `rulesFor`. */
export const perform = <
  TContext extends MachineContext,
  TExpressionEvent extends EventObject,
  TParams extends Params,
  TEvent extends EventObject,
  TEmitted extends AnyEventObject,
>(
  rule: (args: RuleArguments<TContext, TExpressionEvent>, params: TParams) => Outcome<TContext, TEmitted>,
): ActionFunction<TContext, TExpressionEvent, TEvent, TParams, never, never, never, never, TEmitted> =>
  Object.assign(
    xstate.enqueueActions<TContext, TExpressionEvent, TParams, TEvent, never, never, never, never, TEmitted>(
      ({ context, event, enqueue }, params) =>
        applyRuleEffects(enqueue as never, event, rule({ context, event }, params) as never),
    ),
    // The `rule` key marks the action as pure. Its value is undefined because the rule cannot be called directly: its
    // arguments differ from those of `act`.
    { rule: undefined },
  );

/**
 * A mutation that replaces guards, actions or delays of a protocol's machine. New code uses `replacing`, which takes
 * all three kinds in one flat object.
 */
export const providing =
  (implementations: Parameters<AnyStateMachine['provide']>[0]) =>
  (protocol: Protocol): Protocol => ({ ...protocol, machine: protocol.machine.provide(implementations) });
