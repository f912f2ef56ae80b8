import { type Counterexample, ModelBrowser } from '@synod/checker';
import type { ModelRun } from '@synod/checker/internal';
import type { ContinueOptions, Lab, LabChoicePoint, LabGraph, LabRun } from '@synod/inspector/internal';
import { type CheckConfiguration, SynodError } from '@synod/protocol';
import { redactValue, SECRET_PLACEHOLDER } from '@synod/protocol/internal/secrets';
import type { Roles } from '@synod/protocol/internal/verify';
import { withDiagnosis } from '../diagnosis/diagnose.ts';
import type { Mutation } from '../diagnosis/mutant.ts';
import type { PropertyVerdict } from '../saved-runs/counterexample-file.ts';
import { unknownVerdicts, verdictsOfRun } from './checker-run.ts';
import { choiceLabel } from './choice-words.ts';
import { clientHistory } from './history.ts';
import { stepEndIndexes, stepSpans } from './spans.ts';

/** Default length of a random walk. */
const USUAL_WALK = 20;

interface Walked extends LabRun {
  readonly source: Source;
  readonly model: ModelRun;
  /** The cumulative number of records after initialisation and after each step. */
  readonly ends: readonly number[];
}

interface Modelled {
  readonly configuration: CheckConfiguration;
  /** What the model is about. */
  readonly scenario?: string;
  readonly roles: Roles;
  readonly mutation?: Mutation | undefined;
  /** The verdicts of an earlier search. */
  readonly searchVerdicts?: readonly PropertyVerdict[];
}

/** The model of a run. A lab has two if it also shows a mutant's original. */
type Source = Modelled & { readonly browser: ModelBrowser };

const sourceOf = (modelled: Modelled): Source => ({
  ...modelled,
  browser: new ModelBrowser(modelled.configuration, modelled.roles),
});

/** A model to step through by hand. */
export class ModelLab implements Lab<Walked> {
  readonly title: string;
  readonly goesOn = 'at random';
  readonly untilMs = false;
  readonly first: Walked;
  readonly #source: Source;

  /**
   * `saved`: the run to start with. Default: the initial state.
   * @throws SynodError `MODEL_INVALID`, or `RUN_NOT_REPEATABLE` if the model does not have this run.
   */
  constructor(title: string, modelled: Modelled, saved?: Saved) {
    this.title = title;
    this.#source = sourceOf(modelled);
    const steps = saved?.steps ?? [];
    const text = steps.length > 0 ? 'the saved run' : 'the initial state';
    this.first = this.#walked(this.#source, follow(this.#source.browser, saved ?? { steps }), 0, text, saved);
  }

  async choices(run: Walked, at: number): Promise<LabChoicePoint> {
    const steps = stepsOf(run, at);
    const { choices, ended } = run.source.browser.choices(run.model, steps);
    const state = run.source.browser.stateOf(run.model, steps);
    return {
      records: run.ends[steps] ?? 0,
      choices: choices.map(({ id, action, node, text }) => ({
        id,
        kind: action,
        node,
        text,
        subject: choiceLabel(text),
      })),
      ...(ended !== undefined && { ended }),
      ...(state !== undefined && { state }),
    };
  }

  async take(run: Walked, at: number, choice: string): Promise<Walked> {
    const steps = stepsOf(run, at);
    return this.#walked(run.source, run.source.browser.take(run.model, steps, choice), run.ends[steps] ?? 0);
  }

  async goOn(run: Walked, at: number, { steps: count = USUAL_WALK, seed = 1 }: ContinueOptions): Promise<Walked> {
    const steps = stepsOf(run, at);
    const walked = run.source.browser.walk(run.model, steps, { count, seed });
    return this.#walked(run.source, walked, run.ends[steps] ?? 0, `at random, seed ${seed}`);
  }

  async graph(limit: number): Promise<LabGraph> {
    return this.#source.browser.graph(limit);
  }

  async visit(state: number): Promise<Walked> {
    return this.#walked(this.#source, this.#source.browser.visit(state), 0, `a shortest run to state ${state}`);
  }

  async counterexample(): Promise<Walked> {
    const found = this.#source.browser.counterexample();
    if (found)
      return this.#walked(this.#source, found.run, 0, `a counterexample to ${found.property || 'an assertion'}`);
    throw new SynodError(
      'NO_COUNTEREXAMPLE',
      'Found no run that violates an "always" or "step" property; synod check searches further, and checks "eventually" properties too.',
    );
  }

  async correctRun({ source, model, verdicts }: Walked): Promise<Walked> {
    const { browser, configuration, roles, mutation } = source;
    if (mutation && verdicts?.diagnosis?.deciding) {
      const original = sourceOf({ configuration, roles: { ...roles, [mutation.mutant.role]: mutation.original } });
      const run = followWherePossible(original.browser, browser.tell(model).steps);
      return this.#walked(original, run, 0, 'the same steps without the mutant, where possible');
    }
    throw new SynodError(
      'NO_PASSING_RUN',
      'Only the run of a mutant has a correct run to compare with; choose other steps in the lab.',
    );
  }

  #walked(source: Source, model: ModelRun, shared: number, text?: string, saved?: Saved): Walked {
    const told = source.browser.tell(model);
    const { steps, trace, tracks } = told;
    const run = { ...told, ...(saved?.cycleFrom !== undefined && { cycleFrom: saved.cycleFrom }) };
    const { configuration, roles, mutation, scenario, searchVerdicts } = source;
    const judged = verdictsOfRun(run, searchVerdicts ?? unknownVerdicts(tracks), saved?.property);
    const ends = stepEndIndexes(stepSpans(trace, steps.length), trace.length);
    const history = clientHistory(trace, configuration.object);
    const verdicts = withDiagnosis(
      { ...judged, ...(history && { history }) },
      {
        network: (records) => source.browser.network(model, stepsOf({ ends }, records)),
        configuration,
        roles,
        mutation,
        scenario,
        records: trace,
        property: saved?.property,
        changes: () => source.browser.changes(model),
      },
    );
    const wrong = verdicts.properties.find(({ at, verdict }) => at && verdict === 'violated');
    return {
      source,
      model,
      records: trace,
      shared,
      ends,
      text: text ?? steps.at(-1)?.text ?? 'no steps yet',
      ...(wrong && { verdict: `${wrong.name} is violated.` }),
      verdicts,
    };
  }
}

type Step = Pick<ReturnType<ModelBrowser['tell']>['steps'][number], 'action' | 'text'>;

/** A run found by a search. A liveness violation needs `cycleFrom` in addition to the steps. */
interface Saved {
  readonly steps: readonly Step[];
  readonly property?: string;
  readonly cycleFrom?: number | undefined;
  isSameTrace?(trace: Counterexample['trace']): boolean;
}

/** The number of steps that are complete after this many records. */
const stepsOf = ({ ends }: Pick<Walked, 'ends'>, at: number): number =>
  Math.max(
    0,
    ends.findLastIndex((end) => end <= at),
  );

const withoutFields = (text: string) => text.replace(/\{.*\}/, '');

/** The choices that may be a saved step. A step from an earlier release may show a value that is now hidden. */
function choicesFor<T extends Step>(step: Step, choices: readonly T[]): T[] {
  const similar = choices.filter(({ action }) => action === step.action);
  const exact = similar.filter(({ text }) => text === step.text);
  if (exact.length > 0) return exact;
  const outline = redactValue(withoutFields(step.text));
  return similar.filter(({ text }) => text.includes(SECRET_PLACEHOLDER) && withoutFields(text) === outline);
}

/** Maximum number of dead ends that `follow` backs out of. */
const MAX_DEAD_ENDS = 2_000;

/** Takes the steps of a saved run. Several choices may have the same text, as when they differ only in secrets. */
function follow(browser: ModelBrowser, { steps, property, isSameTrace }: Saved): ModelRun {
  const isSaved = ({ trace, tracks }: Counterexample) => {
    const track = tracks.find(({ name, kind }) => name === property && kind !== 'eventually' && kind !== 'leadsTo');
    return (!track || track.changes.at(-1)?.[1] === (track.kind === 'sometimes')) && isSameTrace?.(trace) !== false;
  };
  let longest = browser.start;
  let deadEnds = 0;
  const open = [longest];
  while (open.length > 0 && deadEnds < MAX_DEAD_ENDS) {
    const run = open.pop() as ModelRun;
    const { length } = run.actions;
    const step = steps[length];
    if (!step && isSaved(browser.tell(run))) return run;
    if (length > longest.actions.length) longest = run;
    const next = step ? choicesFor(step, browser.choices(run, length).choices) : [];
    open.push(...next.reverse().map(({ id }) => browser.take(run, length, id)));
    if (next.length === 0) deadEnds++;
  }
  const { length } = longest.actions;
  if (length === steps.length) return longest;
  throw new SynodError(
    'RUN_NOT_REPEATABLE',
    `The protocol has changed since this run was recorded: step ${length + 1} ("${steps[length]?.text}") is no longer possible. Search for a new run with synod check.`,
  );
}

/** Takes the steps of another protocol's run. Messages may differ in their fields, and impossible steps are skipped. */
function followWherePossible(browser: ModelBrowser, steps: readonly Step[]): ModelRun {
  return steps.reduce((run, { action, text }) => {
    const { length } = run.actions;
    const similar = browser
      .choices(run, length)
      .choices.filter((each) => each.action === action && withoutFields(each.text) === withoutFields(text));
    const next = similar.find((each) => each.text === text) ?? similar[0];
    return next ? browser.take(run, length, next.id) : run;
  }, browser.start);
}
