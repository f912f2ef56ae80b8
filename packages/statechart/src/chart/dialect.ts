import type { AnyMachineSnapshot, AnyStateMachine } from 'xstate';

/** The rules that differ among XState 5 versions and that Synod implements itself. Each holds in the newest version. */
export interface Dialect {
  /** A state tries its wildcards after guards have refused all its transitions that name the event. */
  readonly triesWildcardsAfterRefusal: boolean;
  /**
   * An error at the start gives a snapshot with the state and context so far. Otherwise `getInitialSnapshot` throws it.
   */
  readonly catchesStartErrors: boolean;
  /** A child's error that no transition handles stops the other children. */
  readonly stopsChildrenOnError: boolean;
  /** The history state of a parallel state enters all regions if it remembers nothing and has no default target. */
  readonly entersRegionsWithoutHistory: boolean;
}

export type MachineClass = new (config: object, implementations?: object) => AnyStateMachine;

/** XState's class of a machine. Its machines follow the same rules, even if the app has several copies of XState. */
export function machineClassOf(machine: AnyStateMachine): MachineClass {
  let Machine = machine.root.machine.constructor;
  // The probes must not reach a subclass of the app.
  while (Object.getPrototypeOf(Machine).prototype?.transition) Machine = Object.getPrototypeOf(Machine);
  return Machine as MachineClass;
}

const dialects = new WeakMap<MachineClass, Dialect>();

/** Finds the rules of the XState that made `machine`. XState exports no version, so this steps small machines. */
export function dialectOf(machine: AnyStateMachine): Dialect {
  const Machine = machineClassOf(machine);
  const dialect = dialects.get(Machine) ?? probe(Machine);
  dialects.set(Machine, dialect);
  return dialect;
}

const ignore = () => {};

function probe(Machine: MachineClass): Dialect {
  const freed: unknown[] = [];
  const scope = {
    self: {},
    system: { _sendInspectionEvent: ignore, _unregister: (actor: unknown) => freed.push(actor) },
    stopChild: ignore,
    actionExecutor: ({ exec }: { readonly exec: () => void }) => exec(),
  } as never;
  const actor = (children: object) => ({ id: 'child', getSnapshot: () => ({ children }) });
  const freedBy = (type: string): number => {
    const machine = new Machine({});
    const snapshot = {
      ...machine.resolveState({ value: {}, context: {} }),
      children: { child: actor({ child: actor({}) }) },
    };
    machine.transition(snapshot as AnyMachineSnapshot, { type }, scope);
    return freed.splice(0).length;
  };
  const refusing = new Machine({ on: { GO: { guard: () => false }, '*': { actions: ignore } } });
  const returning = new Machine({
    initial: 'a',
    states: { a: { on: { GO: 'b.last' } }, b: { type: 'parallel', states: { last: { type: 'history' } } } },
  });
  const returned = returning.transition(returning.resolveState({ value: {}, context: {} }), { type: 'GO' }, scope);
  let catchesStartErrors = true;
  try {
    new Machine({ context: () => JSON.parse('') }).getInitialSnapshot(scope);
  } catch {
    catchesStartErrors = false;
  }
  return {
    triesWildcardsAfterRefusal: refusing.resolveState({ value: {}, context: {} }).can({ type: 'GO' }),
    catchesStartErrors,
    stopsChildrenOnError: freedBy('xstate.error.actor.other') > 0,
    entersRegionsWithoutHistory: returned.value !== 'a',
  };
}
