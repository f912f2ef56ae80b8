import {
  type ActorTreeState,
  isRunning,
  type PureActorState,
  type PureStepResult,
  snapshotOf,
} from '@synod/statechart/internal';
import type { AnyStateMachine } from 'xstate';
import { stateNodesOf } from '../code/machine-parts.ts';
import { orderOf } from '../steps/order.ts';
import type { AnyEvent, Expectation } from '../steps/test-case.ts';
import { hasSameHiddenContent } from '../values/equality.ts';
import type { Fields } from '../values/filled.ts';
import { memoizeWeak } from '../values/memoize.ts';
import { withActorPaths } from '../values/refs.ts';
import type { StateKeys } from './key.ts';

/** Returns the observable results of a step. Empty fields are omitted; `state` is always present. */
export function observeStep(step: PureStepResult, before: ActorTreeState | undefined, keys: StateKeys): Expectation {
  const { value, status, output, context, machine, tags } = snapshotOf(step.world);
  const old = before && snapshotOf(before);
  const changed = changes(old?.context, context, keys);
  const calls = step.actions
    .filter(({ path }) => path === '')
    .map((each) => ({ ...each, name: each.type === '(anonymous)' ? '(inline)' : each.type }));
  const actions = calls.map(({ name, params }) =>
    params === undefined ? name : { type: name, params: withActorPaths(params) },
  );
  const order = calls.length > 0 ? orderOf(old?.context, calls, context) : [];
  const showsOrder = order.length > calls.length || (calls.length > 0 && !old && changed);
  const showsTags = hasTags(machine) && JSON.stringify(value) !== JSON.stringify(old?.value);
  const emitted = step.emitted.filter(({ path }) => path === '').map(({ event }) => withActorPaths(event) as AnyEvent);
  const told = step.told.map(({ path, event }) => ({ to: path, event: withActorPaths(event) as AnyEvent }));
  const actors = actorsOf(step, before);
  return {
    state: value,
    ...(showsTags && { tags: [...tags].sort() }),
    ...(status !== 'active' && { status: status === 'error' ? 'error' : 'done' }),
    ...(output !== undefined && { output: withActorPaths(output) }),
    ...(changed && { context: changed }),
    ...(actions.length > 0 && { actions }),
    ...(showsOrder && { order }),
    ...(emitted.length > 0 && { emitted }),
    ...(told.length > 0 && { told }),
    ...(actors && { actors }),
  };
}

const hasTags = memoizeWeak(({ root }: AnyStateMachine) => stateNodesOf(root).some(({ tags }) => tags.length > 0));

/** Returns the running actors, or undefined if they are unchanged. */
function actorsOf({ world, born }: PureStepResult, before: ActorTreeState | undefined): Expectation['actors'] {
  const are = runningDescendants(world);
  const were = before ? runningDescendants(before) : [];
  if (are === were || (are.length === were.length && are.every(({ ref }, at) => ref === were[at]?.ref)))
    return undefined;
  return are.map(({ ref, path, input }) => ({
    path,
    ...(born.includes(ref) && input !== undefined && { input: withActorPaths(input) }),
  }));
}

/** Returns the running descendant actors, sorted by path. */
export const runningDescendants = ({ actors }: ActorTreeState): readonly PureActorState[] =>
  actors.size === 1 ? NONE : running(actors);

const NONE: readonly PureActorState[] = [];

const running = memoizeWeak((actors: ActorTreeState['actors']) =>
  [...actors.values()].filter((actor) => isRunning(actors, actor)).sort((a, b) => (a.path < b.path ? -1 : 1)),
);

/** Returns the context fields that changed, compared by value. */
function changes(before: Fields | undefined, after: Fields, keys: StateKeys): Fields | undefined {
  if (before === after) return undefined;
  const changed: Record<string, unknown> = {};
  for (const field of new Set([...Object.keys(before ?? {}), ...Object.keys(after)])) {
    const was = before?.[field];
    const is = after[field];
    if (
      was === is ||
      (before !== undefined && keys.values.of(was) === keys.values.of(is) && hasSameHiddenContent(was, is))
    )
      continue;
    changed[field] = withActorPaths(is);
  }
  return Object.keys(changed).length > 0 ? changed : undefined;
}
