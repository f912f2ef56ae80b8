import type { AnyStateMachine } from 'xstate';

/** Something in a chart that only a live actor can do. */
export interface NeedOfActor {
  /** XState's id of the state, for example `order.paying`. */
  readonly state: string;
  /** What the state does, as a part of a sentence: `invokes "pay"`. */
  readonly does: string;
}

// The parts of XState's state nodes that are read here (5.33).
interface Node {
  readonly id: string;
  readonly parent?: Node;
  readonly config: { readonly after?: object };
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

/** What a pure step takes: these change the snapshot, or are effects for the host. */
const PURE = new Set(['assign', 'raise', 'cancel', 'emit', 'enqueueActions'].map((kind) => `xstate.${kind}`));

/** The first thing in the chart of `machine`, in document order, that a pure step refuses. Undefined: it can be run as a pure function. */
export function needOfActor(machine: AnyStateMachine): NeedOfActor | undefined {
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

/** Whether `machine` may behave differently as a pure function than under `createActor`. True in doubt. */
export function mayNeedActor(machine: AnyStateMachine): boolean {
  const known = answers.get(machine) ?? mayNeed(machine);
  answers.set(machine, known);
  return known;
}

const answers = new WeakMap<AnyStateMachine, boolean>();

function mayNeed(machine: AnyStateMachine): boolean {
  if (needOfActor(machine) || Object.keys(machine.implementations.actors).length > 0) return true;
  if (mayUseActor(machine.config.context)) return true;
  for (const node of nodesOf(machine.root as unknown as Node)) {
    if (mayUseActor(node.output) || (node.config.after && !hasPlainDelays(machine, node))) return true;
    for (const [, resolved] of actionsOf(machine, node)) {
      const {
        assignment,
        event,
        expressions = [event],
        delay,
        id,
        sendId,
      } = resolved as Readonly<Record<string, unknown>>;
      if (kindOfAction(resolved) === 'xstate.enqueueActions') return true;
      if (delay !== undefined && !(typeof id === 'string' && id.startsWith('xstate.after.'))) return true;
      const parts = typeof assignment === 'object' && assignment !== null ? Object.values(assignment) : [assignment];
      if ([parts, expressions, sendId].flat().some(mayUseActor)) return true;
    }
  }
  return false;
}

/** Whether all delays of `after` are constant lengths of time. XState may enter the root again without leaving it, and set its timers twice. */
function hasPlainDelays(machine: AnyStateMachine, node: Node): boolean {
  const lengthOf = (key: string): unknown =>
    Number.isNaN(Number(key)) ? machine.implementations.delays[key] : Number(key);
  const lengths = Object.keys(node.config.after ?? {}).map(lengthOf);
  return node.parent !== undefined && lengths.every((ms) => Number.isFinite(ms) && (ms as number) >= 0);
}

/** A function gets `self`, `system` and `spawn` in its first argument. It cannot use them if it destructures only other fields. */
function mayUseActor(fn: unknown): boolean {
  if (typeof fn !== 'function') return false;
  const text = Function.prototype.toString.call(fn);
  const start = /^(function\b[^(]*|[\w$]+\s*)?\(\s*[{)]/.exec(text);
  if (!start || /\b(spawn|self|system|arguments|native code)\b/.test(text)) return true;
  // Only names, also nested and renamed: no rest, computed key or default.
  return !/^\)|^[\w$\s,:{}]*\)/.test(text.slice(start[0].length - 1));
}

/** Whether an action of `machine` may stop its child `id`. */
export function mayStopChild(machine: AnyStateMachine, id: string): boolean {
  for (const node of nodesOf(machine.root as unknown as Node)) {
    for (const [, resolved] of actionsOf(machine, node)) {
      const { actorRef, collect } = (resolved ?? {}) as Readonly<Record<string, unknown>>;
      if (actorRef === id || typeof actorRef === 'function' || String(collect).includes('stopChild')) return true;
    }
  }
  return false;
}

function* nodesOf(node: Node): Generator<Node> {
  yield node;
  for (const child of Object.values(node.states)) yield* nodesOf(child);
}

/** The actions of a state and its transitions: as they are written, and what they stand for. */
function* actionsOf(machine: AnyStateMachine, node: Node): Generator<[written: unknown, resolved: unknown]> {
  const definitions = [...node.transitions.values()].flat().concat(node.always ?? [], node.initial ?? []);
  const written = [...node.entry, ...node.exit, ...definitions.flatMap(({ actions }) => actions)];
  for (const action of written) yield [action, resolve(machine, action)];
}

function resolve(machine: AnyStateMachine, action: unknown): unknown {
  if (typeof action === 'function') return action;
  return machine.implementations.actions[typeof action === 'string' ? action : (action as { type: string }).type];
}

/** The type of one of XState's own actions; undefined for a function of the author's, or a name without one. */
const kindOfAction = (resolved: unknown): string | undefined =>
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
