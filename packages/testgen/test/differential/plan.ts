import { streamOf } from '@synod/protocol';
import { DATA, PAUSE_MS } from './data.ts';

export const STATUSES = ['paid', 'declined', 'pending', 'refunded', 'disputed'];
export const FEATURES = ['timer', 'promise', 'callback', 'final', 'child', 'helper', 'payload', 'throw'] as const;
export const RULES = ['always', 'step', 'sometimes', 'eventually', 'leadsTo', 'withinSteps', 'withinMs'] as const;
const STATES = ['s0', 's1', 's2', 's3'];
const EVENTS = ['A', 'B', 'C'];

export interface Branch {
  /** The required result of the data's `test`. */
  readonly test?: boolean;
  /** The required `status` of the event. */
  readonly status?: string;
  readonly target?: string;
  readonly action?: 'a' | 'b' | 'child' | 'helper' | 'throw';
}

/** Branches by event type, or by `after`, `onDone` and `onError`. */
export type Handlers = Record<string, readonly Branch[]>;

export interface Condition {
  readonly states: readonly string[];
  readonly test?: boolean;
}

/** A property. `always` forbids `goal`, and `step` forbids that `event` leads from `when` to `goal`. */
export interface Rule {
  readonly name: string;
  readonly kind: (typeof RULES)[number];
  readonly when: Condition;
  readonly goal: Condition;
  readonly event: string;
  readonly bound: number;
}

/** A machine, its properties and the options of its check, as JSON. */
export interface Plan {
  readonly seed: number;
  readonly data: keyof typeof DATA;
  readonly features: readonly (typeof FEATURES)[number][];
  /** Whether the tools get no cases for the event `REPORT`. */
  readonly infersStatuses?: boolean;
  readonly root: Handlers;
  readonly states: Readonly<Record<string, Handlers | 'final'>>;
  readonly rules: readonly Rule[];
  readonly options: { maxEvents?: number; maxDepth?: number; first?: boolean; waits?: number[] };
}

type Random = ReturnType<typeof streamOf>;

function randomHandlers(random: Random, features: Plan['features']): Handlers {
  const uses = (feature: Plan['features'][number], chance = 0.5) => features.includes(feature) && random.chance(chance);
  const branch = (): Branch => ({
    ...(random.chance(0.8) && { target: random.pick(STATES) }),
    ...(random.chance(0.3) && { action: random.pick(['a', 'b'] as const) }),
    ...(uses('throw', 0.1) && { action: 'throw' }),
  });
  const branches = (): Branch[] =>
    random.chance(0.6)
      ? [branch()]
      : [{ test: random.chance(0.7), ...branch() }, branch()].slice(0, random.integer(1, 2));
  return {
    ...Object.fromEntries(
      EVENTS.filter((type) => random.chance(type === 'C' ? 0.8 : 0.3)).map((type) => [type, branches()]),
    ),
    ...(uses('timer') && { after: branches() }),
    ...(uses('promise') && { onDone: branches(), ...(!uses('throw') && { onError: [branch()] }) }),
    ...(uses('callback') && { TICK: branches() }),
    ...(uses('child') && { ASK: [{ action: 'child' }], PONG: branches() }),
    ...(uses('helper') && { ASK: [{ action: 'helper' }], PONG: branches() }),
    ...(uses('payload') && { REPORT: STATUSES.map((status) => ({ status, ...branch() })) }),
  };
}

function randomRule(random: Random, kind: Rule['kind'], index: number): Rule {
  const condition = (most: number): Condition => ({
    states: random.shuffle(STATES).slice(0, random.integer(1, most)),
    ...(random.chance(kind === 'always' ? 0.7 : 0.25) && { test: random.chance(0.7) }),
  });
  const [when, goal] = [condition(3), condition(kind === 'always' ? 1 : 3)];
  return { name: `${kind} ${index}`, kind, when, goal, event: random.pick(EVENTS), bound: random.integer(0, 4) };
}

export function randomPlan(seed: number): Plan {
  const random = streamOf(seed, 'plan');
  const kinds = Object.keys(DATA) as Plan['data'][];
  const data = kinds[seed % kinds.length] as Plan['data'];
  // A check shows the clock only the pauses of `waits`, so other sources of time would exceed its bounds.
  const isAllowed = (name: string) => data !== 'clock' || (name !== 'timer' && name !== 'withinMs');
  const features = FEATURES.filter((_, index) => random.chance(index < 4 ? 0.5 : 0.2)).filter(isAllowed);
  const states = STATES.map((name) => [
    name,
    name === 's3' && features.includes('final') ? 'final' : randomHandlers(random, features),
  ]);
  return {
    seed,
    data,
    features,
    root: {
      ...(random.chance(0.7) && { A: [{ action: 'a' }], B: [{ action: 'b' }] }),
      ...(features.includes('callback') && random.chance(0.5) && { TICK: [{ action: 'b' }] }),
    },
    states: Object.fromEntries(states),
    rules: (['always', 'always', ...RULES] as const)
      .slice(0, random.chance(0.15) ? 2 : undefined)
      .filter(isAllowed)
      .map((kind, index) => randomRule(random, kind, index)),
    options: {
      ...((data === 'clock' || random.chance(0.3)) && { maxEvents: random.integer(1, 4) }),
      ...(random.chance(0.1) && { maxDepth: random.integer(1, 6) }),
      ...(random.chance(0.1) && { first: true }),
      ...(data === 'clock' && random.chance(0.8) && { waits: [PAUSE_MS] }),
    },
  };
}

/** Whether a state has no handler for an event type. */
export const ignores = ({ root, states }: Plan, state: unknown, type: string): boolean =>
  !(type in root || type in Object(states[String(state)]));

/** The event types that come from outside. */
export const outsideOf = (plan: Plan): string[] =>
  [...EVENTS, 'ASK', 'REPORT'].filter((type) => STATES.some((state) => !ignores(plan, state, type)));
