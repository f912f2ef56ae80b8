import type { GeneratedClusterTest } from './case.ts';
import type { WeightedSet } from './cover.ts';
import type { DryRunScript } from './dry-run.ts';
import type { ModelPass } from './generated.ts';
import { clusterTestName } from './name.ts';
import type { ClusterTarget } from './targets.ts';

/** A dry-run script that is a candidate for the test suite. */
export interface CandidateTrace extends WeightedSet {
  readonly model: ModelPass;
  readonly script: DryRunScript;
}

/** Converts traces to tests. Each trace is cut after the last target that no other trace covers. */
export function testsFromTraces(
  traces: readonly CandidateTrace[],
  targets: ReadonlyMap<string, ClusterTarget>,
): readonly GeneratedClusterTest[] {
  const cut = [...traces];
  for (const [at, trace] of traces.entries())
    cut[at] = shorten(trace, new Set(cut.toSpliced(at, 1).flatMap(({ covers }) => [...covers])));
  const seen = new Set<string>();
  const names = new Map<string, number>();
  return cut.map((trace) => {
    const own = new Set([...trace.covers].filter((target) => !seen.has(target)));
    for (const target of own) seen.add(target);
    const { start, steps } = trace.script;
    const name = clusterTestName(trace.script, own);
    const count = (names.get(name) ?? 0) + 1;
    names.set(name, count);
    return {
      name: count === 1 ? name : `${name} (${count})`,
      model: trace.model.model,
      nodes: trace.model.nodes,
      covers: [...own].sort().map((id) => targets.get(id) as ClusterTarget),
      start,
      steps,
    };
  });
}

function shorten(trace: CandidateTrace, others: ReadonlySet<string>): CandidateTrace {
  const { start, steps, covers, repeated } = trace.script;
  const own = [...trace.covers].filter((target) => !others.has(target));
  const last = Math.max(0, ...own.map((target) => covers.findIndex((targets) => targets.includes(target))));
  const kept = covers.slice(0, last + 1);
  const left = new Set(kept.flat().filter((target) => trace.covers.has(target)));
  const script = { start, steps: steps.slice(0, last), covers: kept, repeated };
  return { ...trace, covers: left, script, weight: last };
}
