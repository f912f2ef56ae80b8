import type { AnyStateMachine } from 'xstate';
import { evaluateProperty, validateProperties } from '../properties/monitor.ts';
import { MachineView } from '../properties/view.ts';
import type { ReachabilityGoal } from '../targets/tracker.ts';
import type { LazySubjectState } from '../world/world.ts';

/**
 * Returns the `sometimes` properties of a machine as goals for its tests.
 * @throws SynodError `PROPERTY_INVALID`. A goal throws as `evaluateProperty` does.
 */
export const goalsOfProperties = (machine: AnyStateMachine, properties: unknown): readonly ReachabilityGoal[] =>
  validateProperties(properties)
    .filter((property) => property.kind === 'sometimes')
    .map((property) => ({
      name: property.name,
      holds(world) {
        const state = world as LazySubjectState;
        return evaluateProperty(property.name, () => property.holds(new MachineView(state, state.open.now, [machine])));
      },
    }));
