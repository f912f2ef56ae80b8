import { canonical } from '@synod/protocol/internal/values';
import { type DirectChildEvents, NO_CHILD_EVENTS } from '../explore/direct.ts';
import { type RunNode, StateSearch, stepsTo } from '../explore/search.ts';
import { directStimuliOf, possibleInputs, possibleStimuli, stimulusKey } from '../explore/stimuli.ts';
import type { ContextFieldSet } from '../relevance/fields.ts';
import { RelevantContext } from '../search/deciding.ts';
import type { Payloads, SubjectState, TestSubject } from '../steps/subject.ts';
import type { Stimulus } from '../steps/test-case.ts';
import { distinctByValue } from '../values/identity.ts';
import { stepOrErrorCode } from '../world/try-step.ts';

/** The result of comparing a mutant with the original machine. */
export interface MutantComparison {
  /**
   * - `different`: `run` shows a difference
   * - `equivalent`: all pairs of states were explored with all available values, without a difference
   * - `undecided`: no difference was found within the limit
   */
  readonly verdict: 'different' | 'equivalent' | 'undecided';
  /** A shortest run that shows a difference. */
  readonly run?: { readonly input: unknown; readonly steps: readonly Stimulus[] };
  /** The number of distinct state pairs explored. */
  readonly pairs: number;
}

export interface DistinguishOptions {
  readonly payloads: Payloads;
  /** Maximum values to try per event and state. */
  readonly values: number;
  /** Maximum state pairs to explore before the verdict is `undecided`. */
  readonly limit: number;
  /**
   * The context fields that the mutation can affect.
   * States are merged if they agree on these and on all fields that affect transitions.
   */
  readonly differing: ContextFieldSet;
  readonly direct?: DirectChildEvents;
}

interface Pair extends RunNode<Stimulus> {
  readonly right: SubjectState;
  readonly mutant: SubjectState;
  readonly input: unknown;
}

/** Explores a machine and its mutant in lockstep, breadth-first, until their observations differ. */
export function distinguishMutant(
  subject: TestSubject,
  mutant: TestSubject,
  { payloads, values, limit, differing: also, direct = NO_CHILD_EVENTS }: DistinguishOptions,
): MutantComparison {
  const search = new StateSearch<Pair>();
  const ofRight = new RelevantContext(subject, { also });
  const ofMutant = new RelevantContext(mutant, { also });
  /** Steps in which the original throws are ignored, because no test contains them. */
  const differs = (input: unknown, parent?: Pair, step?: Stimulus): boolean => {
    const take = (side: TestSubject, from?: SubjectState) =>
      stepOrErrorCode(() => (from && step ? side.step(from, step) : side.start(input)));
    const right = take(subject, parent?.right);
    const other = take(mutant, parent?.mutant);
    if (typeof right === 'string') return false;
    if (typeof other === 'string' || canonical(right.seen) !== canonical(other.seen)) return true;
    const pair = { right: right.world, mutant: other.world, input, parent, step };
    const key = `${ofRight.likeness(pair.right)}\n${ofMutant.likeness(pair.mutant)}`;
    search.reach(key, pair, () => (pair.right.status === 'active' ? 0 : undefined));
    return false;
  };
  const { known } = search;
  for (const input of possibleInputs(subject, payloads))
    if (differs(input)) return { verdict: 'different', run: { input, steps: [] }, pairs: known.size };
  for (const pair of search.nodes()) {
    if (known.size > limit) return { verdict: 'undecided', pairs: known.size };
    const { input } = pair;
    const ofEither = [
      ...possibleStimuli(subject, payloads, pair.right, values),
      ...possibleStimuli(mutant, payloads, pair.mutant, values),
      ...directStimuliOf(subject, payloads, pair.right, values, direct),
    ];
    const last = distinctByValue(ofEither, stimulusKey).find((step) => differs(input, pair, step));
    if (last) return { verdict: 'different', run: { input, steps: [...stepsTo(pair), last] }, pairs: known.size };
  }
  return { verdict: 'equivalent', pairs: known.size };
}
