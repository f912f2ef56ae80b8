// Applies the analysis of guesses in `synod check` to the runs of `synod property` and `synod generate`.

import { missingGlobalOf } from '@synod/files/internal/modules';
import { isSynodError } from '@synod/protocol';
import { pathOf, unlessThrown } from '@synod/statechart/internal';
import type { EventObject } from 'xstate';
import { withoutEmptyTexts } from '../app/guesses/empty-texts.ts';
import { guessOf } from '../app/guesses/guesses.ts';
import { hasUndescribedInput, undescribedValueOf } from '../app/guesses/invented-values.ts';
import { App } from '../app/model/app.ts';
import { activeActorsOf } from '../app/model/member.ts';
import type { AppOptions } from '../app/model/options.ts';
import type { AppFinding, AppResult } from '../app/model/result.ts';
import type { AppState } from '../app/model/state.ts';
import { chartDefectsOf } from '../app/report/chart-defects.ts';
import { extendRun, lastOf, stepsOf, type TakenRun } from '../app/search/confirm.ts';
import { violationKey } from '../app/search/search.ts';
import { canSendNow, hasCases } from '../app/steps/callbacks.ts';
import { canFail } from '../app/steps/failing-actors.ts';
import { titleOfActor } from '../app/steps/step-payload.ts';
import { startApp } from '../app/steps/transition.ts';
import { searchApp } from '../check/check.ts';
import type { PayloadSource } from '../payloads/create.ts';
import { callbackEventTypesOf, sentEventTypesOf } from '../payloads/sent-events.ts';
import { SYSTEM_EVENT_TYPES, sendingKindOf } from '../payloads/system-actors.ts';
import { describeStimulus } from '../play/play.ts';
import type { MachineViolation } from '../properties/property.ts';
import type { StimulusScript } from '../search/near-misses.ts';
import type { ThrownError } from '../search/notes.ts';
import { stimulusOfStep } from '../steps/step.ts';
import type { Stimulus } from '../steps/test-case.ts';
import { sendOrdersOf } from '../summary/send-order.ts';
import { splitInput } from '../values/guarded-input.ts';
import { entryOf, memoizeWeak } from '../values/memoize.ts';
import { modelOf } from '../world/subject.ts';
import type { PropertyWalkOptions, ViolatingRun } from './walk.ts';

/** A choice that a violation rests on, and that the real app may never make. */
export interface RunGuess {
  readonly text: string;
  /** Whether the machine throws in a step that a real run may need. */
  readonly mayBlock: boolean;
  /** Set if the run has a step that the code of its actor rules out, and that `synod check` never takes. */
  readonly isImpossible?: true;
}

type AppSettings = Pick<PropertyWalkOptions, 'subject' | 'payloads' | 'properties'>;

/**
 * Returns the app for the options of a walk.
 * Undefined if the values are no guesses, because they come from a protocol or from the user's own subject or payloads.
 */
const appOf = memoizeWeak(({ subject, payloads, properties }: AppSettings): App | undefined => {
  const { options } = payloads as Partial<PayloadSource>;
  if (!options || subject.hosted || !modelOf(subject)) return undefined;
  const starts = payloads.inputs.map(splitInput);
  // A starting point is the user's choice, like a case.
  const inputs = starts.map(({ input }) => input);
  const cases = starts.some(({ from }) => from) ? { ...options, inputs, firstEvents: [], onlyAfter: {} } : options;
  return unlessThrown(() => new App(subject.machine, { cases, properties } as AppOptions));
});

/** Returns the certain defects that the machine shows without a run. */
export function defectsIn(settings: AppSettings): readonly AppFinding[] {
  const app = appOf(settings);
  return app ? chartDefectsOf(app) : [];
}

/** Simulates the machine without properties. Undefined if its values are not those of an app. */
export async function simulate(settings: AppSettings, options: AppOptions): Promise<AppResult | undefined> {
  const app = appOf(settings);
  return app && searchApp(new App(app.machine, { ...app.options, ...options }));
}

/** Whether a step sends an event from outside that the machine raises itself, and that the cases do not name. */
function sendsRaisedEvent({ machine, options }: App, step: Stimulus): step is Stimulus & { send: EventObject } {
  const type = 'send' in step && !step.to ? step.send.type : undefined;
  if (type === undefined || options.cases?.events?.[type] || options.cases?.firstEvents?.includes(type)) return false;
  return sentEventTypesOf(machine).self.includes(type);
}

/** Returns the guess of a run. A violation that the analysis cannot follow has none, and so it stands. */
export function guessIn(settings: PropertyWalkOptions, { broken, input, steps }: ViolatingRun): RunGuess | undefined {
  const app = ['loop', 'real', 'roundTrip'].includes(broken.kind) ? undefined : appOf(settings);
  if (!app) return undefined;
  const global = broken.kind === 'error' && missingGlobalOf(broken.message);
  if (global) return { text: `no global ${global}; define it with --dom or --setup`, mayBlock: true };
  const stimuli = steps.map(stimulusOfStep);
  const guess = unlessThrown(() =>
    guessInRun(app, followInApp(app, { input, stimuli }), broken.kind === 'error' ? 'error' : broken),
  );
  const type = stimuli.find((each) => sendsRaisedEvent(app, each))?.send.type;
  const text = `${type} from outside, which the machine's own code sends; if it can come, give the cases events["${type}"]`;
  return guess ?? (type === undefined ? undefined : { text, mayBlock: false });
}

/** An error that the search for tests has met. */
export interface JudgedError extends ThrownError {
  /** Names the guess that the error rests on, if any. */
  readonly guess?: string;
}

/** Adds its guess to each error for which `synod check` would say unknown. */
export async function withGuesses(
  { subject, payloads }: Pick<AppSettings, 'subject' | 'payloads'>,
  thrown: readonly ThrownError[],
): Promise<readonly JudgedError[]> {
  if (thrown.length === 0) return [];
  // Only the inputs of the runs show whether they begin at a starting point.
  const inputs = thrown.map(({ input }) => input);
  const settings = { subject, payloads: { ...payloads, inputs }, properties: [] };
  const app = appOf(settings);
  if (!app) return thrown;
  const found = thrown.map((script) =>
    unlessThrown(() => {
      const followed = followInApp(app, script);
      const guess = guessInRun(app, followed, 'error');
      return guess && { text: guess.text, error: errorOf(followed.run) };
    }),
  );
  if (!found.some(Boolean)) return thrown;
  // The search keeps one run for each error, and a run with a guess can hide one without. The check looks for that.
  const checked = await searchApp(new App(app.machine, app.options)).catch((error) => {
    if (!isSynodError(error)) throw error;
  });
  if (!checked) return thrown;
  const violated = new Set(checked.failures.map(violationKey));
  return thrown.map((each, at) => {
    const guess = found[at];
    if (!guess || (guess.error && violated.has(violationKey(guess.error)))) return each;
    return { ...each, guess: guess.text };
  });
}

const errorOf = (run: TakenRun) => lastOf(run).violations.find(({ kind }) => kind === 'error');

/** `broken` is the violation of a rule, or `error` for the error that ends the run. */
function guessInRun(
  app: App,
  { input, run, impossible }: ReturnType<typeof followInApp>,
  broken: MachineViolation | 'error',
): RunGuess | undefined {
  const isError = broken === 'error';
  const failure = isError && impossibleFailureIn(app, run);
  if (failure) return { text: failure, mayBlock: false, isImpossible: true };
  if (impossible[0]) {
    const step = describeStimulus(impossible[0]);
    const text = `${step}, which no callback can send then; if one can, give "relay" cases`;
    return { text, mayBlock: false, isImpossible: true };
  }
  const violation = isError ? errorOf(run) : broken;
  if (!violation) return undefined;
  const guess = guessOf(app, { violation, input, steps: stepsOf(run) });
  return guess && { text: guess.text, mayBlock: isError && !guess.isAssumed };
}

/** Gives a callback's event to a callback that can send it now. Undefined if none can. Other steps stay as they are. */
function possibleFormOf(app: App, state: AppState, step: Stimulus): Stimulus | undefined {
  const event = 'relay' in step ? step.event : 'send' in step && !step.to ? step.send : undefined;
  const world = state.worlds.get(app.main);
  const path = 'relay' in step ? step.relay : 'done' in step ? step.done : undefined;
  const watch = world && activeActorsOf(world).find((each) => each.path === path);
  // Only a watch sends its event. It does so once, and then ends.
  if (event?.type === SYSTEM_EVENT_TYPES.watch && sendsRaisedEvent(app, step)) return undefined;
  if (watch && sendingKindOf(watch.ref.logic) === 'watch' && !hasCases(app.main, watch, 'relay'))
    return canSendNow(state, app.main, watch, SYSTEM_EVENT_TYPES.watch) === 'relay' in step ? step : undefined;
  if (!event || !world || !callbackEventTypesOf(app.machine).includes(event.type)) return step;
  const sender = activeActorsOf(world).find(
    (actor) =>
      ('relay' in step ? actor.path === step.relay : sendOrdersOf(actor.ref.logic).has(event.type)) &&
      canSendNow(state, app.main, actor, event.type),
  );
  return (
    sender && ('relay' in step ? step : { relay: sender.path, event, ...(step.guards && { guards: step.guards }) })
  );
}

function impossibleFailureIn(app: App, run: TakenRun): string | undefined {
  const { step } = lastOf(run);
  const state = run.at(-2)?.state;
  if (!state || !step || !('fail' in step)) return undefined;
  const invented = undescribedValueOf(app, state, step);
  const world = state.worlds.get(app.main);
  if (!world || !invented || canFail(invented.actor, world)) return undefined;
  return `a failure of ${titleOfActor(invented.actor)}, which its code does not show; if it can fail, give the cases ${invented.cases}`;
}

/**
 * Returns a run with a text in place of each empty one that was inferred,
 * and without the impossible events of callbacks and the outside events that the machine raises.
 */
export function withoutGuesses(settings: PropertyWalkOptions, { input, stimuli }: StimulusScript): StimulusScript {
  const app = appOf(settings);
  const { run = [], impossible = [] } = (app && unlessThrown(() => followInApp(app, { input, stimuli }))) ?? {};
  const possible = stimuli.filter((each) => !impossible.includes(each) && !(app && sendsRaisedEvent(app, each)));
  const filled = possible.map((stimulus) => {
    const before = run[run.findIndex(({ step }) => step === stimulus) - 1];
    const invented = app && before && undescribedValueOf(app, before.state, stimulus);
    return invented?.value ? { ...stimulus, [invented.field]: withoutEmptyTexts(invented.value) } : stimulus;
  });
  return { input: app && hasUndescribedInput(app) ? withoutEmptyTexts(input) : input, stimuli: filled };
}

/** Takes a run in an app. There, each timer that fires during a wait is a step of its own. */
function followInApp(app: App, { input, stimuli }: StimulusScript) {
  const run = [startApp(app, input)];
  const impossible: Stimulus[] = [];
  const ends = new Map<unknown, number>();
  let nowMs = 0;
  const nextTimer = () =>
    (lastOf(run).state.worlds.get(app.main)?.open.timers ?? [])
      .map((timer) => ({ ...timer, endMs: entryOf(ends, timer.token, () => nowMs + timer.dueMs) }))
      .sort((a, b) => a.endMs - b.endMs)[0];
  for (const stimulus of stimuli) {
    let timer = nextTimer();
    if (!('wait' in stimulus)) {
      const step = possibleFormOf(app, lastOf(run).state, stimulus);
      if (step) extendRun(app, run, step);
      else impossible.push(stimulus);
      continue;
    }
    const untilMs = nowMs + stimulus.wait;
    const { guards } = stimulus;
    for (; timer && timer.endMs <= untilMs; timer = nextTimer()) {
      nowMs = timer.endMs;
      if (!extendRun(app, run, { fire: timer.event.type, of: pathOf(timer.source), ...(guards && { guards }) })) break;
    }
    nowMs = untilMs;
  }
  return { input, run, impossible };
}
