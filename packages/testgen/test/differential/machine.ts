import {
  type AnyActorRef,
  type AnyStateMachine,
  assign,
  createMachine,
  fromCallback,
  fromPromise,
  not,
  sendParent,
  sendTo,
} from 'xstate';
import { DATA, type DataKind } from './data.ts';
import { compileFlow } from './flows.ts';
import { type Branch, hasChild, type Plan, payloadOf } from './plan.ts';

interface Args {
  readonly context: { readonly echo: AnyActorRef };
  readonly event: { readonly output?: unknown };
}

/** Some delays are equal, and some are the sum of others, so that timers are due together. */
const DELAYS: Readonly<Record<string, number>> = { s0: 2, s1: 1, s2: 2, s3: 3, group: 3, t0: 2, t1: 3 };

const echo = createMachine({ on: { PING: { actions: sendParent({ type: 'PONG' }) } } });
const tell = (actor: AnyActorRef, type: string) => actor.send({ type });
const ACTIONS = {
  child: sendTo('echo', { type: 'PING' }),
  helper: ({ context }: Args) => tell(context.echo, 'PING'),
  'skipped sender': ({ context }: Args) => {
    performance.clearMarks('ping');
    tell(context.echo, 'PING');
  },
  throw: assign(() => {
    throw new Error('Broken');
  }),
};

function transitionOf(plan: Plan, data: DataKind, { test, payload, output, target, action }: Branch) {
  const { guards, store } = payloadOf(plan);
  return {
    ...(target && { target: `#${target}` }),
    ...(action && { actions: { ...ACTIONS, a: data.a, b: data.b, store }[action] }),
    ...(test !== undefined && { guard: test ? data.test : not(data.test) }),
    ...(payload !== undefined && { guard: guards[payload] }),
    ...(output !== undefined && { guard: ({ event }: Args) => event.output === output }),
  };
}

function stateOf(plan: Plan, data: DataKind, id: string) {
  const { after, onDone, onError, ...on } = Object.fromEntries(
    Object.entries(plan.states[id] ?? {}).map(([type, branches]) => [
      type,
      branches.map((each) => transitionOf(plan, data, each)),
    ]),
  );
  return {
    id,
    tags: id,
    on,
    ...(id === 's3' && plan.features.includes('final') && { type: 'final' }),
    ...(after && { after: { [plan.reader === 'delay' && id === 's2' ? 'computed' : (DELAYS[id] as number)]: after } }),
    ...(onDone && {
      invoke: { id: 'load', src: 'load', onDone, onError, ...(plan.reader === 'input' && { input: data.test }) },
    }),
  };
}

function chartOf(plan: Plan, data: DataKind) {
  const states = (...ids: string[]) => Object.fromEntries(ids.map((id) => [id, stateOf(plan, data, id)]));
  const group = {
    ...stateOf(plan, data, 'group'),
    initial: 's1',
    states: {
      ...states('s1', 's2'),
      ...(plan.features.includes('history') && { history: { id: 'history', type: 'history', target: 's1' } }),
      end: { id: 'end', type: 'final' },
    },
    onDone: 's3',
  };
  const main = {
    initial: 's0',
    states: { ...states('s0', 's3'), ...(plan.states.group ? { group } : states('s1', 's2')) },
  };
  return plan.states.t0
    ? { type: 'parallel', states: { main, side: { initial: 't0', states: states('t0', 't1') } } }
    : main;
}

/** A plan with its machine. */
export interface Subject {
  readonly plan: Plan;
  readonly data: DataKind;
  readonly machine: AnyStateMachine;
}

const actors = {
  load: fromPromise(() => fetch('/')),
  ticks: fromCallback(({ sendBack, receive }) => receive(() => sendBack({ type: 'TICK' }))),
};

export function subjectOf(plan: Plan): Subject {
  const data = typeof plan.data === 'string' ? DATA[plan.data] : compileFlow(plan.data);
  const { context, test } = data;
  const delays = plan.reader === 'delay' ? { computed: (args: { context: object }) => (test(args) ? 1 : 4) } : {};
  const config = {
    id: 'random',
    context: hasChild(plan)
      ? ({ spawn }: { spawn(logic: unknown, options: object): unknown }) => ({
          ...context(),
          echo: spawn(echo, { id: 'echo' }),
        })
      : context,
    on: { ...stateOf(plan, data, 'root').on, ...data.on },
    invoke: [plan.features.includes('callback') && { id: 'ticks', src: 'ticks' }, data.invoke].filter(Boolean),
    ...chartOf(plan, data),
  };
  return { plan, data, machine: createMachine(config as never, { actors, delays, actions: { ...data.actions } }) };
}

/** Lists the innermost states of a state value. */
export const leavesOf = (value: unknown): string[] =>
  typeof value === 'string' ? [value] : Object.values(Object(value)).flatMap(leavesOf).sort();
