import type { AnyStateMachine } from 'xstate';
import { guardOperatorOf } from './operator-of.ts';
import type { ProtocolView } from './protocol-view.ts';
import { refuseXState6 } from './supported.ts';

/** A statechart as plain JSON, in document order. The inspector draws it. Transition names in traces refer to it. */
export interface Chart {
  readonly id: string;
  readonly root: ChartState;
  /** The context fields to show beside the chart, if the protocol defines them. */
  readonly view?: ProtocolView;
  /** The descriptions in the schemas of the protocol's messages, by type. Absent if there are none. */
  readonly messages?: Readonly<Record<string, string>>;
  /** The chart of the protocol's `memberMachine`, if it has one. */
  readonly member?: Chart;
}

export interface ChartState {
  /** XState's id of the state, for example `raft.follower`. */
  readonly id: string;
  readonly key: string;
  readonly kind: 'atomic' | 'compound' | 'parallel' | 'final' | 'history';
  /** The id of the initial child of a compound state. */
  readonly initial?: string;
  /** Only for a history state: whether it restores only its parent's active child, or all active descendants. */
  readonly history?: 'shallow' | 'deep';
  /** Only for a history state with a default target: ids of the states to enter when there is no history. */
  readonly otherwise?: readonly string[];
  /** Actors that run while the state is active. Absent if there are none. */
  readonly invoke?: readonly ChartInvocation[];
  /** Set for a final state with an output. */
  readonly output?: true;
  readonly description?: string;
  /** The source from `meta.source`: a URL, a section of a paper, or a file and line. */
  readonly source?: string;
  readonly tags: readonly string[];
  readonly entry: readonly string[];
  readonly exit: readonly string[];
  /** As `actionLabels` of a transition, for `entry` and `exit`. */
  readonly entryLabels?: readonly string[];
  readonly exitLabels?: readonly string[];
  readonly transitions: readonly ChartTransition[];
  readonly states: readonly ChartState[];
}

export interface ChartInvocation {
  readonly id: string;
  /** The name of the actor's logic, or `(inline)`. */
  readonly src: string;
}

export interface ChartTransition {
  readonly ref: TransitionRef;
  readonly kind: 'event' | 'after' | 'always';
  /** The event's type, `*`, the name of the delay, or the empty string for `always`. */
  readonly event: string;
  /** Only for `after` with a constant delay: the delay in milliseconds. */
  readonly delayMs?: number;
  readonly guard?: string;
  readonly actions: readonly string[];
  /** The labels that a drawing shows for `actions`, such as `sets photos`. Only the inspector adds them. */
  readonly actionLabels?: readonly string[];
  /** Ids of the target states. Empty for a transition without a target. */
  readonly targets: readonly string[];
  readonly reenter: boolean;
  readonly description?: string;
  /** The source from `meta.source`, as for a state. */
  readonly source?: string;
  /** Set by `meta: { usual: true }`: the transition is part of the usual way through the chart. */
  readonly usual?: true;
}

/** A stable name of a transition: source state, event, and position among the candidates for that event. */
export type TransitionRef = string;

// The parts of XState's state nodes that are read here (5.33).
interface Node {
  readonly id: string;
  readonly key: string;
  readonly type: ChartState['kind'];
  readonly description?: string;
  readonly tags: readonly string[];
  readonly config: {
    readonly entry?: unknown;
    readonly exit?: unknown;
    readonly output?: unknown;
    readonly target?: unknown;
  };
  readonly history?: 'shallow' | 'deep' | false;
  readonly meta?: unknown;
  readonly parent?: Node;
  readonly machine: { getStateNodeById(id: string): { readonly id: string } };
  readonly invoke: readonly { readonly id: string; readonly src: unknown }[];
  readonly initial?: { readonly target: readonly Node[] };
  readonly states: Readonly<Record<string, Node>>;
  readonly transitions: ReadonlyMap<string, readonly Definition[]>;
  readonly always?: readonly Definition[];
}

interface Definition {
  readonly eventType: string;
  readonly guard?: unknown;
  readonly actions: readonly unknown[];
  readonly target?: readonly Node[];
  readonly reenter: boolean;
  readonly delay?: number | string;
  readonly description?: string;
  readonly meta?: unknown;
}

const root = (machine: AnyStateMachine): Node => machine.root as unknown as Node;

/** Yields the transitions of a state in document order, with their names. */
function* definitions(node: Node): Generator<[TransitionRef, Definition]> {
  for (const [event, candidates] of node.transitions) {
    for (const [index, definition] of candidates.entries()) yield [`${node.id}#${event}[${index}]`, definition];
  }
  for (const [index, definition] of (node.always ?? []).entries()) yield [`${node.id}#always[${index}]`, definition];
}

/** Builds the chart of `machine`, with the view that its protocol defines. */
export function chartOf(machine: AnyStateMachine, view?: ProtocolView): Chart {
  refuseXState6(machine);
  const { delays } = machine.implementations as { delays: Readonly<Record<string, unknown>> };
  return {
    id: machine.id,
    root: state(root(machine), (name) => (Object.hasOwn(delays, name) ? delays[name] : Number(name))),
    ...(view && { view: withoutCurve(view) }),
  };
}

/** Returns a function that maps XState's transition objects to their names in the chart. */
export function transitionRefs(machine: AnyStateMachine): (definition: object) => TransitionRef {
  const refs = new WeakMap<object, TransitionRef>();
  const visit = (node: Node): void => {
    for (const [ref, definition] of definitions(node)) refs.set(definition, ref);
    for (const child of Object.values(node.states)) visit(child);
  };
  visit(root(machine));
  return (definition) => refs.get(definition) ?? `${machine.id}#initial`;
}

/** XState's transition objects of a machine, by their names. */
export function transitionsByRef(machine: AnyStateMachine): ReadonlyMap<TransitionRef, { readonly guard?: unknown }> {
  const within = (node: Node): [TransitionRef, Definition][] => [
    ...definitions(node),
    ...Object.values(node.states).flatMap(within),
  ];
  return new Map(within(root(machine)));
}

/** The guards of a machine, by the names of their transitions. */
export const guardsByTransition = (machine: AnyStateMachine): ReadonlyMap<TransitionRef, unknown> =>
  new Map(Array.from(transitionsByRef(machine), ([ref, { guard }]) => [ref, guard]));

/** Looks up the delay of an `after`, which is a number or a function. */
type DelayOf = (delay: string) => unknown;

function state(node: Node, delayOf: DelayOf): ChartState {
  const otherwise = node.type === 'history' ? historyTargets(node) : [];
  return {
    id: node.id,
    key: node.key,
    kind: node.type,
    ...(node.type === 'compound' && node.initial?.target[0] ? { initial: node.initial.target[0].id } : {}),
    ...(node.type === 'history' ? { history: node.history || 'shallow' } : {}),
    ...(otherwise.length > 0 ? { otherwise } : {}),
    ...(node.invoke.length > 0 ? { invoke: node.invoke.map(invocation) } : {}),
    ...(node.type === 'final' && node.config.output !== undefined ? { output: true as const } : {}),
    ...(node.description ? { description: node.description } : {}),
    ...sourceOf(node.meta),
    tags: node.tags,
    entry: actionNames(node.config.entry),
    exit: actionNames(node.config.exit),
    transitions: [...definitions(node)].map(([ref, definition]) => transition(ref, definition, delayOf)),
    states: Object.values(node.states).map((child) => state(child, delayOf)),
  };
}

function transition(ref: TransitionRef, definition: Definition, delayOf: DelayOf): ChartTransition {
  const always = definition.eventType === '';
  const { delay } = definition;
  const delayMs = delay === undefined ? undefined : delayOf(String(delay));
  return {
    ref,
    kind: always ? 'always' : delay === undefined ? 'event' : 'after',
    event: delay === undefined ? definition.eventType : String(delay),
    ...(typeof delayMs === 'number' && Number.isFinite(delayMs) ? { delayMs } : {}),
    ...(definition.guard === undefined ? {} : { guard: guardName(definition.guard) }),
    actions: actionNames(definition.actions),
    targets: (definition.target ?? []).map((target) => target.id),
    reenter: definition.reenter,
    ...(definition.description ? { description: definition.description } : {}),
    ...sourceOf(definition.meta),
    ...(Object(definition.meta).usual === true && { usual: true as const }),
  };
}

/** Resolves the default targets of a history state. XState does this only when it enters the state. */
function historyTargets({ config, parent, machine }: Node): string[] {
  return toArray(config.target).flatMap((target) => {
    if (typeof target !== 'string') return [];
    if (target.startsWith('#')) return machine.getStateNodeById(target).id;
    const path = target.split('.').filter((key) => key !== '');
    const found = path.reduce<Node | undefined>((node, key) => node?.states[key], parent);
    return found ? found.id : [];
  });
}

const invocation = ({ id, src }: Node['invoke'][number]): ChartInvocation => ({
  id,
  src: typeof src === 'string' && !src.startsWith('xstate.invoke.') ? src : '(inline)',
});

/**
 * Reads `meta: { source }`, with which authors link a state or transition to its source.
 * XState records no file positions.
 */
function sourceOf(meta: unknown): { readonly source?: string } {
  const source = (meta as { source?: unknown } | null | undefined)?.source;
  return typeof source === 'string' && source !== '' ? { source } : {};
}

const toArray = (value: unknown): readonly unknown[] =>
  value === undefined ? [] : Array.isArray(value) ? value : [value];

/** Names of actions as the chart's author wrote them; an inline built-in shows as its kind, `assign` or `emit`. */
const actionNames = (actions: unknown): string[] => toArray(actions).map(implementationName);

export function implementationName(part: unknown): string {
  if (typeof part === 'string') return part;
  const { type, name: functionName } = part as { type?: string; name?: string };
  return (type ?? functionName ?? '').replace(/^xstate\./, '') || '(inline)';
}

const isJunction = (guard: unknown): boolean => Object(guard).guards?.length > 1;

/** Formats a guard, expanding `and`, `or` and `not`. `nameOf` names each of the other guards. */
export function guardName(guard: unknown, nameOf = implementationName): string {
  const { guards } = guard as { readonly guards?: readonly unknown[] };
  if (!guards) return nameOf(guard);
  const operator = guardOperatorOf(guard);
  const parts = guards.map((part) => (isJunction(part) ? `(${guardName(part, nameOf)})` : guardName(part, nameOf)));
  return operator === 'not' ? `not ${parts[0]}` : parts.join(` ${operator} `);
}

/** A chart is plain data, and a curve has functions. */
const withoutCurve = ({ curve: _, ...data }: ProtocolView): ProtocolView => data;
