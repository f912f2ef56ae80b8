// The assertions for states: those in an adapter's `states`, and those in the model's `meta.test`.

import { SynodError } from '@synod/protocol';
import { checkSupported } from '@synod/statechart/internal';
import { type AnyStateMachine, type AnyStateNode, matchesState, type StateValue } from 'xstate';
import { stateNodesOf } from '../code/machine-parts.ts';
import type { AnyAdapter, AnyImplementation, StateAssertion } from '../steps/implementation.ts';
import { asRecord } from '../values/as-record.ts';
import { describeUnknown } from '../values/unknown-name.ts';

/** An assertion with its name for messages. */
type NamedAssertion = readonly [name: string, assertion: StateAssertion];

const metaTestsOf = new WeakMap<AnyImplementation, readonly AnyStateNode[]>();
/** The results of `forModel`, and whether each has given a test context. */
const boundAdapters = new WeakMap<object, boolean>();

export const escapedPathOf = ({ path }: AnyStateNode): string =>
  path.map((key) => key.replaceAll(/[.\\]/g, '\\$&')).join('.');
const nameOf = (node: AnyStateNode): string => node.path.join('.') || node.id;
const unescaped = (path: string): string => path.replaceAll(/\\(.)/g, '$1');

/** The paths of the states that can be active. */
export const statePathsOf = ({ root }: AnyStateMachine): readonly string[] =>
  stateNodesOf(root)
    .filter(({ parent, type }) => parent && type !== 'history')
    .map(escapedPathOf);

const statesWithMetaTest = ({ root }: AnyStateMachine): readonly AnyStateNode[] =>
  stateNodesOf(root).filter(({ meta }) => typeof meta?.test === 'function');

/** Names the states that have a `meta.test`, for a report. */
export function metaTestNotes(machine: AnyStateMachine, outcome = 'did not run; it needs'): readonly string[] {
  const names = statesWithMetaTest(machine).map(nameOf);
  return names.length > 0 ? [`The meta.test of "${names.join('", "')}" ${outcome} an adapter with "testContext".`] : [];
}

/**
 * Ties an adapter to its model, or to the paths of the model's states. With the model, `play` also runs `meta.test`.
 * The result throws `ADAPTER_STATE_UNKNOWN` if the adapter has an assertion for another state.
 */
export function forModel<Fixtures = void>(
  adapter: AnyAdapter<Fixtures>,
  model: AnyStateMachine | readonly string[],
): AnyAdapter<Fixtures> {
  checkSupported(model);
  // `play` reports what is not an adapter.
  if (typeof adapter !== 'function') return adapter;
  const [paths, tested] = 'root' in model ? [statePathsOf(model), statesWithMetaTest(model)] : [model, []];
  const known = new Set(['*', ...paths.map(unescaped)]);
  const bound: AnyAdapter<Fixtures> = async (fixtures) => {
    const system = await adapter(fixtures);
    if (hasTestContext(system)) {
      metaTestsOf.set(system, tested);
      boundAdapters.set(bound, true);
    }
    const unknown = Object.keys(statesOf(system)).find((key) => !key.startsWith('#') && !known.has(unescaped(key)));
    if (unknown === undefined) return system;
    await (async () => system.stop?.())().catch(() => {});
    throw new SynodError(
      'ADAPTER_STATE_UNKNOWN',
      `An assertion can never run, because ${describeUnknown('state', unknown, paths)}`,
    );
  };
  boundAdapters.set(bound, false);
  // The number of parameters tells whether an adapter needs fixtures.
  return Object.defineProperty(bound, 'length', { value: adapter.length });
}

export const isForModel = (adapter: AnyAdapter<never>): boolean => boundAdapters.has(adapter);
export const runsMetaTests = (adapter: AnyAdapter<never>): boolean => boundAdapters.get(adapter) === true;

/** Does not read the member, which may be a getter for something that `start` creates. */
export const hasTestContext = (system: AnyImplementation): boolean => 'testContext' in asRecord(system);

export const statesOf = (system: AnyImplementation | undefined) => (!system?.observe && system?.states) || {};

/** Lists the assertions to run in a state. */
export function assertionsIn(state: StateValue, system: AnyImplementation): readonly NamedAssertion[] {
  const all = Object.entries(statesOf(system));
  const active = all.filter(([key]) => matchesState(key, state));
  const assertions = (active.length > 0 ? active : all.filter(([key]) => key === '*')).map(
    ([key, assertion]): NamedAssertion => [`the assertion of state "${key}"`, assertion],
  );
  for (const node of metaTestsOf.get(system) ?? []) {
    if (!isActive(node.path, state)) continue;
    const test: StateAssertion = ({ context }) =>
      node.meta.test(system.testContext, node.machine.resolveState({ value: state, context }));
    assertions.push([`the meta.test of state "${nameOf(node)}"`, test]);
  }
  return assertions;
}

function isActive([key, ...below]: readonly string[], value: StateValue = {}): boolean {
  if (key === undefined) return true;
  return typeof value === 'string' ? value === key : Object.hasOwn(value, key) && isActive(below, value[key]);
}
