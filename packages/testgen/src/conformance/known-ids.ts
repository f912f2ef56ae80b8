import { streamOf } from '@synod/protocol';
import { withPatchedGlobals } from '@synod/protocol/internal';
import { type Id, keyOfId } from '../play/id-fields.ts';
import { extendPath, type ModelEdge, type ModelPath } from './graph.ts';
import type { IdRenumberer } from './renumber.ts';
import type { ModelSurvey } from './survey.ts';

/** The share of unknown ids that are replaced. */
const REPLACED = 0.8;

/**
 * Replaces most unknown ids by ids that the run has made. Payloads are inferred from the model's code, so an id that
 * only `expectedResult` reads would rarely name a record. Every second run keeps its planned states, so that it still reaches its goals.
 */
export function withKnownIds(
  { graph, given }: ModelSurvey,
  planned: ModelPath,
  ids: IdRenumberer | undefined,
  { seed, run }: { readonly seed: number; readonly run: number },
): ModelPath {
  if (!ids?.isNeeded || run === 0) return planned;
  const [random, madeBy] = [streamOf(seed, `ids ${run}`), ids.tracker()];
  const known = new Map<string, { readonly id: Id; readonly kind: string }>();
  const learn = (id: Id, kind: string) => known.set(keyOfId(id, kind), { id, kind }) && id;
  const choose = (id: Id, kind: string) => {
    const others = [...known.values()].filter((each) => each.kind === kind);
    if (known.has(keyOfId(id, kind)) || others.length === 0 || !random.chance(REPLACED)) return id;
    const other = random.pick(random.chance(0.5) ? others.slice(-2) : others).id;
    return typeof id === 'number' && !Number.isNaN(Number(other)) ? Number(other) : other;
  };
  const mayReplace = (original: ModelEdge, other: ModelEdge) =>
    run % 2 === 0
      ? other.decision === original.decision && other.taken.world.key === original.taken.world.key
      : original.isRefused || !other.isRefused;
  let path: ModelPath = { ...planned, edges: [], world: planned.edges[0]?.from ?? planned.world };
  ids.fields.map(path.world.context, ['context'], learn);
  withPatchedGlobals(() => {
    for (const { stimulus } of planned.edges) {
      const original = graph.step(path.world, stimulus);
      if (!original) continue;
      // A creation may carry the model's new id in its payload.
      ids.fields.map(original.taken.seen.context, ['context'], learn);
      const changed = ids.fields.mapStimulus(stimulus, choose);
      const other = given.allows(changed, path.world) ? graph.step(path.world, changed) : undefined;
      const edge = other && mayReplace(original, other) ? other : original;
      for (const { id, kind } of madeBy(edge)) learn(id, kind);
      path = extendPath(path, edge);
    }
  });
  return path;
}
