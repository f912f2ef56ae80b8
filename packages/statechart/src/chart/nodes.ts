import type { AnyStateMachine } from 'xstate';
import type { ActionRule } from '../authoring/rules.ts';

// The parts of XState's state nodes and built-in actions that the compiler reads (5.33; checked by
// test/compile/equivalence.test.ts).

export interface StateNode {
  readonly id: string;
  readonly key: string;
  readonly type: 'atomic' | 'compound' | 'parallel' | 'final' | 'history';
  /** The position in document order. */
  readonly order: number;
  readonly parent?: StateNode;
  readonly machine: AnyStateMachine;
  readonly history: 'shallow' | 'deep' | false;
  /** `target` is the default of a history state. */
  readonly config: { readonly target?: string | StateNode | readonly (string | StateNode)[] };
  readonly states: Readonly<Record<string, StateNode>>;
  readonly initial: TransitionNode;
  /** XState appends the actions that set `after` timers to `entry`, and those that cancel them to `exit`. */
  readonly entry: readonly ActionSource[];
  readonly exit: readonly ActionSource[];
  /** The transitions by event descriptor. */
  readonly transitions: ReadonlyMap<string, readonly TransitionNode[]>;
  readonly always?: readonly TransitionNode[];
  readonly tags: readonly string[];
  readonly output?: unknown;
  readonly invoke: readonly InvokeNode[];
}

/** An actor that a state starts when it is entered, and stops when it is left. */
export interface InvokeNode {
  readonly id: string;
  readonly src: unknown;
  readonly onSnapshot?: unknown;
}

export interface TransitionNode {
  readonly source: StateNode;
  readonly target?: readonly StateNode[] | undefined;
  readonly actions: readonly ActionSource[];
  readonly guard?: GuardSource;
  readonly reenter: boolean;
  readonly eventType: string | null;
}

/** A guard as written in a chart. */
export type GuardSource = string | ParameterisedName | ChartFunction | undefined;
export type ActionSource = string | ParameterisedName | ChartFunction;

/** A named guard or action with params. */
export interface ParameterisedName {
  readonly type: string;
  readonly params?: unknown;
}

/** A user's function, or one of XState's built-ins, which store their arguments as properties. */
export interface ChartFunction {
  (args: object, params: unknown): unknown;
  readonly type?: string;
  readonly resolve?: unknown;
  readonly check?: (snapshot: unknown, args: object, guard: unknown) => unknown;
  readonly guards?: readonly GuardSource[];
  readonly execute?: (scope: unknown, params: unknown) => void;
  /** Set for an action created with `rulesFor`. */
  readonly rule?: ActionRule;
  readonly assignment?: unknown;
  readonly event?: unknown;
  readonly id?: string;
  readonly delay?: unknown;
  readonly sendId?: unknown;
  readonly collect?: (args: object, params: unknown) => unknown;
  readonly value?: unknown;
  readonly label?: string;
}

/** A machine's named actions, guards and delays. */
export interface MachineImplementations {
  readonly actions: Readonly<Record<string, ChartFunction | undefined>>;
  readonly guards: Readonly<Record<string, ChartFunction | ParameterisedName | string | undefined>>;
  readonly delays: Readonly<Record<string, unknown>>;
}

export const rootStateOf = (machine: AnyStateMachine): StateNode => machine.root as unknown as StateNode;

export const implementationsOf = (machine: AnyStateMachine): MachineImplementations =>
  machine.implementations as unknown as MachineImplementations;

/** Yields a state and its descendants in document order. */
export function* walkStates(node: StateNode): Generator<StateNode> {
  yield node;
  for (const child of Object.values(node.states)) yield* walkStates(child);
}

export const isHistory = ({ type }: StateNode): boolean => type === 'history';

/** The children of a state, without its history states. */
export const childStatesOf = (node: StateNode): StateNode[] =>
  Object.values(node.states).filter((child) => !isHistory(child));

/** Returns a state and its initial descendants. A history state that `initial` names is not resolved. */
export function initialStatesOf(node: StateNode): StateNode[] {
  const children = node.type === 'compound' ? node.initial.target : node.type === 'parallel' ? childStatesOf(node) : [];
  return [node, ...(children ?? []).flatMap(initialStatesOf)];
}

export const isAtomic = ({ type }: StateNode): boolean => type === 'atomic' || type === 'final';

/** Whether `node` is a descendant of `ancestor`. Always true if `ancestor` is undefined. */
export function isDescendant(node: StateNode, ancestor: StateNode | undefined): boolean {
  for (let at = node.parent; at; at = at.parent) if (at === ancestor) return true;
  return ancestor === undefined;
}

/** Returns the ancestors of `node`, innermost first, up to but excluding `end`. */
export function properAncestors(node: StateNode, end: StateNode | undefined): StateNode[] {
  const ancestors: StateNode[] = [];
  if (node === end) return ancestors;
  for (let at = node.parent; at && at !== end; at = at.parent) ancestors.push(at);
  return ancestors;
}

/** Whether `node` is done, given the active states. */
export function isInFinalState(active: ReadonlySet<StateNode>, node: StateNode): boolean {
  if (node.type === 'compound') return childStatesOf(node).some((child) => child.type === 'final' && active.has(child));
  if (node.type === 'parallel') return childStatesOf(node).every((child) => isInFinalState(active, child));
  return node.type === 'final';
}
