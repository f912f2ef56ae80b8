import { BucketQueue } from '../explore/frontier.ts';
import { StateSearch } from '../explore/search.ts';
import type { SubjectState, TestSubject } from '../steps/subject.ts';
import { memoizeWeak } from '../values/memoize.ts';
import { RelevantContext } from './deciding.ts';
import { classifyStateGrowth } from './growth.ts';
import { ContextExtremes } from './records.ts';
import type { SearchNode } from './run.ts';

/** The priority penalty for a state if a step on its path added many context values or actors. */
const LARGE = 2_000;

/**
 * Whether a state added coverage. `late` is like `new`, but moves the state ahead of the many shorter runs already
 * queued.
 */
export type CoverageNovelty = 'none' | 'new' | 'late';

/**
 * The states to explore. The order is breadth-first, but each repeat of a state value gets a lower priority.
 * A growing context therefore cannot block the search.
 */
export class SearchQueue {
  readonly #search = new StateSearch<SearchNode>();
  /**
   * Near-duplicates: states that differ from an earlier one only in context that does not affect transitions. They
   * are still explored last, in case the analysis is wrong.
   */
  readonly #alike = new BucketQueue<SearchNode>();
  readonly #subject: TestSubject;
  readonly #deciding: RelevantContext;
  readonly #records = new ContextExtremes();
  readonly #likenesses = new Set<string>();
  readonly #crowds = new Map<string, number>();
  /** The costs of states with running child machines, kept for `revisit`. */
  readonly #costs = new WeakMap<SearchNode, number>();
  readonly #explored: SearchNode[] = [];
  readonly #large = new WeakSet<SearchNode>();
  /**
   * The unexplored states that were the first with their state values, or the first of their input that a wait led to.
   */
  readonly #firsts = new Set<SearchNode>();
  readonly #valuesOf = memoizeWeak((_origin: object) => new Set<string>());
  /** The number of distinct states added, excluding near-duplicates that are still queued. */
  worlds = 0;

  constructor(subject: TestSubject) {
    this.#subject = subject;
    this.#deciding = new RelevantContext(subject, { isGuess: true });
  }

  get isEmpty(): boolean {
    return !this.hasUnlike && !this.#alike.first;
  }

  /** Whether any queued state is not a near-duplicate. */
  get hasUnlike(): boolean {
    return this.#search.queue.first !== undefined;
  }

  /** Returns whether the state is new. */
  add(node: SearchNode, distinction: string, news: CoverageNovelty): boolean {
    const key = distinction === '' ? node.world.key : `${node.world.key}\n${distinction}`;
    return this.#search.reach(key, node, () => this.#admit(node, distinction, news)) === node;
  }

  #admit(node: SearchNode, distinction: string, news: CoverageNovelty): number | undefined {
    const isAlike = this.#isAlike(node.world, distinction) && news === 'none';
    if (!isAlike) this.worlds++;
    if (node.world.status !== 'active') return undefined;
    const before = node.parent;
    if ((before && this.#large.has(before)) || classifyStateGrowth(before?.world, node.world) !== 'little')
      this.#large.add(node);
    const cost = this.#cost(node, distinction, news) + (this.#large.has(node) && news === 'none' ? LARGE : 0);
    if (node.world.actors.some(({ path, kind }) => path !== '' && kind === 'machine')) this.#costs.set(node, cost);
    if (isAlike) this.#alike.push(cost, node);
    return isAlike ? undefined : cost;
  }

  /**
   * Dequeues the next state. A stalled search first takes the states with new state values, which may wait behind many
   * shorter runs.
   */
  next(isStalled: boolean): SearchNode | undefined {
    const [first] = isStalled ? this.#firsts : [];
    const node = first ?? this.#pop();
    if (node) this.#firsts.delete(node);
    return node;
  }

  #pop(): SearchNode | undefined {
    const alike = this.hasUnlike ? undefined : this.#alike.pop();
    if (alike) this.worlds++;
    const node = alike ?? this.#search.queue.pop();
    if (node && this.#costs.has(node)) this.#explored.push(node);
    return node;
  }

  /** Requeues the explored states that have child machines. */
  revisit(): void {
    for (const node of this.#explored.splice(0)) this.#search.queue.push(this.#costs.get(node) ?? 0, node);
  }

  /** Whether an earlier state differs from this one only in context that does not affect transitions. */
  #isAlike(world: SubjectState, distinction: string): boolean {
    if (!this.#deciding.isPart) return false;
    const likeness = `${this.#deciding.likeness(world)}\n${distinction}`;
    return this.#likenesses.size === this.#likenesses.add(likeness).size;
  }

  #cost(node: SearchNode, distinction: string, news: CoverageNovelty): number {
    const { world, parent, step } = node;
    // Count states reached by a wait separately. Otherwise a run that only waits would queue behind every run that
    // sends events meanwhile.
    const waited = step !== undefined && 'wait' in step.stimulus;
    let values = '';
    for (const { path, value } of world.actors) values += `\n${path}=${JSON.stringify(value)}`;
    const known = this.#valuesOf(waited ? node.origin : this);
    if (!known.has(values) && !this.#large.has(node)) this.#firsts.add(node);
    known.add(values);
    const signature = `${waited}\n${distinction}${values}`;
    const crowd = this.#crowds.get(signature) ?? 0;
    this.#crowds.set(signature, crowd + 1);
    const record = this.#records.set(node, parent, signature, this.#deciding.of(this.#subject.machine, world.context));
    if (news === 'late') return 0;
    // Initial states get no penalty, so that every input is explored.
    if (news === 'new' || !parent || record === 'ever') return node.depth;
    return node.depth + (record === 'since' ? Math.ceil(Math.sqrt(crowd)) : crowd);
  }
}
