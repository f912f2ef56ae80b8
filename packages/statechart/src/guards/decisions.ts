import type { AnyMachineSnapshot, AnyStateMachine, AnyStateNode, EventObject } from 'xstate';
import { transitionRefs } from '../chart/chart.ts';
import { enqueueCallbackOf } from '../chart/functions.ts';

/** A place where a machine's code decides what happens: a transition's guard, or an `enqueueActions()` callback. */
export interface Decision {
  readonly machine: AnyStateMachine;
  /** The transition or state, or the name of the action. */
  readonly place: string;
  readonly guard?: unknown;
  readonly collect?: Collect;
}

/** One evaluation of a decision. Only a guard has `snapshot` and `outcome`. */
export interface DecisionCall {
  readonly decision: Decision;
  readonly args: { readonly context: unknown; readonly event: EventObject };
  readonly params?: unknown;
  readonly snapshot?: AnyMachineSnapshot;
  readonly outcome?: boolean;
}

type Collect = (args: DecisionCall['args'], params: unknown) => void;

/** Makes a machine report each `enqueueActions()` before it runs. It modifies the machine, so pass a copy. */
export function reportEnqueueCalls(copy: AnyStateMachine, report: (call: DecisionCall) => void): void {
  const refOf = transitionRefs(copy);
  const wrap = <T>(action: T, place: string): T => {
    const collect = typeof action === 'function' && (enqueueCallbackOf(action) as Collect | undefined);
    if (!collect) return action;
    const decision = { machine: copy, place, collect };
    const reporting: Collect = (args, params) => {
      report({ decision, args, params });
      collect(args, params);
    };
    return Object.assign(function enqueueActions() {}, action, { collect: reporting });
  };
  const visit = (node: AnyStateNode): void => {
    node.entry = node.entry.map((action) => wrap(action, `the entry of ${node.id}`));
    node.exit = node.exit.map((action) => wrap(action, `the exit of ${node.id}`));
    for (const each of [...[...node.transitions.values()].flat(), ...(node.always ?? [])])
      each.actions = each.actions.map((action) => wrap(action, refOf(each)));
    for (const child of Object.values(node.states)) visit(child);
  };
  visit(copy.root);
  const { actions } = copy.implementations;
  for (const [name, action] of Object.entries(actions)) actions[name] = wrap(action, `the action "${name}"`);
}
