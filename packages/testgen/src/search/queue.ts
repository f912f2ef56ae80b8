import type { SubjectState, TestSubject } from '../steps/subject.ts';
import { RelevantContext } from './deciding/deciding.ts';
import { BucketQueue } from './frontier.ts';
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

/** The states to explore. The order is breadth-first, but each repeat of a state value gets a lower priority. */
export class SearchQueue {
  readonly #frontier = new BucketQueue<SearchNode>();
  /**
   * Near-duplicates: states that differ from an earlier one only in context that does not affect transitions. They
   * are still explored last, in case the analysis is wrong.
   */
  readonly #alike = new BucketQueue<SearchNode>();
  readonly #deciding: RelevantContext;
  readonly #records = new ContextExtremes();
  readonly #likenesses = new Set<string>();
  readonly #crowds = new Map<string, number>();
  /** The costs of states with running child machines, kept for `revisit`. */
  readonly #costs = new WeakMap<SearchNode, number>();
  readonly #explored: SearchNode[] = [];
  readonly #large = new WeakSet<SearchNode>();
  #turns = 0;
  #worlds = 0;

  constructor(subject: TestSubject) {
    this.#deciding = new RelevantContext(subject, { isGuess: true });
  }

  /** The number of distinct states added, excluding near-duplicates that are still queued. */
  get worlds(): number {
    return this.#worlds;
  }

  get isEmpty(): boolean {
    return this.#frontier.size + this.#alike.size === 0;
  }

  /** Whether any queued state is not a near-duplicate. */
  get hasUnlike(): boolean {
    return this.#frontier.size > 0;
  }

  add(node: SearchNode, distinction: string, news: CoverageNovelty): void {
    const isAlike = this.#isAlike(node.world, distinction) && news === 'none';
    if (!isAlike) this.#worlds++;
    if (node.world.status !== 'active') return;
    const before = node.before?.node;
    if ((before && this.#large.has(before)) || classifyStateGrowth(before?.world, node.world) !== 'little')
      this.#large.add(node);
    const cost = this.#cost(node, distinction, news) + (this.#large.has(node) && news === 'none' ? LARGE : 0);
    if (node.world.actors.some(({ path, kind }) => path !== '' && kind === 'machine')) this.#costs.set(node, cost);
    (isAlike ? this.#alike : this.#frontier).push(cost, node);
  }

  /** Dequeues the next state. With `inTurns`, every second call takes from the queue of near-duplicates. */
  next(inTurns: boolean): SearchNode | undefined {
    const alike = !this.hasUnlike || (inTurns && ++this.#turns % 2 === 0) ? this.#alike.pop() : undefined;
    if (alike) this.#worlds++;
    const node = alike ?? this.#frontier.pop();
    if (node && this.#costs.has(node)) this.#explored.push(node);
    return node;
  }

  /** Requeues the explored states that have child machines. */
  revisit(): void {
    for (const node of this.#explored.splice(0)) this.#frontier.push(this.#costs.get(node) ?? 0, node);
  }

  /** Whether an earlier state differs from this one only in context that does not affect transitions. */
  #isAlike(world: SubjectState, distinction: string): boolean {
    if (!this.#deciding.isPart) return false;
    const likeness = `${this.#deciding.likeness(world)}\n${distinction}`;
    if (this.#likenesses.has(likeness)) return true;
    this.#likenesses.add(likeness);
    return false;
  }

  #cost(node: SearchNode, distinction: string, news: CoverageNovelty): number {
    const { world, before } = node;
    // Count states reached by a wait separately. Otherwise a run that only waits would queue behind every run that
    // sends events meanwhile.
    const waited = before !== undefined && 'wait' in before.step.stimulus;
    let signature = `${waited}\n${distinction}`;
    for (const { path, value } of world.actors) signature += `\n${path}=${JSON.stringify(value)}`;
    const crowd = this.#crowds.get(signature) ?? 0;
    this.#crowds.set(signature, crowd + 1);
    const record = this.#records.set(node, before?.node, signature, this.#deciding.of(world));
    if (news === 'late') return 0;
    // Initial states get no penalty, so that every input is explored.
    if (news === 'new' || !before || record === 'ever') return node.depth;
    return node.depth + (record === 'since' ? Math.ceil(Math.sqrt(crowd)) : crowd);
  }
}
