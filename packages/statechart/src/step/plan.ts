import type { AnyMachineSnapshot } from 'xstate';
import type { TransitionRef } from '../chart/chart.ts';
import { type HistoryRead, type HistoryValue, PlannedHistory } from '../chart/history.ts';
import { isInFinalState, type StateNode, type TransitionNode } from '../chart/nodes.ts';
import { EntrySet, exitSet, removeConflictingTransitions } from '../chart/sets.ts';
import type { CompiledChart } from './chart.ts';
import type { ActionInstruction, MacrostepFrame } from './frame.ts';

export interface HasActiveStates {
  readonly nodes: readonly StateNode[];
}

/** A precomputed microstep. It depends only on the configuration, the transitions and `reads`. */
export interface MicrostepPlan<TConfiguration> {
  /** The exit actions, transition actions and entry actions, in this order. */
  readonly instructions: readonly ActionInstruction[];
  /** The resulting configuration. */
  readonly next: TConfiguration;
  /** The additional exit actions and the resulting configuration if the microstep ends the machine. */
  readonly whenDone: { readonly exits: readonly ActionInstruction[]; readonly next: TConfiguration };
  /** The part of the history for which the plan is valid. Empty unless it enters a history state. */
  readonly reads: readonly HistoryRead[];
  /** The entries that the microstep sets in the history, if any. */
  readonly recorded: HistoryValue | undefined;
  readonly transitions: readonly TransitionNode[];
  readonly refs: readonly TransitionRef[];
}

/** Precomputes the microstep that takes `transitions` from a configuration. */
export function planMicrostep<TConfiguration extends HasActiveStates>(
  registry: { readonly chart: CompiledChart; of(nodes: readonly StateNode[]): TConfiguration },
  from: TConfiguration,
  transitions: readonly TransitionNode[],
  refs: readonly TransitionRef[],
  historyValue: HistoryValue,
  isInitial = false,
): MicrostepPlan<TConfiguration> {
  const { chart } = registry;
  const active = new Set(from.nodes);
  const history = new PlannedHistory(historyValue);
  const taken = removeConflictingTransitions(transitions, from.nodes, history);
  const instructions: ActionInstruction[] = [];
  if (!isInitial) {
    for (const node of [...exitSet(taken, active, history)].sort((a, b) => b.order - a.order)) {
      const { exit, stops } = chart.state(node);
      instructions.push(...exit, ...stops);
      history.record(node, from.nodes);
      active.delete(node);
    }
    for (const transition of taken) instructions.push(...chart.transition(transition).actions);
  }
  // As in XState, the entry set follows the new history, so its domain can differ from that of the exit set.
  const { states, byDefault } = new EntrySet(taken, history);
  if (isInitial) byDefault.add(chart.root);
  const completed = new Set<StateNode>();
  for (const node of [...states].sort((a, b) => a.order - b.order)) {
    active.add(node);
    const { entry, entered } = chart.state(node);
    instructions.push(...entry);
    if (byDefault.has(node)) instructions.push(...chart.initialActions(node));
    instructions.push(...entered);
    if (node.type === 'final') instructions.push(...completion(chart.root, node, active, completed));
  }
  const nodes = [...active];
  const { reads, recorded } = history;
  const isSame = !recorded && nodes.length === from.nodes.length && from.nodes.every((node) => active.has(node));
  const backwards = [...nodes].sort((a, b) => b.order - a.order);
  return {
    instructions,
    next: isSame ? from : registry.of(nodes),
    whenDone: {
      exits: backwards.flatMap((node) => chart.state(node).exit),
      next: isSame ? from : registry.of(backwards),
    },
    reads: [...reads],
    recorded,
    transitions,
    refs,
  };
}

/**
 * Returns the actions for entering a final state: they complete its parent, any enclosing parallel states,
 * and possibly the machine.
 */
function completion(
  root: StateNode,
  final: StateNode,
  active: ReadonlySet<StateNode>,
  completed: Set<StateNode>,
): ActionInstruction[] {
  const instructions: ActionInstruction[] = [];
  const { parent } = final;
  let around = parent?.type === 'parallel' ? parent : parent?.parent;
  let last = around ?? final;
  if (parent?.type === 'compound') instructions.push(raiseDone(parent, final.output));
  while (around?.type === 'parallel' && !completed.has(around) && isInFinalState(active, around)) {
    completed.add(around);
    instructions.push(raiseDone(around, undefined));
    last = around;
    around = around.parent;
  }
  if (!around) instructions.push(finish(root, last));
  return instructions;
}

const doneEvent = (node: StateNode, output: unknown) => ({ type: `xstate.done.state.${node.id}`, output });

/** Evaluates a state's `output`, which is a function or a plain value. */
const resolve = (output: unknown, { context, self }: MacrostepFrame, event: object): unknown =>
  typeof output === 'function' ? output({ context, event, self }) : output;

const raiseDone = (node: StateNode, output: unknown): ActionInstruction => ({
  params: undefined,
  action: (frame) => void frame.queue.push(doneEvent(node, resolve(output, frame, frame.event))),
});

const finish = (root: StateNode, last: StateNode): ActionInstruction => ({
  params: undefined,
  action: (frame) => {
    frame.changes++;
    frame.output = undefined;
    if (root.output !== undefined) {
      const output = last.parent ? resolve(last.output, frame, frame.event) : undefined;
      frame.output = resolve(root.output, frame, doneEvent(last, output));
    }
    frame.status = 'done' satisfies AnyMachineSnapshot['status'];
  },
});
