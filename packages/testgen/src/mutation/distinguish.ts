import { canonical } from '@synod/protocol/internal';
import { type DirectChildEvents, NO_CHILD_EVENTS } from '../explore/direct.ts';
import { directStimuliOf, possibleInputs, possibleStimuli, stimulusKey } from '../explore/stimuli.ts';
import { RelevantContext } from '../search/deciding/deciding.ts';
import type { ContextFieldSet } from '../search/deciding/reads.ts';
import type { Payloads, SubjectState, TestSubject } from '../steps/subject.ts';
import type { Stimulus } from '../steps/test-case.ts';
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
   * The context fields that the mutation can affect. States are merged if they agree on these and on all fields that affect transitions.
   */
  readonly differing: ContextFieldSet;
  readonly direct?: DirectChildEvents;
}

interface Pair {
  readonly right: SubjectState;
  readonly mutant: SubjectState;
  readonly input: unknown;
  readonly before?: { readonly pair: Pair; readonly stimulus: Stimulus };
}

/** Explores a machine and its mutant in lockstep, breadth-first, until their observations differ. */
export function distinguishMutant(
  subject: TestSubject,
  mutant: TestSubject,
  options: DistinguishOptions,
): MutantComparison {
  const queue: Pair[] = [];
  const visited = new Set<string>();
  const [rightKey, mutantKey] = [subject, mutant].map((side) => {
    const deciding = new RelevantContext(side, { also: options.differing });
    return (world: SubjectState) => deciding.likeness(world);
  }) as [(world: SubjectState) => string, (world: SubjectState) => string];
  /** Whether both machines behave the same in a step. Steps in which the original throws are ignored, because no test contains them. */
  const same = (
    take: (side: TestSubject, world: SubjectState | undefined) => Parameters<typeof stepOrErrorCode>[0],
    from?: Pair['before'],
    input?: unknown,
  ): boolean => {
    const right = stepOrErrorCode(take(subject, from?.pair.right));
    const other = stepOrErrorCode(take(mutant, from?.pair.mutant));
    if (typeof right === 'string') return true;
    if (typeof other === 'string') return false;
    if (canonical(right.seen) !== canonical(other.seen)) return false;
    const key = `${rightKey(right.world)}\n${mutantKey(other.world)}`;
    if (visited.has(key)) return true;
    visited.add(key);
    if (right.world.status === 'active')
      queue.push({ right: right.world, mutant: other.world, input, ...(from && { before: from }) });
    return true;
  };
  for (const input of possibleInputs(subject, options.payloads))
    if (!same((side) => () => side.start(input), undefined, input))
      return { verdict: 'different', run: { input, steps: [] }, pairs: visited.size };
  for (let at = 0; at < queue.length; at++) {
    const pair = queue[at] as Pair;
    if (visited.size > options.limit) return { verdict: 'undecided', pairs: visited.size };
    for (const stimulus of union(pair, subject, mutant, options))
      if (!same((side, world) => () => side.step(world as SubjectState, stimulus), { pair, stimulus }, pair.input))
        return {
          verdict: 'different',
          run: { input: pair.input, steps: [...stepsTo(pair), stimulus] },
          pairs: visited.size,
        };
  }
  return { verdict: 'equivalent', pairs: visited.size };
}

/** Returns the stimuli that either machine can receive next. */
function union(
  pair: Pair,
  subject: TestSubject,
  mutant: TestSubject,
  { payloads, values, direct = NO_CHILD_EVENTS }: DistinguishOptions,
): Iterable<Stimulus> {
  const all = [
    ...possibleStimuli(subject, payloads, pair.right, values),
    ...possibleStimuli(mutant, payloads, pair.mutant, values),
    ...directStimuliOf(subject, payloads, pair.right, values, direct),
  ];
  return new Map(all.map((each) => [stimulusKey(each), each])).values();
}

function stepsTo(pair: Pair): readonly Stimulus[] {
  const steps: Stimulus[] = [];
  for (let at = pair.before; at; at = at.pair.before) steps.push(at.stimulus);
  return steps.reverse();
}
