import { BucketQueue } from './frontier.ts';

/** The end of a run in a search. An initial state has neither field. */
export interface RunNode<TStep> {
  readonly parent?: this | undefined;
  readonly step?: TStep | undefined;
}

export function stepsTo<TStep>(last: RunNode<TStep>): TStep[] {
  const steps: TStep[] = [];
  for (let node: RunNode<TStep> | undefined = last; node?.step; node = node.parent) steps.push(node.step);
  return steps.reverse();
}

/** Visits each state once, in the order of the costs that a strategy gives. Equal costs make it breadth-first. */
export class StateSearch<TNode> {
  readonly known = new Map<string, TNode>();
  readonly queue = new BucketQueue<TNode>();

  /** Gets the first node with this key. Only a new node is passed to `costOf`; without a cost, it is not expanded. */
  reach(key: string, node: TNode, costOf: (node: TNode) => number | undefined = () => 0): TNode {
    const known = this.known.get(key);
    if (known) return known;
    this.known.set(key, node);
    const cost = costOf(node);
    if (cost !== undefined) this.queue.push(cost, node);
    return node;
  }

  /** Yields the nodes to expand, including those that are reached meanwhile. */
  *nodes(most = Infinity): Generator<TNode> {
    for (let count = 0; count < most && this.queue.first; count++) yield this.queue.pop() as TNode;
  }
}
