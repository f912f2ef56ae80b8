import { type Address, defineProtocol, isSynodError, type Received, rulesFor, SynodError } from '@synod/protocol';
import type { System } from '@synod/runtime';
import { internalsOf } from '@synod/runtime/internal/hosting';
import type { RequestDelivery, TrackedAskOptions } from '@synod/runtime/internal/wire';
import * as v from 'valibot';
import { setup } from 'xstate';

// Requests between nodes that bypass the log. A callback answers them, because a machine can neither wait nor read
// outside its context. The name `handler` and the message types appear in traces and on the wire, so they must not
// change.

interface Question {
  readonly type: 'Question';
  readonly question: unknown;
}

type Answer =
  | { readonly type: 'Answer'; readonly answer: unknown }
  | { readonly type: 'Refusal'; readonly code: string; readonly text: string };

const { types, act } = rulesFor<{
  context: Record<string, never>;
  event: Received<Question>;
  input: object;
  message: never;
  emitted: { readonly type: 'asked'; readonly from: Address; readonly question: unknown };
}>();

const machine = setup({
  types,
  actions: { pass: act('Question', (_, { from, question }) => ({ emit: { type: 'asked', from, question } })) },
}).createMachine({
  id: 'desk',
  context: {},
  on: { Question: { actions: 'pass', description: 'The host answers' } },
});

/** Returns the protocol of a request handler that accepts requests matching the schema `question`. */
export function requestHandlerProtocol(question: v.GenericSchema = v.unknown()) {
  const messages = { Question: v.object({ type: v.literal('Question'), question }) };
  // The inspector's narrator treats these questions as routine.
  const view = { story: { steps: { pass: '' }, emits: { asked: '' } } };
  return defineProtocol({ name: 'desk', channels: 'lossy', machine, messages, view });
}

/** Starts the actor `name`, which validates each request and replies with the result of `answer`. */
export async function startRequestHandler<Q>(
  system: System,
  name: string,
  question: v.GenericSchema<unknown, Q>,
  answer: (question: Q, from: Address) => Promise<unknown>,
): Promise<{ stop(): Promise<void> }> {
  const actor = await system.spawn(name, requestHandlerProtocol(question), { input: {} });
  const reply: (to: Address, message: Answer) => void = internalsOf(system).sendLossy;
  actor.on('asked', async ({ from, question }) => {
    try {
      reply(from, { type: 'Answer', answer: await answer(question as Q, from) });
    } catch (error) {
      if (isSynodError(error)) reply(from, { type: 'Refusal', code: error.code, text: error.message });
      else system.failed(name, error);
    }
  });
  return actor;
}

/** Sends a request to a handler. @throws SynodError from `system.ask` or from the handler's callback. */
export async function askRequestHandler(
  system: System,
  handler: Address,
  question: unknown,
  timeoutMs: number,
  delivery?: RequestDelivery,
): Promise<unknown> {
  const options: TrackedAskOptions = { timeoutMs, delivery, isLossy: true };
  const reply = await system.ask<Answer, Question>(handler, { type: 'Question', question }, options);
  if (reply.type === 'Answer') return reply.answer;
  throw new SynodError(String(reply.code), String(reply.text));
}
