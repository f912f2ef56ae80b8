// Finds out whether a guard compares a text of a run with `''`. It follows the value, so no name of a field matters.
import { functionsOf, functionsOn, isMachine, type MachineFunction, unlessThrown } from '@synod/statechart/internal';
import type { AnyStateMachine } from 'xstate';
import { isCallable } from '../../code/source.ts';
import type { Value } from '../../interpreter/value.ts';
import { Reference } from '../../summary/reference.ts';
import { summaryOf } from '../../summary/summary.ts';
import { memoizeWeak } from '../../values/memoize.ts';
import type { App } from '../model/app.ts';
import { type AppTransition, actorsIn } from '../model/state.ts';
import { stepsOf, type TakenRun } from '../search/confirm.ts';
import { eventOf, payloadOfStep } from '../steps/step-payload.ts';

const isGuard = ({ role }: MachineFunction): boolean => role === 'guard';

const guardsOf = memoizeWeak((machine: AnyStateMachine) => functionsOf(machine).filter(isGuard));

/** Whether a guard compares a field with `''` that has `text` somewhere in a run: in a context, or in an event. */
export function isComparedWithEmpty(app: App, run: TakenRun, text: string): boolean {
  const isInContext = run
    .flatMap(({ state }) => actorsIn(state))
    .some(
      ({ ref: { logic }, snapshot: { context } }) =>
        isMachine(logic) && guardsOf(logic).some((guard) => comparesWithEmpty(guard, { context }, text)),
    );
  if (isInContext) return true;
  return stepsOf(run).some((step, index) => {
    const payload = payloadOfStep(app, (run[index] as AppTransition).state, step);
    const machine = payload?.receiver?.ref.logic;
    if (!payload || !isMachine(machine)) return false;
    const guards = functionsOn(machine, payload.type).filter(isGuard);
    return guards.some((guard) => comparesWithEmpty(guard, { event: eventOf(payload) }, text));
  });
}

/** `given` is the part of the guard's first argument in which to look for the text. */
function comparesWithEmpty({ fn, params }: MachineFunction, given: object, text: string): boolean {
  const first = { context: {}, event: {}, ...given };
  const args = [first, isCallable(params) ? unlessThrown(() => Reflect.apply(params, undefined, [first])) : params];
  const mayBe = ({ forms }: Value, wanted: string) =>
    [...forms].some((form) => (form instanceof Reference ? form.resolve(args).includes(wanted) : form.text === wanted));
  // Another field of the context that happens to be empty is no constant.
  const isConstant = ({ forms }: Value) =>
    ![...forms].some((form) => form instanceof Reference && form.path[0] === '0');
  return summaryOf(fn).comparisons.some(
    ([own, other, isOrdered]) => !isOrdered && isConstant(other) && mayBe(other, '') && mayBe(own, text),
  );
}
