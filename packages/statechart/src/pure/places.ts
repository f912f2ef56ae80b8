import type { AnyMachineSnapshot, AnyStateMachine } from 'xstate';
import { implementationName as nameOf, transitionRefs } from '../chart/chart.ts';
import type { PartNames } from '../chart/titles.ts';

/** The part of a chart that is executing, for error messages. */
export interface ChartLocation {
  readonly what: 'context' | 'action' | 'actors' | 'output';
  /** The action's name. */
  readonly action?: string;
  /** Names the part of the chart, such as `the entry of shop.paying` or a transition. */
  of(names: PartNames): string;
}

// The parts of XState's state nodes that are changed here (5.33).
interface Node {
  readonly id: string;
  readonly type: string;
  readonly states: Readonly<Record<string, Node>>;
  readonly transitions: ReadonlyMap<string, readonly Actions[]>;
  readonly always?: readonly Actions[];
  readonly initial?: Actions;
  readonly invoke: readonly unknown[];
  entry: readonly unknown[];
  exit: readonly unknown[];
  output?: unknown;
}

interface Actions {
  actions: readonly unknown[];
}

type Callable = (...args: unknown[]) => unknown;

/**
 * Makes a machine report its location before each action, invocation, output and context factory.
 * This is slow, so it is enabled only after an error. It modifies the machine, so pass a copy.
 */
export function trackChartLocations(copy: AnyStateMachine, at: (place: ChartLocation) => void): void {
  const refOf = transitionRefs(copy);
  const marker = (place: ChartLocation): unknown =>
    Object.assign(() => {}, {
      type: 'synod.place',
      // Like `assign`, the marker does its work when XState resolves it.
      resolve: (_: unknown, snapshot: AnyMachineSnapshot) => {
        at(place);
        return [snapshot, undefined, undefined];
      },
    });
  const marked = (actions: readonly unknown[], of: ChartLocation['of']): readonly unknown[] =>
    actions.flatMap((action) => [marker({ what: 'action', action: nameOf(action), of }), action]);
  const visit = (node: Node): void => {
    const of = (names: PartNames) => names.state(node.id);
    const part = (name: string) => (names: PartNames) => `the ${name} of ${of(names)}`;
    node.entry = marked(node.entry, part('entry'));
    if (node.invoke.length > 0) node.entry = [...node.entry, marker({ what: 'actors', of })];
    node.exit = marked(node.exit, part('exit'));
    for (const each of [...[...node.transitions.values()].flat(), ...(node.always ?? [])])
      each.actions = marked(each.actions, (names) => names.transition(refOf(each)));
    if (node.type === 'compound' && node.initial)
      node.initial.actions = marked(node.initial.actions, part('initial transition'));
    node.output = tracked(node.output, { what: 'output', of }, at);
    for (const child of Object.values(node.states)) visit(child);
  };
  visit(copy.root as unknown as Node);
  const { config } = copy as unknown as { config: { readonly context?: unknown } };
  (copy as { config: unknown }).config = {
    ...config,
    context: tracked(config.context, { what: 'context', of: (names) => names.state(copy.id) }, at),
  };
}

const tracked = (part: unknown, place: ChartLocation, at: (place: ChartLocation) => void): unknown =>
  typeof part !== 'function'
    ? part
    : (...args: unknown[]) => {
        at(place);
        return (part as Callable)(...args);
      };
