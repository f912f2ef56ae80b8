import { effectOfEdge } from './features.ts';
import { extendPath, isUnhandled, type ModelEdge, type ModelGraph, type ModelPath } from './graph.ts';

/** A run whose last step has another result than it would have without the earlier step `cause`. */
export interface StepDependency {
  readonly path: ModelPath;
  readonly cause: ModelEdge;
}

/** Maximum runs to combine with each other. */
const MAX_RUNS = 200;

/**
 * Finds steps that depend on data which an earlier step has changed, as in data flow testing. A system with a stale copy of that data
 * gets them wrong. Each run that ends with a change of the context is continued like each other run, up to the first step that differs.
 */
export function* findDependencies(graph: ModelGraph, all: readonly ModelPath[]): Generator<void, StepDependency[]> {
  const runs = all.slice(0, MAX_RUNS);
  const found = new Map<string, StepDependency>();
  for (const first of runs) {
    const cause = first.edges.at(-1) as ModelEdge;
    if (Object.keys(cause.taken.seen.context ?? {}).length === 0) continue;
    for (const { edges } of runs) {
      const pointOf = (value: unknown) => {
        const prefix = `${JSON.stringify(value)} `;
        return edges.findLastIndex(({ behaviour }) => behaviour.startsWith(prefix));
      };
      const at = [first.world.value, cause.from.value].map(pointOf).find((index) => index >= 0);
      if (at === undefined || edges.slice(0, at).some(({ label }) => label === cause.label)) continue;
      const path = untilDifferent(graph, first, edges.slice(at));
      const last = path?.edges.at(-1);
      if (!path || !last || !dependsOn(last, cause)) continue;
      const key = `${cause.label} ${last.label}`;
      if (path.edges.length < (found.get(key)?.path.edges.length ?? Infinity)) found.set(key, { path, cause });
    }
    yield;
  }
  return [...found.values()];
}

/** Whether a step compares or changes a field that `cause` has changed. */
function dependsOn({ comparisons, taken }: ModelEdge, cause: ModelEdge): boolean {
  const used = [
    ...comparisons.flatMap(({ comparison }) => comparison.text.split(/\W+/)),
    ...Object.keys(taken.seen.context ?? {}),
  ];
  return Object.keys(cause.taken.seen.context ?? {}).some((field) => used.includes(field));
}

/** Repeats `edges` after `from`, and returns the run to the first one that has another effect now. */
function untilDifferent(graph: ModelGraph, from: ModelPath, edges: readonly ModelEdge[]): ModelPath | undefined {
  let path = from;
  for (const earlier of edges) {
    const edge = graph.step(path.world, earlier.stimulus);
    if (!edge || isUnhandled(edge)) return undefined;
    path = extendPath(path, edge);
    if (effectOfEdge(edge) !== effectOfEdge(earlier)) return path;
  }
  return undefined;
}
