import { greedyCover } from '../targets/greedy-cover.ts';
import type { CandidateTest } from './candidates.ts';

/**
 * Selects few tests that cover all targets, by greedy set cover. Ties go to the shorter test, then to the earlier one.
 * Redundant tests are then removed, and each target is credited to the shortest test that covers it, in `fresh`.
 * `order` gives the position of each target.
 */
export function selectTests(plans: readonly CandidateTest[], order: ReadonlyMap<string, number>) {
  const shortestFirst = [...plans].sort((a, b) => a.steps.length - b.steps.length);
  const chosen = greedyCover(shortestFirst.map(({ covers }) => covers)).flatMap((index) => shortestFirst[index] ?? []);
  const credited = new Set<string>();
  return needed(chosen)
    .sort((a, b) => a.steps.length - b.steps.length)
    .map((plan) => {
      const fresh = [...plan.covers].filter((id) => !credited.has(id));
      for (const id of fresh) credited.add(id);
      return { plan, fresh: fresh.sort((a, b) => (order.get(a) ?? 0) - (order.get(b) ?? 0)) };
    });
}

/** Removes tests whose targets are all covered by others, longest first. */
function needed(plans: readonly CandidateTest[]): CandidateTest[] {
  const times = new Map<string, number>();
  for (const { covers } of plans) for (const id of covers) times.set(id, (times.get(id) ?? 0) + 1);
  const kept = new Set(plans);
  for (const plan of [...plans].sort((a, b) => b.steps.length - a.steps.length)) {
    if ([...plan.covers].some((id) => times.get(id) === 1)) continue;
    kept.delete(plan);
    for (const id of plan.covers) times.set(id, (times.get(id) ?? 1) - 1);
  }
  return plans.filter((plan) => kept.has(plan));
}
