// Decides properties as CHECK.md defines them. Neither this file nor its imports may use the code of testgen.
import type { Condition, Plan, Rule } from './plan.ts';
import { type Move, type Observation, RealRuns } from './real-run.ts';

/** For a rule that awaits its goal, the steps or milliseconds that it has waited. */
type Progress = number | 'met' | 'violated';

const fits = ({ states, test }: Condition, seen: Observation) =>
  states.includes(seen.value) && (test ?? seen.test) === seen.test;

function advanceLeadsTo(rule: Rule, progress: Progress, after: Observation, move: Move = {}): Progress {
  const cost =
    { withinMs: move.idle ?? move.wait, withinSteps: move.idle || move.isIgnored ? 0 : 1 }[rule.kind as string] ?? 0;
  const age = typeof progress === 'number' ? progress + cost : 0;
  if (rule.kind === 'withinMs' && age > rule.bound) return 'violated';
  if (fits(rule.goal, after) || (progress === 'met' && !fits(rule.when, after))) return 'met';
  return rule.kind === 'withinSteps' && age >= rule.bound ? 'violated' : age;
}

/** Follows a rule over one move, or into the first state. A `sometimes` rule counts as violated once it is seen. */
function advance(rule: Rule, progress: Progress, after: Observation, before?: Observation, move?: Move): Progress {
  if (progress === 'violated' || after.status === 'error') return progress;
  const isGoal = fits(rule.goal, after);
  if (rule.kind === 'always' || rule.kind === 'sometimes') return isGoal ? 'violated' : 'met';
  if (rule.kind === 'step')
    return before && move?.send?.type === rule.event && fits(rule.when, before) && isGoal ? 'violated' : 'met';
  if (rule.kind === 'eventually') return isGoal || (before && progress === 'met') ? 'met' : 0;
  return advanceLeadsTo(rule, progress, after, move);
}

/** Tries every move in every state of a random machine, each on a new actor. */
export class Oracle {
  readonly #real: RealRuns;
  readonly #edges = new Map<string, { readonly from: Observation; readonly move: Move; readonly to: Observation }[]>();

  private constructor(plan: Plan) {
    this.#real = new RealRuns(plan);
  }

  static async of(plan: Plan): Promise<Oracle> {
    const oracle = new Oracle(plan);
    const queue = [{ path: [] as Move[], at: await oracle.#real.after([]) }];
    for (const { path, at } of queue) {
      if (oracle.#edges.has(at.id)) continue;
      const edges = [];
      for (const move of at.moves) edges.push({ from: at, move, to: await oracle.#real.after([...path, move]) });
      oracle.#edges.set(at.id, edges);
      queue.push(...edges.map(({ move, to }) => ({ path: [...path, move], at: to })));
    }
    return oracle;
  }

  get edges() {
    return [...this.#edges.values()].flat();
  }

  /** Returns a shortest run that violates the rule. Without a rule, it returns one that ends in an error. */
  async violation(rule: Rule | undefined, maxEvents = Infinity): Promise<readonly Move[] | undefined> {
    const at = await this.#real.after([]);
    const queue = [{ at, progress: rule ? advance(rule, 'met', at) : 'met', left: maxEvents, path: [] as Move[] }];
    const visited = new Set<string>();
    for (const { at, progress, left, path } of queue) {
      const id = `${at.id} ${progress} ${left}`;
      if (left < 0 || visited.has(id)) continue;
      visited.add(id);
      if (rule ? ['violated', 'stuck'].includes(this.#outcome(rule, progress, at)) : at.status === 'error') return path;
      for (const { move, to } of this.#edges.get(at.id) ?? [])
        queue.push({
          at: to,
          progress: rule ? advance(rule, progress, to, at, move) : 'met',
          left: left - Number(Boolean(move.send ?? move.relay ?? move.wait)),
          path: [...path, move],
        });
    }
    return undefined;
  }

  /** Repeats one run, and returns its last state and a function that judges it. */
  async repeat(moves: readonly Move[]) {
    const states: Observation[] = [];
    for (let length = 0; length <= moves.length; length++) states.push(await this.#real.after(moves.slice(0, length)));
    const last = states.at(-1) as Observation;
    const progressOf = (rule: Rule) =>
      states.reduce<Progress>((progress, at, i) => advance(rule, progress, at, states[i - 1], moves[i - 1]), 'met');
    return { last, judge: (rule: Rule) => this.#outcome(rule, progressOf(rule), last) };
  }

  /** `stuck` and `throws` both mean that the goal is out of reach. With `throws`, a tool may report the error instead. */
  #outcome(rule: Rule, progress: Progress, at: Observation): 'passes' | 'violated' | 'stuck' | 'throws' {
    if (typeof progress !== 'number') return progress === 'met' ? 'passes' : 'violated';
    if (at.status === 'done') return 'violated';
    const reached = new Map([[at.id, at]]);
    for (const id of reached.keys())
      for (const { move, to } of this.#edges.get(id) ?? [])
        if (!move.send || rule.kind === 'eventually') reached.set(to.id, to);
    const running = [...reached.values()].filter(({ status }) => status !== 'error');
    if (running.some((each) => fits(rule.goal, each))) return 'passes';
    return running.length < reached.size ? 'throws' : 'stuck';
  }
}
