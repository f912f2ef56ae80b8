import { sendToEntity } from '@synod/entities';
import { type Address, sendToActor, streamOf } from '@synod/protocol';
import { type AnyStateMachine, assign, createMachine, fromPromise } from 'xstate';
import { type Facts, type Random, type Rule, randomRules } from '../rules.ts';

/** The names of the two machines of an app. */
export const LAYOUTS = {
  'two nodes': ['p@a', 'q@b'],
  'one node': ['p@a', 'q@a'],
  entities: ['p/1', 'q/1'],
} as const;

/** All delays are multiples of this time. */
export const TICK_MS = 100;
const MAX_SENT = 2;

interface Branch {
  readonly target: string;
  readonly sends: boolean;
  readonly throws: boolean;
}

export interface Member {
  readonly name: string;
  readonly persist: boolean;
  /** For each state, a branch by event type, or by `after`, `onDone` and `onError`. A state with none is final. */
  readonly states: Readonly<Record<string, Readonly<Record<string, Branch>>>>;
}

/** Two machines that send each other numbered messages, with their properties and options, as JSON. */
export interface Deployment {
  readonly seed: number;
  readonly layout: keyof typeof LAYOUTS;
  readonly members: readonly Member[];
  /** How the second entity comes to exist. */
  readonly creation: 'start' | 'message' | 'never';
  readonly rules: readonly Rule[];
  readonly options: { maxEvents: number; crashes: number; drops: number; reorder: boolean };
}

function randomMember(random: Random, name: string, isEntity: boolean): Member {
  const names = [0, 1, 2].map((index) => `${name[0]}${index}`);
  const branch = (sends: number, throws = 0) => ({
    target: random.pick(names),
    sends: random.chance(sends),
    throws: random.chance(throws),
  });
  const handlers = () => ({
    M: branch(0.3, 0.15),
    ...((name[0] === 'p' || random.chance(0.2)) && { GO: branch(0.9, 0.05) }),
    ...(random.chance(0.25) && { after: branch(0.3) }),
    ...(random.chance(0.2) && { onDone: branch(0.3), ...((isEntity || random.chance(0.6)) && { onError: branch(0) }) }),
  });
  const states = names.map((state, index) => [state, index === 2 && random.chance(0.3) ? {} : handlers()]);
  return { name, persist: isEntity || random.chance(0.5), states: Object.fromEntries(states) };
}

export function randomDeployment(seed: number): Deployment {
  const random = streamOf(seed, 'deployment');
  const layout = (['entities', 'two nodes', 'one node'] as const)[seed % 5] ?? 'two nodes';
  const isEntity = layout === 'entities';
  const members = LAYOUTS[layout].map((name) => randomMember(random, name, isEntity));
  const rules = randomRules(random, ['GO'], (most) => ({
    states: random.shuffle(members.flatMap(({ states }) => Object.keys(states))).slice(0, random.integer(1, most)),
    ...(random.chance(0.6 / most) && { test: true }),
  })).map((rule) => (rule.kind === 'withinMs' ? { ...rule, bound: rule.bound * TICK_MS } : rule));
  // One kind of fault can stand in for another, so most plans have only one.
  const fault = random.pick(['crash', 'crash', 'drop', 'drop', 'reorder', 'all']);
  const has = (kind: string) => fault === kind || fault === 'all';
  return {
    seed,
    layout,
    members,
    creation: isEntity ? random.pick(['start', 'start', 'message', 'never'] as const) : 'start',
    // Only messages between nodes can be held back. In the other layouts, a real run shows just some of its states.
    rules: [...rules.slice(0, 3), ...(layout === 'two nodes' ? random.shuffle(rules.slice(3)).slice(0, 2) : [])],
    options: {
      maxEvents: random.pick(fault === 'all' ? [1, 2] : [2, 2, 3]),
      // A check gives each entity its own owner, so the crash of their node counts twice.
      crashes: has('crash') || (layout !== 'two nodes' && random.chance(0.5)) ? 1 + Number(isEntity) : 0,
      drops: Number(has('drop')),
      reorder: has('reorder'),
    },
  };
}

export const INITIAL_CONTEXT = { sent: 0, log: '' };
type Args = { readonly context: typeof INITIAL_CONTEXT };

const message = ({ context }: Args) => ({ type: 'M', n: context.sent });
const maySend = ({ context }: Args) => context.sent < MAX_SENT;
const count = assign({ sent: ({ context }) => context.sent + 1 });
const log = assign({ log: ({ context, event }) => context.log.slice(-1) + (event.n ?? event.code) });
const fail = assign(() => {
  throw new Error('Broken');
});

export function machineOf({ layout, members, creation }: Deployment, { name, states }: Member): AnyStateMachine {
  const peer = members.find((each) => each.name !== name)?.name as Address;
  const send =
    layout === 'entities'
      ? sendToEntity(peer.charAt(0), '1', message, creation === 'message' ? { input: {} } : {})
      : sendToActor(peer, message);
  const transitionsOf = ([type, { target, sends, throws }]: [string, Branch]) => {
    const actions = [...(type === 'M' ? [log] : []), ...(throws ? [fail] : [])];
    return [
      type,
      [...(sends ? [{ target, guard: maySend, actions: [count, send, ...actions] }] : []), { target, actions }],
    ];
  };
  const nodes = Object.entries(states).map(([state, branches], index) => {
    const { after, onDone, onError, ...on } = Object.fromEntries(Object.entries(branches).map(transitionsOf));
    const node = {
      on,
      ...(after && { after: { [TICK_MS * (1 + (index % 2))]: after } }),
      ...(onDone && { invoke: { id: 'load', src: 'load', onDone, onError } }),
    };
    return [state, on.M ? node : { type: 'final' }];
  });
  const config = {
    id: name[0],
    context: INITIAL_CONTEXT,
    initial: `${name[0]}0`,
    states: Object.fromEntries(nodes),
    on: { 'entity.undelivered': { actions: log } },
  };
  return createMachine(config as never, { actors: { load: fromPromise(() => fetch('/')) } });
}

export interface MemberState {
  readonly value: unknown;
  readonly context: unknown;
}

/** Whether a machine has missed a message, or got one twice or out of order. */
export const isDisturbed = ({ context }: MemberState): boolean => !'12'.startsWith(Object(context).log);

export const factsOf = (all: readonly MemberState[]): Facts & { readonly id: string } => ({
  states: all.map(({ value }) => String(value)),
  status: 'active',
  test: all.some(isDisturbed),
  id: all.map(({ value, context }) => `${value} ${Object(context).sent} ${Object(context).log}`).join(),
});
