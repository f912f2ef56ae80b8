import type { AnyStateMachine } from 'xstate';

/** A chart construct that needs a running XState actor and cannot run in a pure step. */
export interface LiveActorReason {
  /** XState's id of the state, for example `order.paying`. */
  readonly state: string;
  /** What the state does, as a part of a sentence: `invokes "pay"`. */
  readonly does: string;
}

// The parts of XState's state nodes that are read here (5.33).
interface Node {
  readonly id: string;
  readonly output?: unknown;
  readonly states: Readonly<Record<string, Node>>;
  readonly invoke: readonly { readonly id: string; readonly src: unknown }[];
  readonly entry: readonly unknown[];
  readonly exit: readonly unknown[];
  readonly initial?: Definition;
  readonly transitions: ReadonlyMap<string, readonly Definition[]>;
  readonly always?: readonly Definition[];
}

interface Definition {
  readonly actions: readonly unknown[];
}

/** The built-in actions that a pure step supports. */
const PURE = new Set(['assign', 'raise', 'cancel', 'emit', 'enqueueActions'].map((kind) => `xstate.${kind}`));

/** Returns the first construct in a chart that a pure step does not support, or undefined if there is none. */
export function liveActorReasonOf(machine: AnyStateMachine): LiveActorReason | undefined {
  for (const node of nodesOf(machine.root as unknown as Node)) {
    const [invoked] = node.invoke;
    if (invoked) return { state: node.id, does: `invokes ${nameOfLogic(invoked)}` };
    for (const [action, resolved] of actionsOf(machine, node)) {
      const kind = kindOfAction(resolved);
      if (kind !== undefined && PURE.has(kind)) continue;
      return {
        state: node.id,
        does: kind ? `uses ${kind.replace(/^xstate\./, '')}()` : `runs ${nameOfAction(action)}`,
      };
    }
  }
  return undefined;
}

/** Whether `machine` may behave differently as a pure function than under `createActor`. True if unsure. */
export function mayNeedActor(machine: AnyStateMachine): boolean {
  const known = answers.get(machine) ?? mayNeed(machine);
  answers.set(machine, known);
  return known;
}

const answers = new WeakMap<AnyStateMachine, boolean>();

function mayNeed(machine: AnyStateMachine): boolean {
  if (liveActorReasonOf(machine) || Object.keys(machine.implementations.actors).length > 0) return true;
  if ([machine.config.context, ...Object.values(machine.implementations.delays)].some(mayUseActor)) return true;
  for (const node of nodesOf(machine.root as unknown as Node)) {
    if (mayUseActor(node.output)) return true;
    for (const [, resolved] of actionsOf(machine, node)) {
      const { assignment, event, expressions = [event], delay, sendId } = resolved as Readonly<Record<string, unknown>>;
      if (kindOfAction(resolved) === 'xstate.enqueueActions') return true;
      const parts = typeof assignment === 'object' && assignment !== null ? Object.values(assignment) : [assignment];
      if ([parts, expressions, delay, sendId].flat().some(mayUseActor)) return true;
    }
  }
  return false;
}

/**
 * A function gets `self`, `system` and `spawn` in its first argument.
 * It cannot use them if it destructures only other fields.
 */
function mayUseActor(fn: unknown): boolean {
  if (typeof fn !== 'function') return false;
  const parameters = simpleParameterSource(Function.prototype.toString.call(fn));
  return parameters === undefined || /\b(spawn|self|system)\b/.test(parameters.replace(/:\s*\{[^{}]*\}/g, ''));
}

/**
 * Returns a function's source up to the end of its parameters, if they are empty or a simple destructuring without
 * rest, computed keys or defaults.
 */
function simpleParameterSource(text: string): string | undefined {
  if (/\b(arguments|native code)\b/.test(text)) return undefined;
  return /^(?:function\b[^(]*|[\w$]+\s*)?\(\s*(?:\{[\w$\s,:{}]*)?\)/.exec(text)?.[0];
}

const ofRules = new WeakMap<AnyStateMachine, boolean>();

function findRule(machine: AnyStateMachine): boolean {
  for (const node of nodesOf(machine.root as unknown as Node))
    for (const [, action] of actionsOf(machine, node))
      if (typeof action === 'function' && 'rule' in action) return true;
  return false;
}

/** Whether `machine` has an action that was created with `rulesFor`, as a protocol does. */
export function hasRules(machine: AnyStateMachine): boolean {
  if (!ofRules.has(machine)) ofRules.set(machine, findRule(machine));
  return ofRules.get(machine) === true;
}

/** Whether an action of `machine` may stop its child `id`. Any `enqueueActions` may. */
export function mayStopChild(machine: AnyStateMachine, id: string): boolean {
  for (const node of nodesOf(machine.root as unknown as Node)) {
    for (const [, resolved] of actionsOf(machine, node)) {
      const { actorRef, collect } = (resolved ?? {}) as Readonly<Record<string, unknown>>;
      if (actorRef === id || typeof actorRef === 'function' || collect) return true;
    }
  }
  return false;
}

function* nodesOf(node: Node): Generator<Node> {
  yield node;
  for (const child of Object.values(node.states)) yield* nodesOf(child);
}

/** Yields the actions of a state and its transitions, each with its implementation. */
function* actionsOf(machine: AnyStateMachine, node: Node): Generator<[written: unknown, resolved: unknown]> {
  const definitions = [...node.transitions.values()].flat().concat(node.always ?? [], node.initial ?? []);
  const written = [...node.entry, ...node.exit, ...definitions.flatMap(({ actions }) => actions)];
  for (const action of written) yield [action, resolveAction(machine, action)];
}

export function resolveAction(machine: AnyStateMachine, action: unknown): unknown {
  if (typeof action === 'function') return action;
  return machine.implementations.actions[typeof action === 'string' ? action : (action as { type: string }).type];
}

/** Returns the type of a built-in action, or undefined for a custom or missing one. */
export const kindOfAction = (resolved: unknown): string | undefined =>
  typeof resolved === 'function' && 'resolve' in resolved ? (resolved as unknown as { type: string }).type : undefined;

const nameOfLogic = ({ id, src }: Node['invoke'][number]): string =>
  typeof src === 'string' && !src.startsWith('xstate.invoke.')
    ? `"${src}"`
    : /^\d+\./.test(id)
      ? 'an actor'
      : `"${id}"`;

function nameOfAction(action: unknown): string {
  const name =
    typeof action === 'string' ? action : ((action as { type?: string }).type ?? (action as { name?: string }).name);
  return name ? `the function "${name}"` : 'a function as an action';
}
