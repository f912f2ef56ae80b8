import { type Address, type Message, sendToActor } from '@synod/protocol';
import { ENTITY_OUTBOX } from '@synod/protocol/internal/define';
import { checkOptions, noteMadeMessage, noteUsedMessage, unusedMessageError } from '@synod/statechart/internal';
import type {
  AnyActorLogic,
  EventFromLogic,
  EventObject,
  InputFrom,
  MachineContext,
  ParameterizedObject,
} from 'xstate';

/** The message that `sendToEntity` sends to `ENTITY_OUTBOX`. */
export interface EntityMessage {
  readonly type: 'entity.message';
  readonly name: string;
  readonly id: string;
  readonly event: Message;
  readonly input?: unknown;
  readonly isOptional?: true;
}

/** The event that an entity gets if one of its messages has had no effect and never will. */
export interface EntityUndelivered<TEvent extends EventObject = EventObject> {
  readonly type: 'entity.undelivered';
  readonly name: string;
  readonly id: string;
  readonly event: TEvent;
  readonly code: 'ENTITY_NOT_FOUND' | 'ENTITY_DONE' | 'EVENT_REFUSED';
}

/** The event that an entity gets if a guard of the receiver has refused its message, or no active state handles it. */
export interface EntityNotTaken<TEvent extends EventObject = EventObject>
  extends Omit<EntityUndelivered<TEvent>, 'type' | 'code'> {
  readonly type: 'entity.notTaken';
  readonly code: 'EVENT_NOT_TAKEN';
}

type Expression<T, TContext, TEvent, TParams> =
  T | ((args: { readonly context: TContext; readonly event: TEvent }, params: TParams) => T);

type AnyInput = NonNullable<unknown> | null | undefined;

/** An input of `unknown` would absorb the function in `Expression`, whose argument would then have no type. */
type InputOf<TReceiver> = unknown extends InputFrom<TReceiver> ? AnyInput : InputFrom<TReceiver>;

function refuseAwait(): never {
  throw unusedMessageError('An async function');
}

/**
 * An action that sends an event from one entity to another: `sendToEntity('stock', ({ context }) => context.sku, {
 * type: 'RESERVE' })`. The message is stored with the step. It takes effect once, after the sender's earlier messages
 * to the same entity.
 * Each function also gets the action's `params`. With `input`, a missing receiver is created.
 * With `{ name, machine }` in place of the name, TypeScript checks the event and the input against that machine.
 * It cannot infer types in a cycle of machines, so declare one receiver there as
 * `machine: {} as ActorLogic<Snapshot<unknown>, OrderEvent, OrderInput>`.
 */
export function sendToEntity<
  TContext extends MachineContext,
  TExpressionEvent extends EventObject,
  TEvent extends EventObject,
  M extends Message,
  TReceiver extends AnyActorLogic = never,
  TParams extends ParameterizedObject['params'] | undefined = undefined,
>(
  to: string | { readonly name: string; readonly machine: TReceiver },
  id: Expression<string, TContext, TExpressionEvent, TParams>,
  event: [TReceiver] extends [never]
    ? Expression<M, TContext, TExpressionEvent, TParams>
    : Expression<EventFromLogic<TReceiver>, TContext, TExpressionEvent, TParams>,
  options: {
    readonly input?: [TReceiver] extends [never]
      ? Expression<AnyInput, TContext, TExpressionEvent, TParams>
      : Expression<InputOf<TReceiver>, TContext, TExpressionEvent, TParams>;
    /** True: the receiver may ignore the message, and a rejected one is not kept. Default false. */
    readonly optional?: boolean | undefined;
  } = {},
): ReturnType<typeof sendToActor<TContext, TExpressionEvent, TEvent, EntityMessage, Address, TParams>> {
  checkOptions('sendToEntity', options, 'input optional');
  const action = sendToActor<TContext, TExpressionEvent, TEvent, EntityMessage, Address, TParams>(
    ENTITY_OUTBOX,
    (args, params) => {
      noteUsedMessage(action);
      const resolve = (value: unknown) => (typeof value === 'function' ? value(args, params) : value);
      const input = 'input' in options && { input: resolve(options.input) };
      const name = typeof to === 'object' ? to.name : to;
      return {
        type: 'entity.message',
        name,
        id: resolve(id),
        event: resolve(event),
        ...input,
        ...(options.optional === true && { isOptional: true }),
      };
    },
  );
  noteMadeMessage(action);
  // `await sendToEntity(…)` must fail, because it sends nothing.
  Object.defineProperty(action, 'then', { value: refuseAwait });
  // The checker reads which events entities send.
  return Object.assign(action, { messages: [event] });
}
