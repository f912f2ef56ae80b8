import type {
  MachineChoice,
  MachineView,
  PlayedRun,
  PlayedStep,
  ShownStep,
  StepSample,
} from '@synod/inspector/internal';
import { isSynodError, SynodError } from '@synod/protocol';
import { describeError, titleOfError, unlessThrown } from '@synod/statechart/internal';
import {
  App,
  type AppState,
  type AppTransition,
  actionTitle,
  startApp,
  takeAppStep,
  whyKeptBack,
} from '@synod/testgen/internal';
import { type AppSource, loadAppSource } from '../load/app-source.ts';
import { loadMachineSource } from '../load/machine-source.ts';
import { type Choice, choicesIn, payloadsOf, stepOfChoice } from './choices.ts';
import { RunPoint } from './generated-ids.ts';
import { nameChoices } from './names.ts';
import { idleMachine, showMachines } from './shown-machines.ts';
import { hasPayload, payloadOf } from './steps.ts';
import { PageValues } from './values.ts';
import {
  forecastOf,
  type GuardCall,
  isUnhandled,
  labelOf,
  machineIdOf,
  machinesIn,
  NO_CHANGE,
  outcomeOf,
  placeOfError,
  refusalsOf,
  transitionsOf,
} from './words.ts';

const NO_TRANSITION = { actor: '', transitions: [], isRefused: false, refused: [], reason: '', taken: [] };

/** Is told what comes next, so that an endless loop can be named. */
type OnWork = (what: string) => void;

const isRuleError = (error: unknown): boolean => isSynodError(error) && error.code.startsWith('PROPERTY_');

/** Takes a user's steps on the model that `synod check` searches. */
export class PlayedMachine {
  app: App;
  readonly source: AppSource;
  readonly #onWork: OnWork;
  readonly #values: PageValues;
  /** The error for which the module's rules, or all options of its check, are left out. */
  #mistake: unknown;
  #calls: GuardCall[] = [];
  #origin = new RunPoint<{ readonly taken: AppTransition; readonly calls: GuardCall[] }>();

  /** If the exports `check` or `properties` have a mistake, loads the machine without them. */
  static async load(module: string, onWork: OnWork): Promise<PlayedMachine> {
    try {
      return new PlayedMachine(await loadAppSource(module, {}), onWork);
    } catch (mistake) {
      const bare = await loadMachineSource(module, { seed: 1 });
      const options = { cases: bare.payloads.options ?? {} };
      return new PlayedMachine({ ...bare, options, properties: [] }, onWork, mistake);
    }
  }

  constructor(source: AppSource, onWork: OnWork, mistake?: unknown) {
    this.source = source;
    this.#onWork = onWork;
    this.#values = new PageValues(source.options);
    this.#mistake = mistake;
    this.app = this.#createApp(source.options);
  }

  /** @throws the mistake in the module's check, if there is one. */
  get sourceToCheck(): AppSource {
    if (this.#mistake) throw this.#mistake;
    return this.source;
  }

  /** `maxEvents` limits a search, not a person. */
  #createApp({ maxEvents: _, ...options }: AppSource['options']): App {
    const app = new App(this.source.subject.machine, options);
    for (const member of app.members.values()) {
      member.onDecision = (call) => void this.#calls.push(call);
      member.allowNondeterminism();
    }
    this.#origin = new RunPoint();
    return app;
  }

  /** The chart of a machine that has not started. */
  get emptyView(): MachineView {
    const root = idleMachine(machineIdOf(this.app.main.name, ''), '', this.app.main.machine);
    const inputs = this.#inputs.some((input) => input !== undefined)
      ? this.#inputs.map((input, at) => this.#values.sampleOf(input, at))
      : [];
    return { machines: [root], inputs, steps: [], taken: 0, choices: [] };
  }

  get #inputs(): readonly unknown[] {
    return this.app.inputs.get(this.app.main) ?? [];
  }

  /** Takes the steps up to the first that does not fit. @throws SynodError `USAGE` for an invalid input. */
  follow({ input, steps }: PlayedRun): { run: readonly AppTransition[]; shown: readonly ShownStep[] } {
    this.#onWork('The start');
    let [point, { taken: last, calls }] = this.#origin.after(input, () => {
      const value = input === undefined ? this.#inputs[0] : this.#values.read(input, () => this.#inputs);
      return { taken: startApp(this.app, value), calls: [] };
    });
    const run = [last];
    this.#values.observe(last);
    const shown = steps.map((given, index): ShownStep => {
      const played = point.withOwnIds(given);
      const ids = given.ids ? [] : point.idsIn(played);
      const before = last.state;
      const chosen: Choice = unlessThrown(() => this.#values.stepOf(played.choice)) ?? JSON.parse(played.choice);
      const label = labelOf(unlessThrown(() => this.#stepOf(before, played)) ?? chosen, before, this.#values);
      // Only the state after a step tells whether its payload is secret.
      const unfit = { label, payload: '', violations: [] };
      if (run.length <= index) return { ...unfit, outcome: 'skipped', summary: '' };
      try {
        this.#onWork(`The step "${label}"`);
        const take = () => ({ taken: this.#take(last, played), calls: [...this.#calls] });
        [point, { taken: last, calls }] = point.after([played.choice, played.value, played.isIgnored], take);
      } catch (error) {
        if (isRuleError(error)) throw error;
        const summary = this.#values.message(isSynodError(error) ? titleOfError(error) : describeError(error));
        return { ...unfit, outcome: 'unfit', summary };
      }
      run.push(last);
      this.#values.observe(last);
      const violations = last.isFatal ? [] : last.violations.map(({ property }) => property);
      const payload = this.#values.preview(last.step && payloadOf(last.step));
      return {
        label,
        payload,
        violations,
        skippedActions: skippedIn(last),
        ...(ids.length > 0 && { ids }),
        ...outcomeOf(this.app, before, last, calls, this.#values),
      };
    });
    return { run, shown };
  }

  /** After a rule has thrown, plays without the rules. */
  view(played: PlayedRun): MachineView {
    try {
      return { ...this.#view(played), mistake: this.#mistake ? describeError(this.#mistake) : undefined };
    } catch (error) {
      if (!isRuleError(error) || this.#mistake) throw error;
      this.#mistake = error;
      this.app = this.#createApp({ ...this.source.options, properties: [] });
      return this.view(played);
    }
  }

  /** Tries a step after a run. @throws SynodError that says why the step does not fit. */
  preview(played: PlayedRun, step: PlayedStep): StepSample {
    const last = this.follow(played).run.at(-1) as AppTransition;
    this.#onWork('The step with this payload');
    return this.#values.tentatively(() => {
      const taken = this.#take(last, step);
      const effect = this.#effectOf(last.state, taken);
      return { ...effect, ...this.#values.sampleOf(this.#payloadOf(last.state, step), 0), value: step.value ?? '' };
    });
  }

  #view(played: PlayedRun): MachineView {
    const { run, shown } = this.follow(played);
    const { state, isFatal, violations, members } = run.at(-1) as AppTransition;
    const machines = showMachines(isFatal && run.length > 1 ? run.slice(0, -1) : run, this.#values);
    const failure = isFatal && (members.find((each) => each.failure)?.failure ?? violations[0]);
    return {
      ...this.emptyView,
      ...(machines.length > 0 && { machines }),
      steps: shown,
      taken: run.length - 1,
      choices: isFatal ? [] : this.#choices(state),
      ...(failure && { error: this.#values.message(failure.message) }),
    };
  }

  #payloadOf(state: AppState, { choice, value = '' }: PlayedStep): unknown {
    return this.#values.read(value, () => payloadsOf(this.app, state, this.#values.stepOf(choice)));
  }

  #stepOf(state: AppState, played: PlayedStep) {
    return stepOfChoice(this.#values.stepOf(played.choice), this.#payloadOf(state, played), state);
  }

  /** @throws SynodError that says why the step does not fit. */
  #take({ state, isFatal }: AppTransition, played: PlayedStep): AppTransition {
    if (isFatal) throw new SynodError('RUN_OVER', 'An error has ended the run before this step.');
    const step = this.#stepOf(state, played);
    this.#calls = [];
    const taken = takeAppStep(this.app, state, step);
    const missing =
      'fire' in step
        ? 'This timer is not running, or another is due first.'
        : (whyKeptBack(this.app, state, step) ?? 'Its actor is not running.');
    const [due] = state.due;
    if (!taken) throw new SynodError('REPLAY_DIVERGED', due ? `The cases say that ${due.type} comes first.` : missing);
    if (isUnhandled(taken) && !played.isIgnored && !due)
      throw new SynodError('REPLAY_DIVERGED', 'No active state handles the event.');
    return taken;
  }

  #choices(state: AppState): readonly MachineChoice[] {
    this.#onWork('A guard or an action of the next steps');
    const choices = choicesIn(this.app, state).flatMap(({ choice, payloads }) => {
      const name = labelOf(choice, state, this.#values);
      const label = choice.isWildcard ? `any event ${name}` : name;
      this.#onWork(`The step "${label}"`);
      const samples = payloads.flatMap((payload, index) => this.#try(state, choice, payload, index) ?? []);
      // The first sample is the one that a click takes.
      samples.sort((a, b) => rankOf(a) - rankOf(b));
      return samples.length > 0 ? { id: this.#values.choiceOf(choice), label, samples } : [];
    });
    return nameChoices(choices, machinesIn(state));
  }

  /** Finds the transitions of a step. Returns undefined if the step is not possible. */
  #try(state: AppState, choice: Choice, payload: unknown, index: number): StepSample | undefined {
    // The state after the step may show that its payload is secret.
    const sample = () => (hasPayload(choice) ? this.#values.sampleOf(payload, index) : { preview: '' });
    try {
      this.#calls = [];
      const taken = takeAppStep(this.app, state, stepOfChoice(choice, payload, state));
      return taken && { ...this.#effectOf(state, taken), ...sample() };
    } catch (error) {
      if (isRuleError(error)) throw error;
      // The page shows the error when the user takes the step.
      return { ...NO_TRANSITION, ...sample(), forecast: 'fails' };
    }
  }

  /** Describes the step that was tried last. */
  #effectOf(before: AppState, taken: AppTransition): Omit<StepSample, 'preview'> {
    this.#values.observe(taken);
    const forecast = forecastOf(before, taken, this.#values);
    const { member, result } = taken.members[0] ?? {};
    if (!member || !result) return { ...NO_TRANSITION, forecast, ...placeOfError(before, taken) };
    const all = result.transitions.length > 0 ? result.transitions : result.guards;
    const [first] = all;
    // The others follow from raised events, or belong to other actors.
    const eventOf = (ref = '') => ref.slice(ref.indexOf('#'), ref.lastIndexOf('['));
    const own = all.filter(
      (each) => each.actor === first?.actor && eventOf(each.transition) === eventOf(first.transition),
    );
    const refused = result.guards.filter((each) => each.actor === first?.actor && !each.condition && !each.outcome);
    const isRefused = result.transitions.length === 0 && result.guards.length > 0;
    const reason = refusalsOf(this.app, this.#calls, this.#values);
    return {
      actor: machineIdOf(member.name, first?.actor ?? ''),
      transitions: own.map(({ transition }) => transition),
      isRefused,
      refused: refused.map(({ transition }) => transition),
      reason,
      taken: transitionsOf(taken),
      fullForecast: forecastOf(before, taken, this.#values, Infinity),
      forecast: isRefused && !taken.isFatal ? `is refused${reason && `: ${reason}`}` : forecast,
    };
  }
}

/** Prefers a sample that changes something. One that throws takes no transition. */
function rankOf({ isRefused, taken, forecast }: StepSample): number {
  if (isRefused) return 3;
  return taken.length === 0 ? 2 : Number(forecast === NO_CHANGE);
}

const skippedIn = ({ members }: AppTransition): readonly string[] =>
  members
    .flatMap(({ result }) => result?.actions ?? [])
    .flatMap(({ type, hasRun }) => (hasRun ? [] : actionTitle(type)));
