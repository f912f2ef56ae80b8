import type { AnyStateMachine, AnyStateNode, StateValue } from 'xstate';
import { memoizeWeak } from '../values/memoize.ts';
import { describeUnknown } from '../values/unknown-name.ts';

/** A property uses an unknown state or tag. The evaluator turns it into an error that names the property. */
export class UnknownStateError extends Error {}

const nodesBelow = ({ states }: AnyStateNode): readonly AnyStateNode[] =>
  Object.values(states).flatMap((node) => [node, ...nodesBelow(node)]);
const statesOf = memoizeWeak(
  ({ root }: AnyStateMachine) => new Map(nodesBelow(root).map((node) => [node.path.join('.'), node])),
);
const tagsOf = memoizeWeak(({ root }: AnyStateMachine) => [root, ...nodesBelow(root)].flatMap(({ tags }) => tags));

/** Lists the innermost states of a state value as dotted paths. `nameOf` converts a name that is given as a text. */
export function statesIn(value: StateValue | undefined, nameOf = (text: string) => text): readonly string[] {
  if (typeof value === 'string') return [nameOf(value)];
  return Object.entries(value ?? {}).flatMap(([key, inner]) => {
    const names = statesIn(inner, nameOf);
    return names.length > 0 ? names.map((name) => `${key}.${name}`) : key;
  });
}

/** @throws UnknownStateError if the value names a state that none of the machines has. */
export function assertKnownState(
  value: StateValue,
  machines: readonly AnyStateMachine[],
  use = 'calls matches()',
): void {
  const unescaped = statesIn(value, (text) => text.replaceAll(/\\(.)/g, '$1'));
  const unknown = unescaped.find((name) => !machines.some((machine) => statesOf(machine).has(name)));
  if (unknown === undefined) return;
  const known = machines.flatMap((each) => [...statesOf(each).keys()]);
  throw new UnknownStateError(`${use}, but ${describeUnknown('state', unknown, known)}`);
}

/** @throws UnknownStateError if no state of the machines has the tag. */
export function assertKnownTag(tag: string, machines: readonly AnyStateMachine[]): void {
  if (machines.some((machine) => tagsOf(machine).includes(tag))) return;
  throw new UnknownStateError(`calls hasTag(), but ${describeUnknown('tag', tag, machines.flatMap(tagsOf))}`);
}

/** @throws UnknownStateError if XState has no such status. */
export function assertKnownStatus(status: string): void {
  if (['active', 'done', 'error', 'stopped'].includes(status)) return;
  throw new UnknownStateError(`compares status with "${status}", but the status is "active", "done" or "error".`);
}

/** @throws UnknownStateError if no state value has the last text of `path` under the keys before it. */
export function assertPossibleValue(path: readonly string[], machines: readonly AnyStateMachine[]): void {
  const name = path.join('.');
  const nodes = machines.map((machine) => statesOf(machine).get(name));
  if (nodes.some((node) => node?.path.length === path.length && Object.keys(node.states).length === 0)) return;
  const use = `compares value with "${path.at(-1)}"`;
  assertKnownState(name, machines, use);
  throw new UnknownStateError(`${use}, but the value is an object in that state; use matches("${name}").`);
}
