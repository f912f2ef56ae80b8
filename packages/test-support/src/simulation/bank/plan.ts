import { streamOf } from '@synod/protocol';
import { drawPlan as drawEntityPlan, type EntityPlan } from '../entities/plan.ts';

const INCIDENTS = ['storm', 'failovers', 'downtime', 'new version', 'rollback', 'forgotten migration'] as const;
export type Incident = (typeof INCIDENTS)[number];

export interface BankPlan extends EntityPlan {
  /** The incidents of each round, which overlap. */
  readonly incidents: readonly (readonly Incident[])[];
}

export function drawPlan(seed: number): BankPlan {
  const random = streamOf(seed, 'incidents');
  const plan = drawEntityPlan(seed, 'database');
  const beside = () => (['storm', 'failovers'] as const).filter(() => random.chance(0.4));
  const incidents = Array.from({ length: 3 }, () => [...new Set([random.pick(INCIDENTS), ...beside()])]);
  // A wrong clock may set a timer that outlasts the run.
  const faults = plan.faults.map((fault) => (fault === 'wrong clock' ? 'slow store' : fault));
  return { ...plan, faults, features: [], rounds: [], incidents };
}
