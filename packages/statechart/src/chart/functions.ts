import type { AnyStateMachine } from 'xstate';
import { pureDelayOf } from '../time/deadline.ts';

/** A function in a machine that may read the event or the context. */
export interface MachineFunction {
  /**
   * `assign` covers every function that computes a value for a built-in action: `assign`, `raise`, `sendTo` or `emit`.
   */
  readonly role: 'guard' | 'assign' | 'action' | 'delay' | 'input' | 'output';
  readonly fn: (...args: never[]) => unknown;
  /** The context field to which the function's result is assigned. */
  readonly field?: string;
  /** The function's second argument: a value, or a function of `{ context, event }`. */
  readonly params?: unknown;
  /** The built-in action that contains the function, such as `xstate.assign`. */
  readonly action?: string;
  /** Whether the function returns the target of a `sendTo`. */
  readonly isTarget?: boolean;
}

/** An actor that a machine invokes in some state. */
export interface Invocation {
  /** The actor's id within its parent. */
  readonly id: string;
  readonly src: string;
  /** The actor's logic; undefined if the name has no implementation. */
  readonly logic: unknown;
}

// The parts of XState's state nodes that are read here (5.33).
interface Node {
  readonly config: { readonly invoke?: unknown; readonly output?: unknown };
  readonly initial?: { readonly target: readonly Node[]; readonly actions: readonly unknown[] };
  readonly parent?: Node;
  readonly type: string;
  readonly states: Readonly<Record<string, Node>>;
  readonly transitions: ReadonlyMap<string, readonly Definition[]>;
  readonly always?: readonly Definition[];
  readonly entry: readonly unknown[];
  readonly exit: readonly unknown[];
  readonly invoke: readonly { readonly id: string; readonly src: string; readonly input?: unknown }[];
}

interface Definition {
  readonly guard?: unknown;
  readonly actions: readonly unknown[];
  readonly target?: readonly Node[];
  readonly delay?: unknown;
}

type Callable = MachineFunction['fn'];
const callable = (value: unknown): value is Callable => typeof value === 'function';
const rootOf = (machine: AnyStateMachine): Node => machine.root as unknown as Node;
const toArray = (value: unknown): readonly unknown[] =>
  value === undefined ? [] : Array.isArray(value) ? value : [value];

/** Whether an actor's logic is a machine. */
export const isMachine = (logic: unknown): logic is AnyStateMachine =>
  typeof logic === 'object' && logic !== null && 'root' in logic && 'implementations' in logic;

/** The states of a machine in document order. */
function nodesOf(node: Node, all: Node[] = []): readonly Node[] {
  all.push(node);
  for (const child of Object.values(node.states)) nodesOf(child, all);
  return all;
}

/** Returns a machine's invocations in document order. */
export const invocationsOf = (machine: AnyStateMachine): readonly Invocation[] =>
  nodesOf(rootOf(machine))
    .filter(({ invoke }) => invoke.length > 0)
    .flatMap((node) => {
      const written = toArray(node.config.invoke) as readonly { readonly src?: unknown }[];
      return node.invoke.map(({ id, src }, index) => {
        const given = written[index]?.src;
        return { id, src, logic: typeof given === 'string' ? machine.implementations.actors[given] : given };
      });
    });

/** Returns a machine and, recursively, all distinct machines that it invokes or lists in `actors`. */
export function machineAndDescendants(machine: AnyStateMachine): readonly AnyStateMachine[] {
  const family = new Set<AnyStateMachine>();
  const add = (member: AnyStateMachine): void => {
    if (family.has(member)) return;
    family.add(member);
    const logics = [
      ...Object.values(member.implementations.actors),
      ...invocationsOf(member).map((each) => each.logic),
    ];
    for (const logic of logics) if (isMachine(logic)) add(logic);
  };
  add(machine);
  return [...family];
}

/** Whether an event type matches a descriptor such as `mouse.*`. A descriptor matches itself. */
export function fitsDescriptor(type: string, descriptor: string): boolean {
  if (descriptor === type) return true;
  if (descriptor === '*') return !type.startsWith('xstate.');
  return descriptor.endsWith('.*') && (type === descriptor.slice(0, -2) || type.startsWith(descriptor.slice(0, -1)));
}

/** Returns all functions of a machine in document order. */
export const functionsOf = (machine: AnyStateMachine): readonly MachineFunction[] =>
  new Collector(machine, () => {}).all(rootOf(machine));

/**
 * Returns the functions that may receive an event of `type`: the guards and actions of its transitions, and others in
 * the same macrostep, such as entry actions and `always` transitions of the targets.
 */
export const functionsOn = (machine: AnyStateMachine, type: string): readonly MachineFunction[] =>
  new Collector(machine).on(rootOf(machine), type);

/** Returns the functions of one guard and some actions. */
export const functionsIn = (machine: AnyStateMachine, parts: Pick<Definition, 'guard' | 'actions'>) =>
  new Collector(machine).candidates([parts]);

class Collector {
  readonly #machine: AnyStateMachine;
  readonly #found: MachineFunction[] = [];
  readonly #entered = new Set<Node>();
  /** Stands for an action without an implementation, whose `params` function still runs. */
  readonly #placeholder: Callable | undefined;

  constructor(machine: AnyStateMachine, placeholder?: Callable) {
    this.#placeholder = placeholder;
    this.#machine = machine;
  }

  all(root: Node): readonly MachineFunction[] {
    for (const node of nodesOf(root)) this.#enter(node);
    for (const node of nodesOf(root)) for (const each of node.transitions.values()) this.candidates(each);
    return this.#found;
  }

  on(root: Node, type: string): readonly MachineFunction[] {
    for (const node of nodesOf(root)) {
      for (const [descriptor, candidates] of node.transitions) {
        if (!fitsDescriptor(type, descriptor)) continue;
        this.candidates(candidates);
        for (const { target } of candidates) for (const each of target ?? []) this.#reach(each);
        for (const inner of nodesOf(node)) this.#actions(inner.exit);
        this.#always(node);
      }
    }
    return this.#found;
  }

  candidates(candidates: readonly Definition[]): readonly MachineFunction[] {
    for (const { guard, actions } of candidates) {
      this.#guard(guard);
      this.#actions(actions);
    }
    return this.#found;
  }

  /** Collects the functions of a target state, its ancestors and its initial descendants. */
  #reach(node: Node): void {
    if (this.#entered.has(node)) return;
    for (let each: Node | undefined = node; each; each = each.parent) this.#enter(each);
    this.#inside(node);
  }

  #inside(node: Node): void {
    this.#enter(node);
    if (node.type === 'parallel') for (const child of Object.values(node.states)) this.#inside(child);
    else if (node.type === 'compound') {
      this.#actions(node.initial?.actions ?? []);
      for (const child of node.initial?.target ?? []) this.#inside(child);
    }
  }

  #enter(node: Node): void {
    if (this.#entered.has(node)) return;
    this.#entered.add(node);
    this.#actions(node.entry);
    this.#actions(node.exit);
    for (const { input } of node.invoke) this.#add('input', input);
    this.#add('output', node.config.output);
    for (const candidates of node.transitions.values()) for (const { delay } of candidates) this.#delay(delay);
    this.#always(node);
  }

  /** `always` transitions run in the same macrostep, so they receive the same event. */
  #always(node: Node): void {
    this.candidates(node.always ?? []);
    for (const { target } of node.always ?? []) for (const each of target ?? []) this.#reach(each);
  }

  #guard(guard: unknown): void {
    for (const { fn, params } of conditionsOf(this.#machine, guard)) this.#add('guard', fn, params);
  }

  #delay(delay: unknown, params?: unknown): void {
    const given = typeof delay === 'string' ? this.#machine.implementations.delays[delay] : delay;
    this.#add('delay', pureDelayOf(given), params);
  }

  #actions(actions: readonly unknown[]): void {
    for (const action of actions) this.#action(action);
  }

  #action(action: unknown, params?: unknown): void {
    if (callable(action)) {
      if (!('resolve' in action)) return this.#add('action', action, params);
      this.#builtIn(action, params);
      return;
    }
    const { type, params: given } = (typeof action === 'string' ? { type: action } : action) as {
      readonly type: string;
      readonly params?: unknown;
    };
    const implementation: unknown = this.#machine.implementations.actions[type];
    if (implementation !== undefined) this.#action(implementation, given);
    else if (callable(given)) this.#add('action', this.#placeholder, given);
  }

  /** XState's built-in actions store their arguments as properties. */
  #builtIn(action: Callable, params: unknown): void {
    const own = { action: (action as Callable & { readonly type?: string }).type };
    for (const [name, part] of Object.entries(action)) {
      if (name === 'resolve' || name === 'retryResolve' || name === 'execute') continue;
      if (callable(part))
        this.#add(name === 'delay' ? 'delay' : name === 'collect' ? 'action' : 'assign', pureDelayOf(part), params, {
          ...own,
          isTarget: name === 'to',
        });
      else if (name === 'delay') this.#delay(part, params);
      else if (name === 'assignment' && part !== null)
        for (const [field, fn] of Object.entries(part as object)) this.#add('assign', fn, params, { ...own, field });
    }
  }

  #add(
    role: MachineFunction['role'],
    fn: unknown,
    params?: unknown,
    {
      field,
      action,
      isTarget,
    }: Pick<MachineFunction, 'field' | 'isTarget'> & { readonly action?: string | undefined } = {},
  ): void {
    if (!callable(fn)) return;
    if (this.#found.some((each) => each.fn === fn && each.params === params && each.field === field)) return;
    this.#found.push({
      role,
      fn,
      ...(params !== undefined && { params }),
      ...(field !== undefined && { field }),
      ...(isTarget && { isTarget }),
      ...(action !== undefined && { action }),
    });
  }
}

interface Condition {
  readonly fn: Callable;
  readonly params?: unknown;
}

/** Returns a guard's conditions in document order, except `stateIn`, which does not depend on the event. */
function conditionsOf(machine: AnyStateMachine, guard: unknown, params?: unknown): readonly Condition[] {
  if (guard === undefined || guard === null) return [];
  if (typeof guard === 'string') return conditionsOf(machine, machine.implementations.guards[guard]);
  if (!callable(guard)) {
    const { type, params: given } = guard as { readonly type: string; readonly params?: unknown };
    return conditionsOf(machine, machine.implementations.guards[type], given);
  }
  if (!('check' in guard)) return [{ fn: guard, ...(params !== undefined && { params }) }];
  const { guards } = guard as { readonly guards?: readonly unknown[] };
  return (guards ?? []).flatMap((each) => conditionsOf(machine, each));
}

/** The function that computes the initial context from the input, or undefined if the context is a plain value. */
export function contextFactoryOf(
  machine: AnyStateMachine,
): ((args: { readonly input: unknown }) => unknown) | undefined {
  const { context } = machine.config as { readonly context?: unknown };
  return callable(context) ? (context as unknown as (args: { readonly input: unknown }) => unknown) : undefined;
}

/** Returns the argument of an `assign()`, or undefined for any other action. */
export const assignmentOf = (action: object): object | undefined =>
  (action as { readonly assignment?: object }).assignment;

/** Returns the callback of an `enqueueActions()`, or undefined for any other action. */
export const enqueueCallbackOf = (action: object): unknown => (action as { readonly collect?: unknown }).collect;
