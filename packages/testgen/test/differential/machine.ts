import {
  type AnyActorRef,
  type AnyStateMachine,
  assign,
  createMachine,
  fromCallback,
  fromPromise,
  sendParent,
  sendTo,
} from 'xstate';
import { DATA } from './data.ts';
import type { Branch, Handlers, Plan } from './plan.ts';

interface Args {
  readonly context: { readonly data: unknown; readonly echo: AnyActorRef };
  readonly event: { readonly status?: string };
}

const echo = createMachine({ on: { PING: { actions: sendParent({ type: 'PONG' }) } } });
const tell = (actor: AnyActorRef, type: string) => actor.send({ type });

export const hasChild = ({ features }: Plan): boolean => features.includes('child') || features.includes('helper');

/** A factory, so the guards and actions of all transitions have the same source text. */
function transitionOf(plan: Plan, { test, status, target, action }: Branch) {
  const data = DATA[plan.data];
  const write = (item: 'a' | 'b') => assign(({ context }) => ({ data: data.write(context.data, item) }));
  const actions = {
    a: write('a'),
    b: write('b'),
    child: sendTo('echo', { type: 'PING' }),
    helper: ({ context }: Args) => tell(context.echo, 'PING'),
    throw: assign(() => {
      throw new Error('Broken');
    }),
  };
  return {
    target,
    ...(action && { actions: actions[action] }),
    ...(test !== undefined && { guard: ({ context }: Args) => data.test(context.data) === test }),
    ...(status && { guard: ({ event }: Args) => event.status === status }),
  };
}

function stateOf(plan: Plan, handlers: Handlers, delay = 0) {
  const { after, onDone, onError, ...on } = Object.fromEntries(
    Object.entries(handlers).map(([type, branches]) => [type, branches.map((each) => transitionOf(plan, each))]),
  );
  return {
    on,
    ...(after && { after: { [delay]: after } }),
    ...(onDone && { invoke: { id: 'load', src: 'load', onDone, onError } }),
  };
}

export function machineOf(plan: Plan): AnyStateMachine {
  const states = Object.entries(plan.states).map(([name, handlers], index) => [
    name,
    handlers === 'final' ? { type: 'final' } : stateOf(plan, handlers, 2 + (index % 2)),
  ]);
  const config = {
    id: 'random',
    context: ({ spawn }: { spawn(logic: unknown, options: object): unknown }) => ({
      data: DATA[plan.data].initial(),
      ...(hasChild(plan) && { echo: spawn(echo, { id: 'echo' }) }),
    }),
    ...stateOf(plan, plan.root),
    ...(plan.features.includes('callback') && { invoke: { id: 'ticks', src: 'ticks' } }),
    initial: 's0',
    states: Object.fromEntries(states),
  };
  const ticks = fromCallback(({ sendBack }) => sendBack({ type: 'TICK' }));
  return createMachine(config as never, { actors: { load: fromPromise(async () => 1), ticks } });
}
