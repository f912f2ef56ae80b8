import { type Chart, chartOf } from '@synod/protocol';
import { SecretPolicy } from '@synod/protocol/internal/secrets';
import { type ChartState, isMachine, isXState6, transitionRefs } from '@synod/statechart/internal';
import type { AnyStateMachine, AnyStateNode } from 'xstate';
import { actionLabel } from './action-label.ts';
import { GuardLabels, type LabelOptions } from './guard-labels.ts';

/**
 * Returns the chart of a machine for a reader. Guards show their parameters or their code.
 * Actions get labels beside their names, because the records of a trace refer to the names.
 */
export function labelledChartOf(machine: AnyStateMachine, options: LabelOptions = {}): Chart {
  const chart = chartOf(machine);
  const { policy = SecretPolicy.of() } = options;
  const guards = new GuardLabels(machine, options);
  const refOf = transitionRefs(machine);
  const labelsOf = (actions: unknown, names: readonly string[]) => {
    const labels = [actions ?? []].flat().map((action) => policy.text(actionLabel(action)));
    return labels.some((label, at) => label !== names[at]) && labels;
  };
  const visit = (state: ChartState, node: AnyStateNode): ChartState => {
    const definitions = [...node.transitions.values(), node.always ?? []].flat();
    const byRef = new Map(definitions.map((definition) => [refOf(definition), definition]));
    const transitions = state.transitions.map((transition) => {
      const { guard, actions } = byRef.get(transition.ref) ?? {};
      const actionLabels = labelsOf(actions, transition.actions);
      return {
        ...transition,
        ...(guard !== undefined && { guard: guards.of(guard, transition.event) }),
        ...(actionLabels && { actionLabels }),
      };
    });
    const entryLabels = labelsOf(node.config.entry, state.entry);
    const exitLabels = labelsOf(node.config.exit, state.exit);
    const states = state.states.map((child) => visit(child, node.states[child.key] as AnyStateNode));
    return { ...state, ...(entryLabels && { entryLabels }), ...(exitLabels && { exitLabels }), transitions, states };
  };
  return { ...chart, root: visit(chart.root, machine.root) };
}

/** A chart is drawn as it is. A machine also has the code from which labels are read. */
export const chartToDraw = (source: Chart | AnyStateMachine): Chart =>
  isMachine(source) || isXState6(source) ? labelledChartOf(source as AnyStateMachine) : source;
