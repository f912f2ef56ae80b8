import { relative } from 'node:path';
import type { CheckResult } from '@synod/checker';
import type { CheckProgress, PropertyResult } from '@synod/checker/internal';
import { writeText } from '@synod/files/internal';
import type { Specification } from '@synod/protocol';
import { LINEARIZABILITY, type Model, NO_WARNINGS } from '@synod/protocol/internal/verify';
import { forTerminal } from '@synod/terminal/escape';
import { interruptible } from '@synod/terminal/interrupt';
import { usageError } from '@synod/terminal/options';
import { countWithNoun, type Output, paint } from '@synod/terminal/output';
import { createStatusLine } from '@synod/terminal/progress';
import { faultArguments, pickFaultOptions } from '@synod/workbench/load/faults';
import {
  findModel,
  findMutant,
  isSpecificationName,
  loadNamedSpecification,
  locateSpecification,
  modelNodeCount,
} from '@synod/workbench/load/specifications';
import {
  type CounterexampleOrigin,
  counterexampleFile,
  encodeCounterexample,
} from '@synod/workbench/saved-runs/counterexample-file';
import { describeExplanation } from '../sim/story.ts';
import { countWarnings, describeLeftOut, VERDICT_EXIT, type Verdict, verdictLine, worstOf } from '../verdict.ts';
import { describeCounterexample } from './counterexample.ts';
import { describeCheckProgress, describeCheckResult, describeFixed } from './describe.ts';
import { type ModelSearchOptions, searchModel } from './search.ts';

export interface CheckCommandOptions extends ModelSearchOptions {
  readonly model?: string;
  readonly allModels?: boolean;
  /** The URL of a NATS server. */
  readonly workers?: string;
  readonly trace: boolean;
  readonly save?: string | false;
  readonly property?: string;
  readonly json?: boolean;
}

const OPPOSITE = { holds: 'violated', violated: 'holds', unknown: 'unknown' } as const;
const EXPECTED_MARKS = { holds: '✗', violated: '✓', unknown: '?' } as const;

/** Checks one model of a protocol, or all, and prints the results in the order of the models. Returns the exit code. */
export async function runCheck(protocol: string, options: CheckCommandOptions, output: Output): Promise<number> {
  const specification = await loadNamedSpecification(protocol);
  const models = modelsOf(specification, options, isSpecificationName(protocol));
  const isSeries = options.allModels === true || models.length > 1;
  const others = options.model === undefined ? specification.models.filter((each) => !models.includes(each)) : [];
  for (const line of describeLeftOut(
    'model',
    others.map(({ name }) => name),
  ))
    output.remark(line);
  const verdicts: Verdict[] = [];
  let warnings = 0;
  const announce = (model: Model) =>
    output.remark(
      forTerminal(
        `${specification.title}, model ${model.name}, ${modelNodeCount(model, options.nodes)} nodes: ${model.about}`,
      ),
    );
  const tell = async (model: Model, result: CheckResult) => {
    warnings += countWarnings(result);
    // The first counterexample keeps the file.
    const save = verdicts.includes('violated') ? false : (options.save ?? false);
    verdicts.push(
      await report(protocol, specification, model, result, { ...options, save, allModels: isSeries }, output),
    );
  };
  await interruptible(async (signal) => {
    if (options.workers !== undefined) {
      const { distributeModels } = await import('../worker/spread.ts');
      const plan = { specification, reference: locateSpecification(protocol), options };
      const results = await distributeModels({ url: options.workers, signal, output }, plan, models);
      for (const [model, result] of results) {
        announce(model);
        await tell(model, result);
      }
      return;
    }
    for (const model of models) {
      announce(model);
      const status = createStatusLine(output);
      const onProgress = (progress: CheckProgress) => status.update(describeCheckProgress(progress));
      await tell(model, await searchModel(specification, model, options, { signal, onProgress }).finally(status.stop));
      if (signal.aborted) return;
    }
  });
  const missing = models.length - verdicts.length;
  if (missing > 0) output.remark(`Stopped by Ctrl-C; ${countWithNoun(missing, 'model')} without a result.`);
  const verdict = worstOf(verdicts, missing === 0, verdicts.includes('passed') ? 'passed' : 'holds');
  const extent = `${verdicts.length} of ${countWithNoun(models.length, 'model')}`;
  if (isSeries && !options.json) output.result(verdictLine(verdict, [extent], warnings), {});
  return VERDICT_EXIT[verdict];
}

/**
 * The models to check. Without `--model`, these are all models of a user's protocol that the options fit. A built-in
 * protocol has too many for that. Validates the options before anything runs.
 */
function modelsOf(specification: Specification, options: CheckCommandOptions, isBuiltIn: boolean): readonly Model[] {
  const { mutant, property, nodes, allModels } = options;
  if (mutant !== undefined) findMutant(specification, mutant);
  const chosen = findModel(specification, options.model, options.partition);
  const namesIn = (model: Model) => {
    const { properties, object } = model.configure(modelNodeCount(model, nodes));
    const all = [...properties, ...(object ? [LINEARIZABILITY] : []), ...(options.strict ? [NO_WARNINGS] : [])];
    return all.map(({ name }) => name);
  };
  const fits = (model: Model) =>
    (nodes === undefined || (model.nodes.min <= nodes && nodes <= model.nodes.max)) &&
    (property === undefined || namesIn(model).includes(property));
  const fitting = isBuiltIn || options.model !== undefined ? [] : specification.models.filter(fits);
  const models = allModels ? specification.models : fitting.length > 0 ? fitting : [chosen];
  for (const model of models) modelNodeCount(model, nodes);
  if (property === undefined || models.every(fits)) return models;
  const names = namesIn(chosen).map((name) => `"${name}"`);
  throw usageError(`Model "${chosen.name}" has no property "${property}"; choose one of ${names.join(', ')}.`);
}

/** The properties that a model is meant to violate with this number of nodes. */
const expectedViolationsOf = ({ expected }: Model, nodes: number): readonly string[] =>
  expected.flatMap((each) => (each.nodes === nodes ? (each.violates ?? []) : []));

/** Prints the result of a model, and saves its run. */
async function report(
  protocol: string,
  specification: Specification,
  model: Model,
  result: CheckResult,
  options: CheckCommandOptions,
  output: Output,
): Promise<Verdict> {
  const { property, save, mutant } = options;
  const nodes = modelNodeCount(model, options.nodes);
  const faults = pickFaultOptions(options);
  const facts = { protocol: specification.name, model: model.name, nodes, ...(mutant !== undefined && { mutant }) };
  const about: CounterexampleOrigin = {
    ...facts,
    ...(Object.keys(faults).length > 0 && { faults }),
    ...savedSearchOf(options, result),
    command: commandOf(specification, model, nodes, options),
  };
  // Somebody who names a model, or the first of a built-in protocol, wants to see its counterexamples.
  const isJudged = options.allModels || (options.model === undefined && !isSpecificationName(protocol));
  const expected = isJudged ? expectedViolationsOf(model, nodes) : [];
  const shown = runsOf(result, property).filter(({ name }) => name === property || !expected.includes(name));
  const isFaultless = result.faults === 0 && Object.values(faults).some(Boolean);
  const text = [
    ...(options.allModels ? [paint('bold', `Model ${forTerminal(model.name)}`, process.stdout)] : []),
    describeCheckResult(result),
    ...(isFaultless ? [`? ${faultArguments(faults).join(' ')}: no fault was possible in this model.`] : []),
  ];
  const explanations = new Map<PropertyResult, object>();
  for (const each of options.trace ? shown : []) {
    if (!options.json) text.push('', describeCounterexample(each));
    const file = each.verdict === 'violated' && counterexampleFile(about, each, result.properties);
    if (!file) continue;
    // Loaded on demand, so that a search without a violation does not pay for the narrator.
    const { narrateCounterexample } = await import('@synod/workbench/labs/explain');
    const explanation = narrateCounterexample(specification, file)?.explanation;
    explanations.set(each, { explanation });
    text.push(...describeExplanation(explanation));
  }
  if (save && (shown[0] || !options.allModels))
    saveRun(save, about, shown[0], result.properties, output, isSpecificationName(protocol) ? undefined : protocol);
  const verdicts = result.properties.map(({ name, verdict }) =>
    expected.includes(name) ? OPPOSITE[verdict] : verdict,
  );
  for (const { name, verdict } of result.properties.filter((each) => expected.includes(each.name)))
    text.push(
      `${EXPECTED_MARKS[verdict]} The model is expected to violate ${forTerminal(name)}${verdict === 'holds' ? ', but does not' : ''}.`,
    );
  const verdict = worstOf(verdicts, result.complete && !isFaultless);
  const search = `${result.complete ? 'all' : 'stopped after'} ${countWithNoun(result.distinct, 'state')}`;
  const bounds = [`model ${model.name}`, countWithNoun(nodes, 'node'), faultArguments(faults).join(' '), search];
  const isAsExpected = verdict === 'holds' && expected.length > 0;
  text.push(verdictLine(isAsExpected ? 'passed' : verdict, [...bounds, describeFixed(result)], countWarnings(result)));
  const properties = result.properties.map((each) => ({ ...each, ...explanations.get(each) }));
  output.result(text.join('\n'), { ...facts, ...(options.trace ? { ...result, properties } : withoutTraces(result)) });
  return isAsExpected ? 'passed' : verdict;
}

/** The command that repeats this search. */
function commandOf({ name }: Specification, model: Model, nodes: number, options: CheckCommandOptions): string {
  const { mutant, search, seed } = options;
  return [
    'synod check',
    name,
    ...['--model', model.name, '--nodes', `${nodes}`],
    ...(mutant === undefined ? [] : ['--mutant', mutant]),
    ...faultArguments(options),
    ...(search === 'breadth' ? [] : ['--search', search]),
    ...(seed === undefined ? [] : ['--seed', `${seed}`]),
    ...(options.strict ? ['--strict'] : []),
    ...(options.draws === undefined ? [] : ['--draws', `${options.draws}`]),
    ...(options.symmetry ? [] : ['--no-symmetry']),
    ...(options.reduction ? [] : ['--no-reduction']),
  ].join(' ');
}

/** The options with which a test repeats this search. A run's length bounds only a breadth-first search. */
function savedSearchOf(options: CheckCommandOptions, { states }: CheckResult): Pick<CounterexampleOrigin, 'search'> {
  const { search: order, seed, maxDepth, symmetry, reduction } = options;
  const search = {
    ...(order !== 'breadth' && { order, minStates: states, ...(maxDepth !== undefined && { maxDepth }) }),
    ...(seed !== undefined && { seed }),
    ...(!symmetry && { symmetry }),
    ...(!reduction && { reduction }),
  };
  return Object.keys(search).length > 0 ? { search } : {};
}

/** The runs to show: that of the requested property, or else those of all violated properties. */
const runsOf = ({ properties }: CheckResult, property: string | undefined): readonly PropertyResult[] =>
  properties.filter(
    ({ name, verdict, trace }) => trace && (property === undefined ? verdict === 'violated' : name === property),
  );

/** Saves the run behind a verdict, and says how to replay it. `module` is the path of a user's protocol. */
export function saveRun(
  path: string,
  about: CounterexampleOrigin,
  result: PropertyResult | undefined,
  all: readonly PropertyResult[],
  output: Output,
  module?: string,
): void {
  const file = result && counterexampleFile(about, result, all);
  if (!file) return output.remark('Nothing was saved: no run shows a violation or the requested property.');
  writeText(path, encodeCounterexample(file), { replaces: 'saved run' });
  const shown = relative('', path) || path;
  const command = `synod replay ${shown}${module === undefined ? '' : ` --module ${module}`}`;
  output.remark(
    forTerminal(
      `Saved ${shown}. To show it, run: ${command} (add --inspect to open the inspector, or --as-test FILE to keep it as a test)`,
    ),
  );
}

const withoutTraces = (result: CheckResult) => ({
  ...result,
  properties: result.properties.map(({ trace: _, ...property }) => property),
});
