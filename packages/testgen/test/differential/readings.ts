// A tool does not show its random numbers, and shows only some steps to properties.
// So its run can stand for several real ones.
import type { Edge, Oracle, Reading } from './oracle.ts';
import { classOf } from './payloads.ts';
import { carrierOf, type Plan, payloadOf, sourceOf } from './plan.ts';
import type { Observation } from './real-run.ts';
import type { Move } from './rules.ts';

const KINDS = ['relay', 'done', 'fail', 'fire', 'effect', 'abandoned', 'wait'] as const;

function isSame(plan: Plan, a: Move, b: Move): boolean {
  const textOf = ({ send }: Move) => (send?.type === carrierOf(plan) ? classOf(payloadOf(plan), send) : send?.type);
  return textOf(a) === textOf(b) && KINDS.every((kind) => kind in a === kind in b);
}

/** Returns the states after some time. With `fires`, timers fire when they are due. */
function statesAfter(oracle: Oracle, at: Observation, ms: number, fires: boolean): readonly Observation[] {
  let states = [at];
  for (let left = ms; ; left--) {
    const fired = (state: Observation): Observation[] => {
      const due = oracle.edgesFrom(state).filter(({ move }) => fires && move.fire);
      return due.length > 0 ? due.flatMap(({ to }) => fired(to)) : [state];
    };
    states = [...new Map(states.flatMap(fired).map((state) => [state.id, state])).values()];
    if (left <= 0 || states.every(({ timers }) => timers.length === 0)) return states;
    states = states.flatMap((state) =>
      state.status === 'error' ? state : oracle.edgesFrom(state).flatMap(({ move, to }) => (move.idle ? to : [])),
    );
  }
}

/** Reads a step whose time is known. */
export const timed =
  (plan: Plan, oracle: Oracle, move: Move): Reading =>
  (from) => {
    const ms = move.idle ?? move.wait;
    if (ms !== undefined && sourceOf(plan) !== 'clock')
      return statesAfter(oracle, from, ms, 'wait' in move).map((to) => [{ from, move, to }]);
    return oracle.edgesFrom(from).flatMap((edge) => (isSame(plan, edge.move, move) ? [[edge]] : []));
  };

/** Reads a step of `sim` as a property sees it: at any time, and with `wait` for a timer or a fake. */
export const untimed =
  (plan: Plan, oracle: Oracle, seen: Move): Reading =>
  (start) => {
    const isSeen = (move: Move) =>
      'wait' in seen ? (move.fire ?? move.effect ?? move.wait) : isSame(plan, move, seen);
    const from = (at: Observation): Edge[][] =>
      oracle.edgesFrom(at).flatMap((edge) => {
        if (edge.move.idle) return edge.to.id === at.id ? [] : from(edge.to).map((rest) => [edge, ...rest]);
        return isSeen(edge.move) ? [[edge]] : [];
      });
    return from(start);
  };
