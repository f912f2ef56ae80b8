import { forTerminal } from '@synod/terminal/escape';
import { interruptible } from '@synod/terminal/interrupt';
import { usageError } from '@synod/terminal/options';
import { EXIT, formatCount, formatTable, type Output } from '@synod/terminal/output';
import { createStatusLine } from '@synod/terminal/progress';
import { writeClusterTests } from '@synod/testgen';
import {
  type ClusterTestOptions,
  type ExploredModel,
  type GeneratedCluster,
  generateClusterTestsAsync,
  type ModelSelection,
  type WrittenCluster,
} from '@synod/testgen/internal';
import { loadNamedSpecification, locateSpecification } from '@synod/workbench/load/specifications';
import { destinationOf, relativeImportOf } from '@synod/workbench/test-files/format';
import type { GenerateCommandOptions } from './options.ts';
import { describeFileChange, uncoveredTargetLines } from './report.ts';
import { commandLine, hasTests, printGenerated, writeGenerated } from './run.ts';

/** The options of `synod generate --cluster`. */
export interface ClusterCommandOptions
  extends Pick<GenerateCommandOptions, 'out' | 'check' | 'maxWorlds' | 'maxDepth' | 'json'> {
  readonly model?: readonly string[];
  readonly nodes?: number;
}

/** Generates and writes tests of all machines of a protocol together. Returns the exit code. */
export async function runGenerateCluster(
  name: string,
  options: ClusterCommandOptions,
  output: Output,
): Promise<number> {
  const specification = await loadNamedSpecification(name);
  if (options.nodes !== undefined && !options.model)
    throw usageError('--nodes sets the size of a model; name the model with --model.');
  const generated = await interruptible((signal) => {
    const status = createStatusLine(output);
    const onProgress = ({ model, nodes, worlds }: ExploredModel) =>
      status.update(`${model} of ${nodes}: ${formatCount(worlds)} worlds`);
    const bounds = { ...boundsOf(options), signal, onProgress };
    return generateClusterTestsAsync(specification, bounds).finally(status.stop);
  });
  if (!generated) {
    output.remark('Stopped by Ctrl-C; nothing was written.');
    return EXIT.unknown;
  }
  const { module } = relativeImportOf({ module: locateSpecification(name).module, name: 'specification' }, options.out);
  const written = writeClusterTests(generated, {
    module,
    title: specification.title,
    ...destinationOf(options.out),
    command: commandOf(name, options),
  });
  const changed = writeGenerated(written, options, output);
  const json = jsonOf(name, generated, written, options, changed);
  printGenerated(written, options, output, summaryOf(generated, written, options, changed), json);
  if (options.check === true && changed) return EXIT.failed;
  return hasTests(generated.tests, written.leftOut, output) ? EXIT.ok : EXIT.unknown;
}

function boundsOf({ model, nodes, maxWorlds, maxDepth }: ClusterCommandOptions): ClusterTestOptions {
  const models = model?.map((each): ModelSelection => ({ name: each, ...(nodes !== undefined && { nodes }) }));
  return {
    ...(models && { models }),
    ...(maxWorlds !== undefined && { maxWorlds }),
    ...(maxDepth !== undefined && { maxSteps: maxDepth }),
  };
}

/** The command that generates the same file. */
const commandOf = (name: string, { model = [], nodes, maxWorlds, maxDepth, out }: ClusterCommandOptions): string =>
  commandLine(
    [name, '--cluster'],
    [
      ...model.map((each) => ['--model', each] as const),
      ['--nodes', nodes],
      ['--max-worlds', maxWorlds],
      ['--max-depth', maxDepth],
      ['--out', out],
    ],
  );

function summaryOf(
  { tests, coverage, unreached, choice, leftOut }: GeneratedCluster,
  written: WrittenCluster,
  { out, check }: ClusterCommandOptions,
  changed: boolean,
): string {
  const rows = coverage
    .filter(({ total }) => total > 0)
    .map(({ kind, covered, total }) => [kind, `${covered}/${total}`, `${((100 * covered) / total).toFixed(1)} %`]);
  const steps = tests.reduce((sum, test) => sum + test.steps.length, 0);
  const least = choice.atLeast === tests.length ? 'the minimum' : `at least ${choice.atLeast} are necessary`;
  return [
    `${formatCount(tests.length)} tests with ${formatCount(steps)} steps, selected from ${formatCount(choice.candidates)} traces: ${least}`,
    formatTable(rows, () => undefined),
    ...uncoveredTargetLines(unreached.map(({ target, reason, text }) => [reason === 'dead', `${target.id}: ${text}`])),
    ...forTerminal(leftOut).map(({ model, text }) => `not explored ${model}: ${text}`),
    ...written.leftOut.map(
      ({ name }) => `not written ${forTerminal(name)}: source code cannot create the values that it needs`,
    ),
    ...describeFileChange(out, changed, check === true),
  ].join('\n');
}

function jsonOf(
  protocol: string,
  { tests, coverage, unreached, models, leftOut, choice }: GeneratedCluster,
  written: WrittenCluster,
  { out }: ClusterCommandOptions,
  changed: boolean,
): unknown {
  return {
    protocol,
    ...(out === undefined ? { source: written.source } : { file: out, changed }),
    coverage: Object.fromEntries(coverage.map(({ kind, covered, total }) => [kind, { covered, total }])),
    tests: tests.map(({ name, model, nodes, covers, steps }) => ({
      name,
      model,
      nodes,
      steps: steps.length,
      covers: covers.map(({ id }) => id),
    })),
    traces: choice,
    models,
    unreached: unreached.map(({ target, reason, text }) => ({ kind: target.kind, id: target.id, reason, text })),
    leftOut: [...leftOut, ...written.leftOut],
  };
}
