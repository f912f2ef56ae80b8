import type { AnyStateMachine, EventObject } from 'xstate';
import { candidateTransitions } from './candidates.ts';
import { dialectOf, type MachineClass, machineClassOf } from './dialect.ts';
import { rootStateOf, type StateNode, walkStates } from './nodes.ts';

/** XState's method that selects a state's own transition for an event. */
type Next = (this: Pick<StateNode, 'id' | 'transitions'>, snapshot: unknown, event: EventObject) => unknown;

const subclasses = new WeakMap<MachineClass, MachineClass>();

/**
 * Returns a machine whose states try their wildcards after guards have refused an event, also before XState 5.32.2.
 * Its chart is the same, and copies from `provide` and `rebuildMachine` keep the rule.
 */
export function withWildcardFallback<TMachine extends AnyStateMachine>(machine: TMachine): TMachine {
  if (dialectOf(machine).triesWildcardsAfterRefusal) return machine;
  const Base = machineClassOf(machine);
  const Machine = subclasses.get(Base) ?? subclassOf(Base);
  subclasses.set(Base, Machine);
  return new Machine(machine.config, machine.implementations) as TMachine;
}

const subclassOf = (Base: MachineClass): MachineClass =>
  class FallbackMachine extends Base {
    constructor(config: object, implementations?: object) {
      super(config, implementations);
      for (const node of walkStates(rootStateOf(this))) {
        const { next } = node as unknown as { next: Next };
        const withFallback: Next = function (snapshot, event) {
          const transitions = new Map([[event.type, candidateTransitions(this, event.type, true)]]);
          return next.call({ id: this.id, transitions }, snapshot, event);
        };
        Object.assign(node, { next: withFallback });
      }
    }

    override provide(given: never): AnyStateMachine {
      return new FallbackMachine(this.config, super.provide(given).implementations);
    }
  };
