import { transitionRefs } from '@synod/statechart/internal';
import type { AnyStateMachine, AnyStateNode } from 'xstate';
import { memoizeWeak } from '../values/memoize.ts';

/** A rebuilt machine has the long form, `{ target: undefined }`. */
const forbids = (given: unknown = { target: undefined }): boolean =>
  'target' in Object(given) &&
  Object.values(Object(given))
    .flat()
    .every((part) => part === undefined);

const forbiddenIn = ({ config, transitions, states }: AnyStateNode): readonly object[] => [
  ...Object.entries(config.on ?? {}).flatMap(
    ([type, given]) => transitions.get(type)?.filter((_, at) => forbids([given].flat()[at])) ?? [],
  ),
  ...Object.values(states).flatMap(forbiddenIn),
];

/** Names the transitions that forbid an event, such as `PAY: undefined`. `GET: {}` is not one: it accepts an event that only reads. */
export const forbiddenTransitionsOf = memoizeWeak(
  (machine: AnyStateMachine): ReadonlySet<string> => new Set(forbiddenIn(machine.root).map(transitionRefs(machine))),
);
