import { streamOf } from '@synod/protocol';
import { drawPlan as drawEntityPlan, type EntityPlan } from '../entities/plan.ts';
import { CHANGES, type Change, FORMS, type Form, MISTAKES } from './releases.ts';

const DEPLOYMENTS = [
  'new versions',
  'rollback to a higher version',
  'rollback',
  'canary',
  'bug in onDone',
  ...MISTAKES,
] as const;
/** Their rules hold only without other faults. */
const DRILLS = ['congestion', 'joining host'] as const;
export type Incident = (typeof DEPLOYMENTS | typeof DRILLS)[number] | 'storm' | 'downtime';

export interface SubscriptionPlan extends EntityPlan {
  /** The incidents of each round, which overlap. */
  readonly incidents: readonly (readonly Incident[])[];
  /** The kinds of change that a new version may make. */
  readonly changes: readonly Change[];
  /** How a version may write its delays. The first version uses the first form. */
  readonly forms: readonly Form[];
  /** The number of periods of each subscription that ends. */
  readonly ending: readonly number[];
  /** The largest error of a clock, in milliseconds. */
  readonly skewMs: number;
  /** The most charges that a host runs at once. */
  readonly concurrency: number;
  /** Whether the policy limits the time of an attempt, or a timer that of the state. */
  readonly limit: 'attempt' | 'state';
  /** Whether the machine has a schema for its context. */
  readonly hasSchema: boolean;
  /** Whether the app has a job with a schedule, as a second kind. */
  readonly hasJob: boolean;
  /** Whether the app passes the shape of each version, or `uncheckedShape`. */
  readonly hasShapes: boolean;
}

export function drawPlan(seed: number): SubscriptionPlan {
  const random = streamOf(seed, 'incidents');
  // The heartbeats of the replicated store make its seeds many times as slow, so they are rare.
  const plan = drawEntityPlan(seed, seed % 3 === 0 ? undefined : 'database');
  const beside = () => (['storm', 'downtime'] as const).filter(() => random.chance(0.3));
  const round = () => (random.chance(0.2) ? [random.pick(DRILLS)] : [random.pick(DEPLOYMENTS), ...beside()]);
  return {
    ...plan,
    // The oracle needs a bound for the error of a clock.
    faults: plan.faults.map((fault) => (fault === 'wrong clock' || fault === 'clock drift' ? 'pause' : fault)),
    features: [],
    rounds: [],
    incidents: [['new versions', ...beside()], round(), round(), round()],
    changes: CHANGES,
    forms: random.shuffle(FORMS),
    ending: [1, 1, 2, 4],
    skewMs: random.pick([0, 50, 500]),
    concurrency: random.pick([1, 2, 100]),
    limit: random.pick(['attempt', 'attempt', 'state']),
    hasSchema: random.chance(0.3),
    hasJob: random.chance(0.5) && plan.store !== 'replicated',
    hasShapes: seed % 2 === 0,
  };
}
