import { streamOf } from '@synod/protocol';
import { DATA, PAUSE_MS } from './data.ts';
import { type Flow, randomFlow } from './flows.ts';
import { PAYLOADS, type PayloadKind } from './payloads.ts';
import { type Random, type Rule, randomRules } from './rules.ts';

const SENDERS = ['child', 'helper', 'skipped sender'] as const;
export const FEATURES = [
  'timer',
  'promise',
  'fake',
  'callback',
  'final',
  'nested',
  'history',
  'parallel',
  'payload',
  'throw',
  ...SENDERS,
] as const;
export const OPTIONS = [
  'maxEvents',
  'maxDepth',
  'maxStates',
  'maxValues',
  'first',
  'waits',
  'draws',
  'lateMs',
  'ignore',
  'outside',
] as const;
const STATES = ['s0', 's1', 's2', 's3'];
const SIDE = ['t0', 't1'];
const EVENTS = ['A', 'B', 'C'];
/** So many sequences show both sides of a coin, except once in eight million steps. */
const COIN_DRAWS = 24;

type Feature = (typeof FEATURES)[number];

export interface Branch {
  /** The required result of the data's `test`. */
  readonly test?: boolean;
  /** The index of the payload's guard. */
  readonly payload?: number;
  /** The required output of the fake. */
  readonly output?: boolean;
  readonly target?: string;
  readonly action?: 'a' | 'b' | 'store' | 'throw' | (typeof SENDERS)[number];
}

/** Branches by event type, or by `after`, `onDone` and `onError`. */
export type Handlers = Record<string, readonly Branch[]>;

/** A machine, its properties and the options of its check, as JSON. */
export interface Plan {
  readonly seed: number;
  readonly data: keyof typeof DATA | Flow;
  readonly features: readonly Feature[];
  readonly payload: keyof typeof PAYLOADS;
  /** Whether the tools get the values of the payload. */
  readonly hasCases: boolean;
  /**
   * `root` has the states `s0` to `s3`.
   * If there is a `group`, it has `s1` and `s2`. A parallel region has `t0` and `t1`.
   */
  readonly states: Readonly<Record<string, Handlers>>;
  /** What reads the data's `test` in a narrow plan. `delay` and `input` are those of the state `s2`. */
  readonly reader?: 'guard' | 'property' | 'delay' | 'input';
  readonly rules: readonly Rule[];
  readonly options: Partial<
    Record<'maxEvents' | 'maxDepth' | 'maxStates' | 'maxValues' | 'draws' | 'lateMs', number>
  > & {
    first?: boolean;
    waits?: number[];
    ignore?: ('error' | 'stopped' | 'deadlock')[];
    outside?: string[];
  };
}

export const sourceOf = ({ data }: Pick<Plan, 'data'>): string => (typeof data === 'string' ? data : data.source);
export const payloadOf = ({ payload }: Pick<Plan, 'payload'>): PayloadKind => PAYLOADS[payload];
/** The type of the event that has the payload. */
export const carrierOf = (plan: Plan): string => (payloadOf(plan).store ? 'SET' : 'REPORT');
export const hasChild = ({ features }: Pick<Plan, 'features'>): boolean =>
  SENDERS.some((each) => features.includes(each));

/** Whether no active state has a handler for an event type. */
export function ignores({ states }: Plan, active: readonly string[], type: string): boolean {
  const group = active.includes('s1') || active.includes('s2') ? ['group'] : [];
  return ['root', ...group, ...active].every((name) => !states[name]?.[type]);
}

export const handledIn = (states: Plan['states']) =>
  [...EVENTS, 'ASK', 'REPORT', 'SET'].filter((type) => Object.values(states).some((each) => type in each));

/** The event types that come from outside. */
export const outsideOf = ({ options, states }: Plan): string[] => options.outside ?? handledIn(states);

function randomHandlers(
  random: Random,
  features: readonly Feature[],
  targets: readonly string[],
  payload: PayloadKind,
  isSparse: boolean,
): Handlers {
  const uses = (feature: Feature, chance = isSparse ? 0.9 : 0.6) => features.includes(feature) && random.chance(chance);
  const branch = (): Branch => ({
    ...(random.chance(0.8) && { target: random.pick(targets) }),
    ...(random.chance(0.3) && { action: random.pick(['a', 'b'] as const) }),
    ...(uses('throw', 0.1) && { action: 'throw' }),
  });
  const branches = (): Branch[] =>
    random.chance(0.6)
      ? [branch()]
      : [{ test: random.chance(0.7), ...branch() }, branch()].slice(0, random.integer(1, 2));
  const sender = SENDERS.find((each) => uses(each));
  return {
    ...Object.fromEntries(
      EVENTS.filter((type) => random.chance((type === 'C' ? 0.8 : 0.3) * (isSparse ? 0.2 : 1))).map((type) => [
        type,
        branches(),
      ]),
    ),
    ...(uses('timer') && { after: branches() }),
    ...(uses('promise') && { onDone: branches(), ...(!uses('throw') && { onError: [branch()] }) }),
    ...(uses('fake') && { onDone: [{ output: random.chance(0.5), ...branch() }, branch()], onError: [branch()] }),
    ...(uses('callback') && { TICK: branches() }),
    ...(sender && { ASK: [{ action: sender }], PONG: branches() }),
    ...(uses('payload') && { REPORT: payload.guards.map((_, index) => ({ payload: index, ...branch() })) }),
  };
}

function randomStates(random: Random, features: readonly Feature[], payload: PayloadKind): Plan['states'] {
  const has = (feature: Feature) => features.includes(feature);
  const targets = [...STATES, ...(has('nested') ? ['end'] : [])];
  // With many outside events, a machine reaches every state in some way, and meets no deadline.
  const isSparse = (has('timer') || has('promise') || has('fake')) && random.chance(0.5);
  // Only the states `s0` to `s3` invoke, so at most one promise runs.
  const outer = features.filter((each) => each === 'timer' || each === 'callback');
  const handlers = (names: readonly string[], used: readonly Feature[], to = targets) =>
    Object.fromEntries(names.map((name) => [name, randomHandlers(random, used, to, payload, isSparse)]));
  const states: Record<string, Handlers> = {
    root: {
      ...(random.chance(0.7) && { A: [{ action: 'a' }], B: [{ action: 'b' }] }),
      ...(has('callback') && { TICK: [{ action: 'b' }] }),
      ...(has('payload') && 'store' in payload && { SET: [{ action: 'store' }] }),
    },
    // From within the group, XState would enter the history without an exit, and pile up timers.
    ...handlers(['s0', 's3'], features, has('history') ? [...targets, 'history', 'history'] : targets),
    ...handlers(['s1', 's2'], features),
    ...(has('final') && { s3: {} }),
    ...((has('nested') || has('history')) && handlers(['group'], outer)),
    ...(has('parallel') && handlers(SIDE, outer, SIDE)),
  };
  const link = (from: string, type: string, target: string) => {
    states[from] = { ...states[from], [type]: [{ target }] };
  };
  // Chance alone rarely gives a history that is used, or a timer that always leaves its state.
  if (has('history'))
    for (const [from, to] of Object.entries({ s0: 'history', s1: 's2', s2: 's0' })) link(from, 'C', to);
  if (has('timer') && isSparse) link('s0', 'after', 's1');
  return states;
}

export const cycle = <T>(all: readonly T[], index: number) => all[Math.floor(index) % all.length] as T;
export const keysOf = <T extends object>(table: T) => Object.keys(table) as (keyof T)[];

/** Returns the options without which a check of the data would mostly be unknown. */
export function optionsFor(random: Random, data: Plan['data']): Plan['options'] {
  const source = sourceOf({ data });
  if (random.chance(0.3)) return {};
  if (source === 'clock') return { waits: [PAUSE_MS], maxEvents: random.integer(2, 5) };
  if (source === 'coin') return { draws: COIN_DRAWS };
  return source === 'compared ids' ? { draws: random.integer(1, 2), maxEvents: random.integer(2, 5) } : {};
}

export function randomPlan(seed: number): Plan {
  const random = streamOf(seed, 'plan');
  const data = seed % 3 === 0 ? randomFlow(random) : cycle(keysOf(DATA), (seed * 2) / 3);
  // A check shows the clock only the pauses of `waits`, and a few sequences do not cover two coins in one step.
  const beyondBounds: string[] =
    { clock: ['timer', 'withinMs'], coin: ['parallel', ...SENDERS] }[sourceOf({ data })] ?? [];
  const wanted = [cycle(FEATURES, seed), random.pick(FEATURES)];
  // Timers multiply the states of a fake, and can be due together only in nested or parallel states.
  const timerChance = wanted.includes('fake') ? 0.05 : /nested|parallel/.test(wanted.join()) ? 0.6 : 0.25;
  if (random.chance(timerChance)) wanted.push('timer');
  if (random.chance(0.25)) wanted.push('final');
  const features = FEATURES.filter((each) => wanted.includes(each) && !beyondBounds.includes(each));
  const payload = random.pick(keysOf(PAYLOADS));
  const states = randomStates(random, features, PAYLOADS[payload]);
  const testChance = random.pick([0, 0.7, 0.7]);
  const rules = randomRules(random, EVENTS, (most) => ({
    states: random.shuffle([...STATES, ...(states.t1 ? ['t1'] : [])]).slice(0, random.integer(1, most)),
    ...(random.chance(testChance / most) && { test: random.chance(0.7) }),
    ...(features.includes('fake') && random.chance(0.4) && { isCharged: random.chance(0.7) }),
  }));
  // Most random goals can be put off for ever. Leaving one state is a goal that timers and promises often meet.
  const [left = '', ...others] = states.s0?.after ? STATES : random.shuffle(STATES);
  const leaving = random.chance(0.7) && { when: { states: [left] }, goal: { states: others } };
  const options = {
    ...(random.chance(0.25) && { maxEvents: random.integer(0, 4) }),
    ...(random.chance(0.08) && { maxDepth: random.integer(1, 9) }),
    ...(random.chance(0.08) && { maxStates: random.integer(1, 60) }),
    ...(random.chance(0.08) && { maxValues: random.integer(1, 5) }),
    ...(random.chance(0.08) && { first: true }),
    ...(features.includes('timer') && random.chance(0.35) && { lateMs: random.integer(1, 2) }),
    ...(random.chance(0.08) && { ignore: [random.pick(['error', 'stopped', 'deadlock'] as const)] }),
    // By default, an event of the app comes from outside until a run shows who sends it.
    ...((random.chance(0.3) || hasChild({ features }) || typeof data !== 'string') && {
      outside: handledIn(states).filter(() => random.chance(0.95)),
    }),
    ...optionsFor(random, data),
  };
  const kept = rules
    .slice(0, random.chance(0.15) ? 2 : undefined)
    .filter(({ kind }) => !beyondBounds.includes(kind))
    .map((rule) => ({ ...rule, ...(rule.kind.startsWith('within') && leaving) }));
  return { seed, data, features, payload, hasCases: random.chance(0.4), states, rules: kept, options };
}
