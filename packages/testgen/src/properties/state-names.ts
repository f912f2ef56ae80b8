import { distance } from 'fastest-levenshtein';
import type { AnyStateMachine, AnyStateNode, StateValue } from 'xstate';
import { memoizeWeak } from '../values/memoize.ts';

/** Thrown by `matches`. The evaluator turns it into an error that names the property. */
export class UnknownStateError extends Error {}

const namesBelow = ({ states }: AnyStateNode): readonly string[] =>
  Object.values(states).flatMap((node) => [node.path.join('.'), ...namesBelow(node)]);
const stateNamesOf = memoizeWeak(({ root }: AnyStateMachine) => new Set(namesBelow(root)));

/** Lists the innermost states of a state value as dotted paths, without XState's escapes. */
function namesIn(value: StateValue | undefined): readonly string[] {
  if (typeof value === 'string') return [value.replaceAll(/\\(.)/g, '$1')];
  return Object.entries(value ?? {}).flatMap(([key, inner]) => {
    const names = namesIn(inner);
    return names.length > 0 ? names.map((name) => `${key}.${name}`) : key;
  });
}

/** @throws UnknownStateError if the value names a state that none of the machines has. */
export function assertKnownState(value: StateValue, machines: readonly AnyStateMachine[]): void {
  const unknown = namesIn(value).find((name) => !machines.some((machine) => stateNamesOf(machine).has(name)));
  if (unknown === undefined) return;
  const distanceTo = (name: string) => (name.endsWith(`.${unknown}`) ? 0 : distance(name, unknown));
  const [closest] = machines.flatMap((each) => [...stateNamesOf(each)]).sort((a, b) => distanceTo(a) - distanceTo(b));
  throw new UnknownStateError(`there is no state "${unknown}"${closest ? `; did you mean "${closest}"?` : '.'}`);
}
