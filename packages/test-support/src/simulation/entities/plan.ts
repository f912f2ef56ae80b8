import { streamOf } from '@synod/protocol';
import type { LinkQuality } from '../link.ts';

type Store = 'local' | 'replicated' | 'database';

const ALL: readonly Store[] = ['local', 'replicated', 'database'];
const SHARED: readonly Store[] = ['replicated', 'database'];
const ON_DISK: readonly Store[] = ['local', 'replicated'];
const DATABASE: readonly Store[] = ['database'];

// Each ingredient has the stores to which it applies.

/** What the app does all the time. */
const FEATURES = {
  'throwing actions': ALL,
  'throwing callbacks': ALL,
  promises: ALL,
  timers: ALL,
  messages: ALL,
  deletes: ALL,
  'finished entities': ALL,
  bursts: ALL,
  'large contexts': ALL,
  'shared references': ALL,
  watchers: ALL,
  refusals: ALL,
  'reused keys': ALL,
  'dead letters': ALL,
  'changes in place': ALL,
  history: ALL,
  'short history': ALL,
  'days between rounds': ALL,
  'two kinds': ['local', 'database'],
  scripts: DATABASE,
  conditions: ALL,
} as const;

/** What happens at random in a storm. */
const FAULTS = {
  'restart of one node': ALL,
  'restart of all nodes': SHARED,
  pause: ALL,
  'late timers': ALL,
  'clock drift': ALL,
  'wrong clock': ALL,
  'unreachable node': SHARED,
  'cut link': SHARED,
  'half-open connections': SHARED,
  'duplicated messages': SHARED,
  'lost and late messages': SHARED,
  'full disk': ON_DISK,
  'hung disk': ON_DISK,
  'slow store': ALL,
  'refused calls': ALL,
  'lost answers': ALL,
  'late calls': ALL,
  'hanging calls': DATABASE,
  'failing reads': SHARED,
  'node without store': DATABASE,
  'store outage': DATABASE,
} as const;

/** Scenarios with rules of their own. Each takes one round. */
const DRILLS = {
  'outage of one node': SHARED,
  'hand-over': ALL,
  'new version': ALL,
  'harmful entity': ALL,
  congestion: ALL,
  'backlog of timers': ['local'],
  'no space': ['local'],
  'empty disks': ['replicated'],
  'locked row': DATABASE,
  'unreadable row': DATABASE,
  'restored backup': DATABASE,
} as const;

export type Feature = keyof typeof FEATURES;
export type EntityFault = keyof typeof FAULTS;
export type Drill = keyof typeof DRILLS;

/** What a seed decides before its run. */
export interface EntityPlan {
  readonly seed: number;
  readonly store: Store;
  readonly nodes: readonly string[];
  readonly links: LinkQuality;
  readonly options: {
    readonly shards: number;
    readonly idleMs?: number;
    readonly timeoutMs?: number;
    readonly leaseMs?: number;
  };
  readonly features: readonly Feature[];
  readonly faults: readonly EntityFault[];
  readonly rounds: readonly (Drill | 'storm')[];
}

export function drawPlan(seed: number, chosen?: Store): EntityPlan {
  const random = streamOf(seed, 'plan');
  const store = chosen ?? random.pick<Store>(['local', 'local', 'replicated', 'database', 'database', 'database']);
  // Each ingredient has its own random numbers, so that a new one does not change the choice of the others.
  const halfOf = <Name extends string>(ingredients: Record<Name, readonly Store[]>) =>
    (Object.keys(ingredients) as Name[]).filter(
      (name) => ingredients[name].includes(store) && streamOf(seed, name).chance(0.5),
    );
  const tuned = {
    idleMs: random.pick([0, 100, 3_000]),
    timeoutMs: random.pick([4_000, 15_000]),
    leaseMs: random.pick([2_000, 5_000]),
  };
  const faults = halfOf(FAULTS);
  return {
    seed,
    store,
    nodes: ['a', 'b', 'c', 'd'].slice(0, { local: 1, replicated: 3, database: random.integer(2, 4) }[store]),
    links: { megabits: 1_000, roundTripMs: random.pick([1, 4, 20]) },
    options: { shards: random.pick([4, 16]), ...(seed % 2 === 0 && tuned) },
    features: halfOf(FEATURES),
    faults: faults.length > 0 ? faults : ['restart of one node'],
    rounds: random.shuffle(['storm', 'storm', ...halfOf(DRILLS)]),
  };
}
