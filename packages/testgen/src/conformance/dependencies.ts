import { effectOfEdge } from './features.ts';
import { extendPath, lastEdgeOf, type ModelEdge, type ModelGraph, type ModelPath, pathBefore } from './graph.ts';

/** A run whose last step has another result than it would have without the earlier step `cause`. */
export interface StepDependency {
  readonly path: ModelPath;
  readonly cause: ModelEdge;
  /** Whether the result depends on the time of `cause`, and not on its data. */
  readonly isTimed?: boolean;
}

/** Maximum runs to combine with each other. */
const MAX_RUNS = 200;

/** Maximum steps of a cycle that is inserted into another run. */
const MAX_CYCLE = 4;

/**
 * Finds steps that depend on data which an earlier step has changed, as in data flow testing. A system with a stale
 * copy of that data gets them wrong. Each of `changes` is combined with each of `uses`, to see whether the last step
 * then has another result.
 */
export function* findDependencies(
  graph: ModelGraph,
  changes: readonly ModelPath[],
  uses: readonly ModelPath[],
): Generator<void, StepDependency[]> {
  const found = new Map<string, StepDependency>();
  for (const change of changes.slice(0, MAX_RUNS)) {
    const { label, taken } = lastEdgeOf(change);
    const timed = duringDelay(graph, change);
    if (timed) found.set(label, timed);
    if (Object.keys(taken.seen.context ?? {}).length === 0) continue;
    for (const use of uses.slice(0, MAX_RUNS))
      for (const [start, at] of joints(graph, change, use)) {
        const cause = lastEdgeOf(start);
        const path = withSameTransitions(graph, start, use.edges.slice(at));
        const difference =
          path && differenceOf(lastEdgeOf(use), lastEdgeOf(path), start === change ? cause : undefined);
        if (!path || !difference) continue;
        const key = `${label} ${difference}`;
        if (path.edges.length < (found.get(key)?.path.edges.length ?? Infinity)) found.set(key, { path, cause });
      }
    yield;
  }
  return [...found.values()];
}

/** Yields runs that end with the last step of `change`, each with the step of `use` at which to go on. */
function* joints(graph: ModelGraph, change: ModelPath, use: ModelPath): Generator<readonly [ModelPath, number]> {
  const pointOf = (edges: readonly ModelEdge[], value: unknown) => {
    const prefix = `${JSON.stringify(value)} `;
    return edges.findLastIndex(({ behaviour }) => behaviour.startsWith(prefix));
  };
  const { from, label } = lastEdgeOf(change);
  const at = [change.world.value, from.value].map((value) => pointOf(use.edges, value)).find((index) => index >= 0);
  if (at === undefined) return;
  const before = pathBefore(use, at);
  if (!before.edges.some((edge) => edge.label === label)) yield [change, at];
  const recent = change.edges.slice(-MAX_CYCLE);
  const inserted = withSameTransitions(graph, before, recent.slice(pointOf(recent, before.world.value)));
  if (inserted && lastEdgeOf(inserted).label === label) yield [inserted, at];
}

/** Repeats `edges` after `from`. Returns undefined unless all but the last take the same transitions as before. */
function withSameTransitions(graph: ModelGraph, from: ModelPath, edges: readonly ModelEdge[]): ModelPath | undefined {
  let path = from;
  for (const [at, { stimulus, label }] of edges.entries()) {
    const edge = graph.step(path.world, stimulus);
    if (!edge || edge.isUnhandled || (edge.label !== label && at < edges.length - 1)) return undefined;
    path = extendPath(path, edge);
  }
  return path;
}

/**
 * Names the comparison or the effect in which two steps differ.
 * With `cause`, it must involve a field that `cause` has changed.
 */
function differenceOf(earlier: ModelEdge, edge: ModelEdge, cause: ModelEdge | undefined): string | undefined {
  const flipped = edge.comparisons.find(({ comparison, outcome }, at) => {
    const before = earlier.comparisons[at];
    return before?.comparison === comparison && before.outcome !== outcome;
  });
  if ((edge.isRefused && earlier.isRefused) || (!flipped && effectOfEdge(edge) === effectOfEdge(earlier)))
    return undefined;
  const used = flipped?.comparison.text.split(/\W+/) ?? Object.keys(edge.taken.seen.context ?? {});
  if (cause && !Object.keys(cause.taken.seen.context ?? {}).some((field) => used.includes(field))) return undefined;
  return flipped ? `${edge.label} ${flipped.comparison.id}` : edge.label;
}

/** Takes the last step of a run in the middle of a delay that it keeps or restarts, and waits until the delay ends. */
function duringDelay(graph: ModelGraph, path: ModelPath): StepDependency | undefined {
  const { from, stimulus } = lastEdgeOf(path);
  const [timer] = from.timers;
  if (!timer || timer.dueMs < 4 || 'wait' in stimulus || path.world.timers[0]?.id !== timer.id) return undefined;
  const late = graph.follow(pathBefore(path), [{ wait: Math.ceil(timer.dueMs / 2) }, stimulus]);
  const dueMs = late.world.timers[0]?.dueMs ?? 0;
  if (dueMs < 2) return undefined;
  return { path: graph.follow(late, [{ wait: dueMs - 1 }, { wait: 1 }]), cause: lastEdgeOf(late), isTimed: true };
}
