// Defines properties as packages/docs/book/find-a-race.md and reference/check.md do.
// The oracles and their imports may not use the code of testgen.
import type { streamOf } from '@synod/protocol';
import type { AnyEventObject } from 'xstate';

export type Random = ReturnType<typeof streamOf>;

export const RULES = ['always', 'step', 'sometimes', 'eventually', 'leadsTo', 'withinSteps', 'withinMs'] as const;

/** One of the states is active, and the other fields are as observed. */
export interface Condition {
  readonly states: readonly string[];
  readonly test?: boolean;
  readonly isCharged?: boolean;
}

/** A property. `always` forbids `goal`, and `step` forbids that `event` leads from `when` to `goal`. */
export interface Rule {
  readonly name: string;
  readonly kind: (typeof RULES)[number];
  readonly when: Condition;
  readonly goal: Condition;
  readonly event: string;
  readonly bound: number;
}

/** A step as the tools report it, or `idle`: milliseconds that pass between steps. */
export type Move = Partial<
  Record<'relay' | 'done' | 'fail' | 'fire' | 'effect' | 'on' | 'from' | 'crash' | 'restart' | 'overdue', string> &
    Record<'wait' | 'idle' | 'draw' | 'nth' | 'atMs', number> &
    Record<'send' | 'deliver' | 'lose', AnyEventObject> &
    Record<'isIgnored' | 'abandoned', boolean>
>;

/** What a rule can see of a real run. */
export interface Facts {
  /** The innermost active states. */
  readonly states: readonly string[];
  readonly status: string;
  readonly test: boolean;
  /** The shared state, which each call of the fake inverts. */
  readonly isCharged?: boolean;
}

/** For a rule that awaits its goal, the steps or milliseconds that it has waited. */
export type Progress = number | 'met' | 'violated';

export const fits = ({ states, test, isCharged }: Condition, seen: Facts): boolean =>
  states.some((each) => seen.states.includes(each)) &&
  (test ?? seen.test) === seen.test &&
  (isCharged ?? seen.isCharged) === seen.isCharged;

function advanceLeadsTo(rule: Rule, progress: Progress, after: Facts, move: Move = {}): Progress {
  const cost =
    { withinMs: move.idle ?? move.wait, withinSteps: move.idle || move.isIgnored ? 0 : 1 }[rule.kind as string] ?? 0;
  const age = typeof progress === 'number' ? progress + cost : 0;
  if (rule.kind === 'withinMs' && age > rule.bound) return 'violated';
  if (fits(rule.goal, after) || (progress === 'met' && !fits(rule.when, after))) return 'met';
  return rule.kind === 'withinSteps' && age >= rule.bound ? 'violated' : age;
}

/** Follows a rule over one move, or into the first state. A `sometimes` rule counts as violated once it is seen. */
export function advance(rule: Rule, progress: Progress, after: Facts, before?: Facts, move?: Move): Progress {
  if (progress === 'violated' || after.status === 'error') return progress;
  const isGoal = fits(rule.goal, after);
  if (rule.kind === 'always' || rule.kind === 'sometimes') return isGoal ? 'violated' : 'met';
  if (rule.kind === 'step')
    return before && move?.send?.type === rule.event && fits(rule.when, before) && isGoal ? 'violated' : 'met';
  if (rule.kind === 'eventually') return isGoal || (before && progress === 'met') ? 'met' : 0;
  return advanceLeadsTo(rule, progress, after, move);
}

/** Returns a rule of each kind. `condition` draws a condition with at most so many states. */
export const randomRules = (
  random: Random,
  events: readonly string[],
  condition: (most: number) => Condition,
): Rule[] =>
  (['always', 'always', ...RULES] as const).map((kind, index) => ({
    name: `${kind} ${index}`,
    kind,
    when: condition(3),
    goal: condition(kind === 'always' ? 1 : 3),
    event: random.pick(events),
    bound: random.integer(0, 4),
  }));

/** Turns the steps of a reported run into moves, with the time between them. */
export function movesOf(steps: readonly object[]): Move[] {
  let now = 0;
  return steps.flatMap((step: Move) => {
    const end = now + (step.wait ?? 0);
    now = step.atMs ?? end;
    return [...(now > end ? [{ idle: now - end }] : []), ...(step.overdue ? [] : [step])];
  });
}
