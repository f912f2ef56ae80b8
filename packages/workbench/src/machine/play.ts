import type {
  MachineChoice,
  MachineView,
  PlayedRun,
  PlayedStep,
  ShownMachine,
  ShownStep,
  StepSample,
} from '@synod/inspector/internal';
import { isSynodError, SynodError } from '@synod/protocol';
import { truncateText } from '@synod/protocol/internal/trace';
import { describeError, unlessThrown } from '@synod/statechart/internal';
import {
  App,
  type AppState,
  type AppStep,
  type AppTransition,
  actionTitle,
  allChoices,
  differingFields,
  displayValue,
  startApp,
  takeAppStep,
} from '@synod/testgen/internal';
import { asRecord } from '@synod/testgen/internal/as-record';
import { type AppSource, loadAppSource } from '../load/app-source.ts';
import { loadMachineSource } from '../load/machine-source.ts';
import { choiceIdOf, hasPayload, payloadOf, withPayload } from './steps.ts';
import { PageValues } from './values.ts';
import {
  type GuardCall,
  isUnhandled,
  labelOf,
  machineIdOf,
  machinesIn,
  outcomeOf,
  placeOfError,
  shownChartOf,
} from './words.ts';

const MAX_FIELD_LENGTH = 4_000;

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

  /** If the exports `check` or `properties` have a mistake, loads the machine without them. */
  static async load(module: string, onWork: OnWork): Promise<PlayedMachine> {
    try {
      return new PlayedMachine(await loadAppSource(module, {}), onWork);
    } catch (mistake) {
      const bare = await loadMachineSource(module, { seed: 1 });
      const options = { cases: bare.payloads.options ?? {} };
      return new PlayedMachine({ ...bare, options, properties: [], ignoresCases: false }, onWork, mistake);
    }
  }

  private constructor(source: AppSource, onWork: OnWork, mistake?: unknown) {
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
    for (const member of app.members.values()) member.onDecision = (call) => void this.#calls.push(call);
    return app;
  }

  /** The chart of a machine that has not started. */
  get emptyView(): MachineView {
    const chart = shownChartOf(this.app.main.machine);
    const root = { id: machineIdOf(this.app.main.name, ''), name: '', chart, state: null, isDone: false, context: [] };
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
    let last = startApp(this.app, input === undefined ? this.#inputs[0] : this.#values.read(input, () => this.#inputs));
    const run = [last];
    this.#values.observe(last);
    const shown = steps.map((played, index): ShownStep => {
      const before = last.state;
      const label = labelOf(
        unlessThrown(() => this.#values.stepOf(played.choice)) ?? JSON.parse(played.choice),
        before,
        this.#values,
      );
      const unfit = { label, payload: typeof played.value === 'string' ? played.value : '', violations: [] };
      if (run.length <= index) return { ...unfit, outcome: 'skipped', summary: '' };
      try {
        this.#onWork(`The step "${label}"`);
        last = this.#take(last, played);
      } catch (error) {
        if (isRuleError(error)) throw error;
        const summary = this.#values.message(isSynodError(error) ? error.message : describeError(error));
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
        ...outcomeOf(this.app, before, last, this.#calls, this.#values),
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

  #view(played: PlayedRun): MachineView {
    const { run, shown } = this.follow(played);
    const { state, isFatal, violations, members } = run.at(-1) as AppTransition;
    const before = run.at(-2)?.state;
    const machines = showMachines(isFatal && before ? before : state, before, this.#values);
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

  /** @throws SynodError that says why the step does not fit. */
  #take({ state, isFatal }: AppTransition, { choice, value, isIgnored }: PlayedStep): AppTransition {
    if (isFatal) throw new SynodError('RUN_OVER', 'An error has ended the run before this step.');
    const chosen = this.#values.stepOf(choice);
    const samples = () => allChoices(this.app, state).filter((step) => choiceIdOf(step) === choiceIdOf(chosen));
    const payload = value === undefined ? undefined : this.#values.read(value, () => samples().map(payloadOf));
    this.#calls = [];
    const step = withPayload(chosen, payload);
    const taken = takeAppStep(this.app, state, step);
    const missing =
      'fire' in step ? 'This timer is not running, or another is due first.' : 'Its actor is not running.';
    if (!taken) throw new SynodError('REPLAY_DIVERGED', missing);
    if (isUnhandled(taken) && !isIgnored) throw new SynodError('REPLAY_DIVERGED', 'No active state handles the event.');
    return taken;
  }

  #choices(state: AppState): readonly MachineChoice[] {
    this.#onWork('A guard or an action of the next steps');
    const groups = new Map<string, AppStep[]>();
    for (const step of allChoices(this.app, state))
      groups.set(choiceIdOf(step), [...(groups.get(choiceIdOf(step)) ?? []), step]);
    return [...groups.values()].flatMap((steps) => {
      const first = steps[0] as AppStep;
      const label = labelOf(first, state, this.#values);
      this.#onWork(`The step "${label}"`);
      const samples = steps.flatMap((step, index) => this.#try(state, step, index) ?? []);
      // The first sample is the one that a click takes.
      samples.sort((a, b) => Number(a.isRefused) - Number(b.isRefused));
      return samples.length > 0 ? { id: this.#values.choiceOf(first), label, samples } : [];
    });
  }

  /** Finds the transitions of a step. Returns undefined if the step is not possible. */
  #try(state: AppState, step: AppStep, index: number): StepSample | undefined {
    // The state after the step may show that its payload is secret.
    const sample = () => (hasPayload(step) ? this.#values.sampleOf(payloadOf(step), index) : { preview: '' });
    const unplaced = () => ({ ...sample(), actor: '', transitions: [], isRefused: false });
    try {
      const taken = takeAppStep(this.app, state, step);
      if (taken) this.#values.observe(taken);
      const { member, result } = taken?.members[0] ?? {};
      if (!member || !result) return taken && { ...unplaced(), ...placeOfError(state, taken) };
      const all = result.transitions.length > 0 ? result.transitions : result.guards;
      const [first] = all;
      // The others follow from raised events, or belong to other actors.
      const eventOf = (ref = '') => ref.slice(ref.indexOf('#'), ref.lastIndexOf('['));
      const own = all.filter(
        (each) => each.actor === first?.actor && eventOf(each.transition) === eventOf(first.transition),
      );
      return {
        ...sample(),
        actor: machineIdOf(member.name, first?.actor ?? ''),
        transitions: own.map(({ transition }) => transition),
        isRefused: result.transitions.length === 0 && result.guards.length > 0,
      };
    } catch (error) {
      if (isRuleError(error)) throw error;
      // The page shows the error when the user takes the step.
      return unplaced();
    }
  }
}

const skippedIn = ({ members }: AppTransition): readonly string[] =>
  members
    .flatMap(({ result }) => result?.actions ?? [])
    .flatMap(({ type, hasRun }) => (hasRun ? [] : actionTitle(type)));

function showMachines(state: AppState, before: AppState | undefined, values: PageValues): readonly ShownMachine[] {
  const earlier = before ? machinesIn(before) : [];
  return machinesIn(state).map(({ id, name, chart, actor: { ref, snapshot } }) => {
    const was = earlier.find(({ actor }) => actor.ref === ref)?.actor.snapshot;
    const changed = was ? differingFields(was.context, snapshot.context) : [];
    const context = Object.entries(asRecord(snapshot.context)).map(([field, value]) => ({
      field,
      text: truncateText(displayValue(values.shownAt(snapshot.context, [field], value)), MAX_FIELD_LENGTH),
      isChanged: changed.includes(field),
    }));
    return { id, name, chart, state: snapshot.value, isDone: snapshot.status === 'done', context };
  });
}
