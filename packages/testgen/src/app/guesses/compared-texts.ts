// Finds out whether a guard compares a text of a run with `''`. It follows the value, so no name of a field matters.
import { functionsOf, functionsOn, isMachine, type MachineFunction, unlessThrown } from '@synod/statechart/internal';
import type { AnyStateMachine } from 'xstate';
import { isCallable } from '../../code/source.ts';
import type { Value } from '../../interpreter/value.ts';
import type { AppStep } from '../../steps/app-step.ts';
import { Reference } from '../../summary/reference.ts';
import { summaryOf } from '../../summary/summary.ts';
import { memoizeWeak } from '../../values/memoize.ts';
import type { App } from '../model/app.ts';
import { type AppTransition, actorsIn } from '../model/state.ts';
import { stepsOf, type TakenRun } from '../search/confirm.ts';
import { eventOf, payloadOfStep } from '../steps/step-payload.ts';

const isGuard = ({ role }: MachineFunction): boolean => role === 'guard';

const guardsOf = memoizeWeak((machine: AnyStateMachine) => functionsOf(machine).filter(isGuard));

/** Lists the guards that compare a field of a context with `''`, which has `text` somewhere in a run. */
const guardsOfContexts = (run: TakenRun, text: string): readonly MachineFunction[] =>
  run
    .flatMap(({ state }) => actorsIn(state))
    .flatMap(({ ref: { logic }, snapshot: { context } }) =>
      isMachine(logic) ? guardsOf(logic).filter((guard) => comparesWithEmpty(guard, { context }, text)) : [],
    );

/** Returns the guards that the event of a run's step may meet, and that event. */
function guardsOfStep(app: App, run: TakenRun, index: number) {
  const payload = payloadOfStep(app, (run[index] as AppTransition).state, stepsOf(run)[index] as AppStep);
  const machine = payload?.receiver?.ref.logic;
  const guards = payload && isMachine(machine) ? functionsOn(machine, payload.type).filter(isGuard) : [];
  return { guards, event: payload && eventOf(payload) };
}

/**
 * Whether a guard compares a field with `''` that gets `text` in the step `start` of a run: in a context, or in an
 * event. It does not count if the run has passed it before, because the text then gets around a validation.
 */
export function isComparedWithEmpty(app: App, run: TakenRun, text: string, start: number): boolean {
  const steps = stepsOf(run).map((_, index) => guardsOfStep(app, run, index));
  const passed = steps.slice(0, Math.max(start, 0)).flatMap(({ guards }) => guards.map(({ fn }) => fn));
  const ofContexts = guardsOfContexts(run, text);
  if (ofContexts.length > 0) return !ofContexts.some(({ fn }) => passed.includes(fn));
  return steps.some(({ guards, event }) => guards.some((guard) => comparesWithEmpty(guard, { event }, text)));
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
