import { canonical } from '@synod/protocol/internal';
import { stimulusOfStep } from '../steps/step.ts';
import type { Stimulus } from '../steps/test-case.ts';
import { type ModelPath, stimuliOfPath, stimulusKind } from './graph.ts';
import type { IdRenumberer } from './renumber.ts';
import { shrinkWaits } from './shrink-waits.ts';
import type { ModelSurvey } from './survey.ts';
import type { SystemMismatch } from './system.ts';

/** Maximum runs of the real system while shrinking. */
const MAX_TRIES = 400;

/** Shortens a failing run until no shorter candidate fails. `attempt` plays a run on the system. */
export async function shrinkMismatch(
  survey: ModelSurvey,
  found: SystemMismatch,
  attempt: (path: ModelPath) => Promise<SystemMismatch | undefined>,
  ids?: IdRenumberer,
): Promise<SystemMismatch> {
  const tried = new Set<string>();
  const shorten = async ({ test }: SystemMismatch): Promise<SystemMismatch | undefined> => {
    const start = survey.graph.start(test.input);
    for (const path of start ? shorterRuns(survey, start, test.steps.map(stimulusOfStep), ids) : []) {
      const key = canonical([path.input, stimuliOfPath(path)]);
      if (path.edges.length >= test.steps.length || tried.has(key) || survey.mixer.hasDoubtfulFraction(path.edges))
        continue;
      if (tried.add(key).size > MAX_TRIES) break;
      const mismatch = await attempt(path);
      if (mismatch) return mismatch;
    }
    return undefined;
  };
  let best = found;
  for (let next = await shorten(best); next; next = await shorten(best)) best = next;
  return survey.graph.readsClock ? shrinkWaits(survey.graph, best, attempt) : best;
}

/** Yields candidates, first those whose last step does the same in the model as the failing step, shortest first. */
function* shorterRuns(
  survey: ModelSurvey,
  start: ModelPath,
  stimuli: readonly Stimulus[],
  ids: IdRenumberer | undefined,
): Generator<ModelPath> {
  const { graph } = survey;
  const { edges } = graph.follow(start, stimuli);
  const last = edges.at(-1);
  if (!last) return;
  const sameValue = (value: unknown) => canonical(value) === canonical(last.from.value);
  const alike = (paths: readonly ModelPath[]) =>
    paths
      .filter(({ edges }) => edges.at(-1)?.label === last.label && sameValue(edges.at(-1)?.from.value))
      .sort((a, b) => a.edges.length - b.edges.length);
  const known = [start, ...survey.behaviours.values()];
  yield* alike([...known, ...known.map((path) => graph.follow(path, [last.stimulus]))]).slice(0, 10);
  yield graph.follow(
    start,
    stimuliOfPath({ edges: edges.filter((each) => each === last || !each.isRefused || 'wait' in each.stimulus) }),
  );
  // Replace the beginning by the shortest run to the same state or behaviour.
  yield* alike(
    edges.flatMap(({ taken, behaviour }, at) =>
      [survey.states.get(taken.world.key), survey.behaviours.get(behaviour)].flatMap((path) =>
        path ? graph.follow(path, stimuli.slice(at + 1)) : [],
      ),
    ),
  );
  const without = (size: number) =>
    stimuli
      .slice(size)
      .flatMap((_, at) => [
        ...(ids?.isNeeded ? [ids.without(start, edges, at, size)] : []),
        graph.follow(start, stimuli.toSpliced(at, size)),
      ]);
  for (const size of [16, 8, 6, 5, 4, 3, 2]) yield* alike(without(size));
  yield* without(1);
  // Replace two steps by one.
  for (const [at, { from, stimulus }] of edges.slice(0, -1).entries()) {
    const next = stimuli[at + 1] as Stimulus;
    const merged = [
      ...sums(stimulus, next).filter((each) => survey.given.allows(each, from)),
      ...survey.handledIn(from).filter((each) => stimulusKind(each, from) === stimulusKind(stimulus, from)),
    ];
    yield* alike(merged.map((each) => graph.follow(start, stimuli.toSpliced(at, 2, each))));
  }
}

/** Merges two waits, or two events of one type, by adding up one of their numbers. */
function sums(first: Stimulus, second: Stimulus): readonly Stimulus[] {
  if ('wait' in first && 'wait' in second) return [{ wait: first.wait + second.wait }];
  if (!('send' in first && 'send' in second) || first.send.type !== second.send.type) return [];
  return Object.entries(first.send).flatMap(([field, value]) => {
    const other: unknown = Reflect.get(second.send, field);
    if (typeof value !== 'number' || typeof other !== 'number') return [];
    return [first, second].map((each) => ({ ...each, send: { ...each.send, [field]: value + other } }));
  });
}
