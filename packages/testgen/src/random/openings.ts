import { streamOf } from '@synod/protocol';
import { stepsTo } from '../explore/search.ts';
import { DEFAULT_BOUNDS } from '../search/bounds.ts';
import type { StimulusScript } from '../search/near-misses.ts';
import { scriptOf } from '../search/run.ts';
import { searchForCoverage } from '../search/search.ts';
import { greedyCover } from '../targets/greedy-cover.ts';
import { CoverageTracker } from '../targets/tracker.ts';
import { toAppSubject } from '../world/subject.ts';
import { isOutside } from './choices.ts';
import type { PropertyWalkOptions } from './walk.ts';

/** The limit of the search, which is about ten times the work of the default runs. */
const SEARCH_WORK = 50_000;
/** A protocol's role would always reach that limit. */
const PROTOCOL_WORK = 5_000;

/** Searches for few runs that together take all transitions, and give each guard both results. */
export function* findOpenings({ subject, payloads }: PropertyWalkOptions, depth: number, signal?: AbortSignal) {
  // A model reports some errors only once, so the search gets its own.
  const own = toAppSubject(subject);
  const accepts: typeof own.accepts = (world) => own.accepts(world).filter((type) => isOutside(own, payloads, type));
  const coverage = new CoverageTracker(own, ['states', 'transitions', 'guards']);
  const bounds = { ...DEFAULT_BOUNDS, depth, work: own.hosted ? PROTOCOL_WORK : SEARCH_WORK };
  const { witnesses } = yield* searchForCoverage({ ...own, accepts }, payloads, coverage, bounds, { signal });
  const runs = [...new Set(witnesses.values())];
  const targets = runs.map((run) => [run.origin, ...stepsTo(run)].flatMap(({ covers }) => covers));
  // The states come first, because there may be more openings than runs.
  const states = targets.map((ids) => ids.filter((id) => id.startsWith('states|')));
  const chosen = new Set([states, targets].flatMap((lists) => greedyCover(lists.map((ids) => new Set(ids)))));
  return [...chosen].flatMap((at) => runs[at] ?? []).map((run) => scriptOf(run));
}

/** Every second run begins with an opening. */
export const isGuided = (run: number): boolean => run % 2 === 1;

/** Returns the opening of a run. Once all openings have had their turn, they end at a random step. */
export function openingOf(openings: readonly StimulusScript[], seed: number, run: number): StimulusScript | undefined {
  const turn = Math.floor(run / 2);
  const opening = isGuided(run) ? openings[turn % openings.length] : undefined;
  if (!opening || turn < openings.length) return opening;
  const end = streamOf(seed, `opening ${run}`).integer(0, opening.stimuli.length);
  return { ...opening, stimuli: opening.stimuli.slice(0, end) };
}
