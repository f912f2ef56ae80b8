import { configurationOfSearch } from '@synod/checker/internal';
import type { Lab, Recording } from '@synod/inspector/internal';
import { encodeTrace, type Specification, SynodError, type TraceRecord } from '@synod/protocol';
import { formatCompact } from '@synod/protocol/internal/trace';
import { type Model, NO_WARNINGS, withMutant } from '@synod/protocol/internal/verify';
import type { ReplayFile } from '@synod/simulator';
import { asRecord } from '@synod/testgen/internal/as-record';
import { behaviourOf, firstDifference } from '@synod/trace';
import type { TraceDifference } from '@synod/trace/internal';
import { mutationOf } from '../diagnosis/diagnose.ts';
import { type FaultOptions, faultArguments, withFaults } from '../load/faults.ts';
import { findModel, findMutant, modelNodeCount } from '../load/specifications.ts';
import type { CounterexampleFile } from '../saved-runs/counterexample-file.ts';
import { ModelLab } from './model-lab.ts';
import { SimulationLab } from './simulation-lab.ts';

/** A recording for the inspector, with a lab if the run can be continued. */
export interface InspectorContent {
  readonly recording: Recording;
  readonly lab?: Lab;
}

/** The model to step through. */
export interface LabModelOptions extends FaultOptions {
  readonly model?: string;
  readonly nodes?: number;
  readonly mutant?: string;
}

/**
 * Creates a lab that starts with the run of a replay file.
 * @throws SynodError `RUN_NOT_REPEATABLE`, and the errors of `simulate`.
 */
export function labOfReplay(specification: Specification, file: ReplayFile): SimulationLab {
  return repeating(new SimulationLab(specification, file), (records) =>
    firstDifference(file.trace.map(behaviourOf), records.map(behaviourOf)),
  );
}

/**
 * Removes from a model's run what depends on the path by which a search first reached each state: the fields that the
 * model ignores, and changes of a field to an equal value.
 */
function withoutPathDependence(records: readonly TraceRecord[], ignored: readonly string[] = []): TraceRecord[] {
  const values = new Map<string, string>();
  const news = (actor: string, fields: unknown) =>
    Object.entries(asRecord(fields)).flatMap(([name, value]) => {
      const key = `${actor} ${name}`;
      const text = formatCompact(value);
      if (ignored.includes(name) || values.get(key) === text) return [];
      values.set(key, text);
      return [[name, text] as const];
    });
  return records.map((given) => {
    const record = JSON.parse(encodeTrace(given)) as TraceRecord;
    // Earlier releases marked every restart as recovered. The context shows what was recovered.
    if (record.type === 'spawn')
      return { ...record, recovered: false, context: Object.fromEntries(news(record.actor, record.context)) };
    return record.type === 'transition'
      ? { ...record, changed: Object.fromEntries(news(record.actor, record.changed)) }
      : given;
  });
}

/**
 * Returns the lab if its run equals the recorded one.
 * Otherwise the inspector would show another run than the one in the file.
 */
function repeating<L extends Lab>(
  lab: L,
  compare: (records: readonly TraceRecord[]) => TraceDifference | undefined,
): L {
  const difference = compare(lab.first.records);
  if (!difference) return lab;
  throw new SynodError(
    'RUN_NOT_REPEATABLE',
    `The run does not repeat because the protocol has changed since it was recorded. ${difference.message}`,
  );
}

/**
 * Creates a lab for the model of a counterexample. It starts with the run of the counterexample.
 * @throws SynodError `RUN_NOT_REPEATABLE`, `USAGE` if the model no longer exists, and the errors of the checker.
 */
export function labOfCounterexample(specification: Specification, file: CounterexampleFile): ModelLab {
  const { model: name, nodes, mutant, faults, verdicts } = file;
  const model = findModel(specification, name);
  const choice = { nodes, ...faults, ...(mutant && { mutant }) };
  const modelled = modelWith(specification, model, choice);
  const strict = verdicts?.some((each) => each.name === NO_WARNINGS.name);
  const configuration = configurationOfSearch(modelled.configuration, { draw: file.draw, strict });
  const found = { ...modelled, configuration, ...(verdicts && { searchVerdicts: verdicts }) };
  const comparable = (records: readonly TraceRecord[]) =>
    withoutPathDependence(records.map(behaviourOf), found.configuration.ignored);
  const compare = (records: readonly TraceRecord[]) => firstDifference(comparable(file.trace), comparable(records));
  const title = titleOf(specification, model, nodes, choice);
  return repeating(new ModelLab(title, found, { ...file, isSameTrace: (trace) => !compare(trace) }), compare);
}

/**
 * Creates a lab that starts in the initial state of a model.
 * @throws SynodError `USAGE`, and the errors of the checker.
 */
export function labOfModel(specification: Specification, choice: LabModelOptions): InspectorContent {
  const model = findModel(specification, choice.model, choice.partition);
  const { mutant } = choice;
  const nodes = modelNodeCount(model, choice.nodes);
  const lab = new ModelLab(
    titleOf(specification, model, nodes, choice),
    modelWith(specification, model, { ...choice, nodes }),
  );
  const about = { protocol: specification.name, model: model.name, ...(mutant !== undefined && { mutant }), nodes };
  const { records, verdicts } = lab.first;
  return { lab, recording: { records, about, unit: 'step', ...(verdicts && { verdicts }) } };
}

function modelWith(specification: Specification, model: Model, { nodes, mutant, ...faults }: LabModelOptions) {
  const { roles } = mutant === undefined ? specification : withMutant(specification, findMutant(specification, mutant));
  return {
    roles,
    scenario: model.about,
    mutation: mutationOf(specification, mutant),
    configuration: withFaults(model.configure(modelNodeCount(model, nodes)), faults),
  };
}

function titleOf(
  { title }: Specification,
  model: Model,
  nodes: number,
  { mutant, ...faults }: LabModelOptions,
): string {
  const mistake = mutant === undefined ? '' : `, mutant ${mutant}`;
  const budgets = faultArguments(faults);
  const given = budgets.length > 0 ? `, ${budgets.join(' ')}` : '';
  return `${title}, model ${model.name}${mistake}, ${nodes} nodes${given}`;
}
