import type { StateProperty } from '@synod/protocol/internal/define';
import { counterexampleOf } from '../counterexample.ts';
import type { Normaliser } from '../reduce/normaliser.ts';
import type { PropertyResult } from '../result.ts';
import { eventOfFairnessId } from '../space/action.ts';
import type { StateSpace } from '../space/state-space.ts';
import { findLasso, type Lasso, type LassoOptions } from './liveness.ts';
import { PathNotRepeatable, type RetracedPath, retracePath } from './path.ts';
import { CYCLE_ROUNDS, isRepeatedCycleFair } from './repeat.ts';
import type { StateSearch } from './search.ts';

/** The verdict on a property of kind `eventually` or `leadsTo`. */
export function judgeEventually(
  search: StateSearch,
  property: StateProperty,
  complete: boolean,
  normaliser: Normaliser,
): PropertyResult {
  const { name, kind } = property;
  const index = search.evaluator.properties.indexOf(property);
  if (kind === 'leadsTo' && !isEverTriggered(search, index))
    return { name, kind, verdict: 'unknown', message: '"when" is true in no state that was explored' };
  const classOf = normaliser.isOrdered ? classes(search.space) : undefined;
  let isUnsure = normaliser.isApproximate;
  for (const thorough of normaliser.isOrdered ? [false, true] : [false]) {
    const options: LassoOptions = { classOf, thorough };
    const lasso = findLasso(search, index, options);
    if (lasso === 'none') return { name, kind, verdict: complete && !isUnsure ? 'holds' : 'unknown' };
    if (lasso === 'undecided')
      return {
        name,
        kind,
        verdict: 'unknown',
        ...(complete && { message: "a run leaves the model's bounds before it is satisfied" }),
      };
    const path = realise(search, lasso, normaliser);
    if (!path) {
      isUnsure = true;
      continue;
    }
    const outcome =
      lasso.cycle.length > 0 ? 'a cycle of states avoids it forever' : 'the run can end without ever satisfying it';
    return {
      name,
      kind,
      verdict: 'violated',
      message: kind === 'leadsTo' ? `"when" becomes true, and then ${outcome}` : outcome,
      trace: counterexampleOf(search.space, path, path.places[lasso.stem.length - 1]),
    };
  }
  return {
    name,
    kind,
    verdict: 'unknown',
    message: 'the "ordered" reduction has a cycle, but no fair run of the machines follows it',
  };
}

function isEverTriggered({ evaluator, marks }: StateSearch, index: number): boolean {
  for (let at = 0; at < marks.length; at++) if (evaluator.triggers(marks.at(at), index)) return true;
  return false;
}

/** Builds a concrete run along a lasso. With `ordered`, the cycle is repeated several times and must stay fair. */
function realise(search: StateSearch, { stem, cycle }: Lasso, normaliser: Normaliser): RetracedPath | undefined {
  const { normalise } = normaliser;
  if (!normaliser.isOrdered || cycle.length === 0) return retracePath(search, [...stem, ...cycle], normalise);
  try {
    const rounds = Array.from({ length: CYCLE_ROUNDS }, () => cycle).flat();
    const path = retracePath(search, [...stem, ...rounds], normalise);
    // Give up if steps were inserted to drop stale messages: the repetitions of the cycle then differ.
    if (path.rows.length > path.places.length) return undefined;
    if (!isRepeatedCycleFair(search.space, path, stem.length - 1, cycle.length)) return undefined;
    const end = stem.length - 1 + cycle.length;
    return { ...path, rows: path.rows.slice(0, end + 1), actions: path.actions.slice(0, end) };
  } catch (error) {
    if (error instanceof PathNotRepeatable) return undefined;
    throw error;
  }
}

/** Treats messages of one type between two actors as one fair action, because their numbers differ in each round. */
function classes(space: StateSpace): (fair: number) => number {
  const numbers = new Map<string, number>();
  return (fair) => {
    const taken = eventOfFairnessId(fair, space.actors.length);
    const actor = taken && space.actors[taken.actor];
    const { from, message } = (actor && taken && actor.event(taken.event)) ?? {};
    const key = message ? `${taken?.actor} ${from} ${message.type}` : `${fair}`;
    const known = numbers.get(key) ?? numbers.size;
    numbers.set(key, known);
    return known;
  };
}
