import type { ActorRecord } from '@synod/statechart/internal/host';
import type { AnyStateMachine, AnyStateNode, AnyTransitionDefinition } from 'xstate';
import { childPathOf } from '../../row/unfinished.ts';

// Reads from a chart which actors its pending timers can invoke. Any guard may pass.

interface Call {
  readonly id: string;
  readonly src: string;
}

type Snapshot = ActorRecord['snapshot'];

const lineOf = (node: AnyStateNode | undefined): AnyStateNode[] => (node ? [node, ...lineOf(node.parent)] : []);
const nodesOf = (node: AnyStateNode): AnyStateNode[] => [node, ...Object.values(node.states).flatMap(nodesOf)];

function activeNodesOf(node: AnyStateNode | undefined, value: Snapshot['value'] | undefined): AnyStateNode[] {
  const children = typeof value === 'string' ? { [value]: {} } : (value ?? {});
  if (!node) return [];
  return [node, ...Object.entries(children).flatMap(([key, each]) => activeNodesOf(node.states[key], each))];
}

function childMachineOf({ implementations, root }: AnyStateMachine, src: string): AnyStateMachine | undefined {
  const inline = () =>
    nodesOf(root).flatMap(({ invoke, config }) =>
      [config.invoke ?? []].flat().filter((_, at) => invoke[at]?.src === src),
    )[0]?.src;
  const logic = implementations.actors[src] ?? inline();
  return typeof logic === 'object' && 'root' in logic ? (logic as AnyStateMachine) : undefined;
}

/** The states that some transitions can enter, also through initial states, history and eventless transitions. */
function enteredBy(first: readonly Pick<AnyTransitionDefinition, 'source' | 'target' | 'reenter'>[], history = {}) {
  const entered = new Set<AnyStateNode>();
  const transitions = new Set(first);
  const add = (node: AnyStateNode) => {
    entered.add(node);
    const done = node.type === 'final' ? node.parent?.transitions.get(`xstate.done.state.${node.parent.id}`) : [];
    for (const each of [...lineOf(node).flatMap(({ always }) => always ?? []), ...(done ?? [])]) transitions.add(each);
  };
  const defaultsOf = (node: AnyStateNode): readonly AnyStateNode[] => {
    if (node.type === 'compound') return node.initial.target;
    if (node.type !== 'history') return Object.values(node.states).filter(({ type }) => type !== 'history');
    const parent = node.parent as AnyStateNode;
    const stored = (history as Record<string, { id: string }[]>)[node.id];
    // A history that is not stored yet may get any of its siblings.
    return nodesOf(parent).filter(({ id, type }) => type !== 'history' && (stored?.some((of) => of.id === id) ?? true));
  };
  const enter = (node: AnyStateNode) => {
    add(node);
    for (const each of defaultsOf(node)) enter(each);
  };
  for (const { source, target = [], reenter } of transitions) {
    const kept = lineOf(reenter ? source.parent : source);
    for (const node of target) {
      const line = lineOf(node).filter((each) => !kept.includes(each));
      for (const each of line) add(each);
      for (const { type, states } of line)
        if (type === 'parallel') for (const each of Object.values(states)) if (!line.includes(each)) enter(each);
      if (node !== source || reenter) add(node);
      for (const each of defaultsOf(node)) enter(each);
    }
  }
  return [...entered];
}

/** The invocations of some states, and those with which their child machines start. */
function callsOf(nodes: readonly AnyStateNode[], path: readonly string[], outer: readonly unknown[] = []): Call[] {
  return nodes.flatMap(({ invoke, machine }) =>
    invoke.flatMap(({ id, src }) => {
      const child = childMachineOf(machine, src as string);
      if (!child) return { id: childPathOf(path, id), src: src as string };
      if (outer.includes(child)) return [];
      const start = { source: child.root, target: [child.root], reenter: true };
      return callsOf(enteredBy([start]), [...path, id], [...outer, child]);
    }),
  );
}

export function timerCallsOf(root: AnyStateMachine, record: ActorRecord): Call[] {
  return record.timers.flatMap(({ target, event }) => {
    let machine: AnyStateMachine | undefined = root;
    let snapshot: Snapshot | undefined = record.snapshot;
    for (const step of target) {
      const children: NonNullable<Snapshot['children']> = snapshot?.children ?? {};
      const child = Object.entries(children).find(([key, { id = key }]) => id === step)?.[1];
      machine = machine && child && childMachineOf(machine, child.src);
      snapshot = child?.snapshot;
    }
    if (!machine || snapshot?.status !== 'active') return [];
    const active = activeNodesOf(machine.root, snapshot.value);
    const transitions = active.flatMap((node) => node.transitions.get(event.type) ?? []);
    return callsOf(enteredBy(transitions, snapshot.historyValue), target);
  });
}
