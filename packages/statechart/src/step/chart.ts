import type { AnyMachineSnapshot, AnyStateMachine } from 'xstate';
import { type TransitionRef, transitionRefs } from '../chart/chart.ts';
import { type Dialect, dialectOf, type MachineClass, machineClassOf } from '../chart/dialect.ts';
import {
  type ActionSource,
  type GuardSource,
  rootStateOf,
  type StateNode,
  type TransitionNode,
  walkStates,
} from '../chart/nodes.ts';
import { ActionCompiler } from './actions.ts';
import type { LiveActors } from './actors.ts';
import type { ActionInstruction } from './frame.ts';
import { type CompiledGuard, compileGuard } from './guards.ts';
import { compileUnsupportedError } from './unsupported.ts';

/** A transition with its guard and actions compiled. */
export interface CompiledTransition {
  readonly transition: TransitionNode;
  readonly guard: CompiledGuard | undefined;
  readonly actions: readonly ActionInstruction[];
  readonly ref: TransitionRef;
  readonly number: number;
}

/** The compiled entry and exit behaviour of a state. */
export interface CompiledState {
  /** Unlike XState's `order`, it is unique also if states share an id. */
  readonly number: number;
  readonly entry: readonly ActionInstruction[];
  readonly exit: readonly ActionInstruction[];
  /** Runs after entry, to resolve events sent to actors that the state has just invoked. */
  readonly entered: readonly ActionInstruction[];
  /** Stops the invoked actors. */
  readonly stops: readonly ActionInstruction[];
}

/** The compiled states and transitions of a machine, independent of which states are active. */
export class CompiledChart {
  readonly machine: AnyStateMachine;
  readonly root: StateNode;
  readonly dialect: Dialect;
  /** A template snapshot that supplies the methods shared by all snapshots of the machine. */
  readonly methods: AnyMachineSnapshot;
  readonly #states = new Map<StateNode, CompiledState>();
  readonly #transitions = new Map<TransitionNode, CompiledTransition>();
  readonly #refOf: (transition: TransitionNode) => TransitionRef;
  readonly actions: ActionCompiler;
  /** Undefined if the machine may not use other actors. */
  readonly actors: LiveActors | undefined;

  /** @throws SynodError `COMPILE_UNSUPPORTED` */
  constructor(machine: AnyStateMachine, actors: LiveActors | undefined) {
    this.machine = machine;
    this.actors = actors;
    this.root = rootStateOf(machine);
    this.dialect = dialectOf(machine);
    this.actions = new ActionCompiler(machine, actors);
    this.#refOf = transitionRefs(machine);
    this.methods = snapshotMethodsOf(machineClassOf(machine));
    // A live actor compiles each part when it first needs it. As under XState, a mistake in another part does no harm.
    if (actors) return;
    for (const node of walkStates(this.root)) {
      this.state(node);
      this.initialActions(node);
      for (const transition of [...node.transitions.values(), node.always ?? []].flat()) this.transition(transition);
    }
  }

  /** XState's own function. The machine may have the app's in its place. */
  get restoreSnapshot(): AnyStateMachine['restoreSnapshot'] {
    return machineClassOf(this.machine).prototype.restoreSnapshot.bind(this.machine);
  }

  state(node: StateNode): CompiledState {
    let state = this.#states.get(node);
    if (!state) {
      state = this.#compileState(node);
      this.#states.set(node, state);
    }
    return state;
  }

  /** The actions of a state's initial transition. */
  initialActions(node: StateNode): readonly ActionInstruction[] {
    return this.#compileActions(node.initial.actions, `the initial transition of state "${node.id}"`);
  }

  transition(transition: TransitionNode): CompiledTransition {
    let compiled = this.#transitions.get(transition);
    if (!compiled) {
      const ref = this.#refOf(transition);
      const actions = this.#compileActions(transition.actions, `transition "${ref}"`);
      compiled = { transition, guard: this.#guard(transition.guard), actions, ref, number: this.#transitions.size };
      this.#transitions.set(transition, compiled);
    }
    return compiled;
  }

  #compileState(node: StateNode): CompiledState {
    const { invoke } = node;
    const actors = invoke.length > 0 ? this.actors : undefined;
    if (invoke.length > 0 && !actors) throw compileUnsupportedError(this.machine.id, 'invoke', `state "${node.id}"`);
    const ids = invoke.map(({ id }) => id);
    return {
      number: this.#states.size,
      entry: [
        ...(actors ? [instruction((frame) => actors.beginStateEntry(frame, ids))] : []),
        ...this.#compileActions(
          [...node.entry, ...(actors ? invoke.map(actors.startInvokeAction) : [])],
          `the entry of state "${node.id}"`,
        ),
      ],
      exit: this.#compileActions(node.exit, `the exit of state "${node.id}"`),
      entered: actors ? [instruction(actors.finishStateEntry)] : [],
      stops: actors ? invoke.map(actors.stopInvokeInstruction) : [],
    };
  }

  #compileActions(sources: readonly ActionSource[], place: string): ActionInstruction[] {
    return sources.map((source) => this.actions.compile(source, place));
  }

  #guard(source: GuardSource): CompiledGuard | undefined {
    return source ? compileGuard(source, this.machine) : undefined;
  }
}

const methodsByClass = new WeakMap<MachineClass, AnyMachineSnapshot>();

const snapshotMethodsOf = (Machine: MachineClass): AnyMachineSnapshot => {
  const snapshot = methodsByClass.get(Machine) ?? new Machine({}).resolveState({ value: {} } as never);
  methodsByClass.set(Machine, snapshot);
  return snapshot;
};

const instruction = (action: ActionInstruction['action']): ActionInstruction => ({ action, params: undefined });
