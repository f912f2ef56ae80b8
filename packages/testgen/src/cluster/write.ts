import { syntaxOfFile } from '@synod/files/internal/modules';
import { layOutItems, stringLiteral } from '@synod/protocol/internal/values';
import { checkOptions } from '@synod/statechart/internal';
import { entryOf } from '../values/memoize.ts';
import type { OmittedTest } from '../write/contents.ts';
import { finishFile } from '../write/finish.ts';
import { coverageSummary, formatUncovered, formatUnwritable, lineComment, withHeader } from '../write/header.ts';
import { formatImports } from '../write/imports.ts';
import type { FileOptions } from '../write/options.ts';
import { TestSourceWriter } from '../write/steps.ts';
import type { GeneratedClusterTest } from './case.ts';
import type { GeneratedCluster } from './generated.ts';
import { withRoutes } from './name.ts';
import { CLUSTER_TARGET_KINDS } from './targets.ts';

export interface ClusterFileOptions extends Pick<FileOptions, 'language' | 'file'> {
  /** The module that exports `specification`, such as `synod/machines/raft`. */
  readonly module: string;
  /** The specification's title, used in test names. */
  readonly title: string;
  /** The command that generates the file again. */
  readonly command?: string;
}

export interface WrittenCluster {
  readonly source: string;
  /** Tests that cannot be written as source code, with the reasons. */
  readonly leftOut: readonly OmittedTest[];
}

/** Formats cluster tests as a readable Vitest file. The output is deterministic. */
export function writeClusterTests(generated: GeneratedCluster, options: ClusterFileOptions): WrittenCluster {
  checkOptions('writeClusterTests', options, 'command module title file language');
  const source = new TestSourceWriter();
  const groups = new Map<string, GeneratedClusterTest[]>();
  for (const test of generated.tests) entryOf(groups, `${test.model} ${test.nodes}`, () => []).push(test);
  const blocks = [...groups.values()].map((tests) => groupText(tests, source, options));
  const imports = formatImports(
    'play-cluster',
    options.language === 'javascript' ? [] : ['ClusterStart'],
    ['clusterOf', 'playCluster'],
    [
      { from: 'vitest', text: '{ describe, it }' },
      { from: options.module, text: '{ specification }' },
    ],
    source,
    syntaxOfFile(options.file),
  );
  const notes = notesOf(generated, source.leftOut);
  const text = withHeader(
    `${imports}\n${blocks.join('\n')}`,
    options.command,
    coverageSummary(generated.coverage),
    notes,
  );
  return { source: finishFile(text, options), leftOut: source.leftOut };
}

function notesOf(generated: GeneratedCluster, leftOut: readonly OmittedTest[]): readonly string[] {
  const { unreached, models, choice, tests } = generated;
  const least =
    choice.atLeast === tests.length ? 'the fewest that do' : `no fewer than ${choice.atLeast} of them would do`;
  const worlds = models.map(
    ({ model, nodes, timing, worlds: seen, complete }) =>
      `${model} of ${nodes}${timing === 'any' ? ' with any timer at any time' : ''} (${seen} worlds${complete ? ', all there are' : ''})`,
  );
  return [
    `Selected: ${tests.length} of ${choice.candidates} traces, ${least}.`,
    `Explored: ${worlds.join('; ')}.`,
    ...formatUncovered(CLUSTER_TARGET_KINDS, unreached, ({ target, text }) => `${target.id}: ${text}`, {
      most: 40,
      report: 'synod generate --cluster --json',
    }),
    ...generated.leftOut.map(({ model, text }) => `Not explored: ${model}. ${text}`),
    ...leftOut.map(({ name, unwritable }) => `Not written: ${name}, for ${formatUnwritable(unwritable)}.`),
  ];
}

function groupText(tests: readonly GeneratedClusterTest[], source: TestSourceWriter, options: ClusterFileOptions) {
  const { model, nodes, start } = tests[0] as GeneratedClusterTest;
  const written = tests.flatMap((test) => source.test(test.name, testText(test, source)));
  const starts = start.map((each) => source.step(each, 4, 4, true));
  return [
    `describe(${stringLiteral(`${options.title}, ${model} of ${nodes}`)}, () => {\n`,
    `  const cluster = clusterOf(specification, ${stringLiteral(model)}, ${nodes});\n`,
    `  const start${options.language === 'javascript' ? '' : ': readonly ClusterStart[]'} = ${layOutItems('[', starts, ']', 2, 43)};\n\n`,
    written.join('\n'),
    '});\n',
  ].join('');
}

function testText(test: GeneratedClusterTest, source: TestSourceWriter): string {
  const steps = withRoutes(test.start, test.steps).map(({ step, route }) => {
    const verb = 'drop' in step ? 'Loses' : 'Delivers';
    const remark = route ? `        ${lineComment(`${verb} ${route.type}: ${route.from} → ${route.to}`)}` : '';
    return `${remark}        ${source.step(step, 8, 8)},\n`;
  });
  return [
    ...coversOf(test).map((text) => `  ${lineComment(text)}`),
    `  it(${stringLiteral(test.name)}, async () => {\n`,
    `    await playCluster(cluster, {\n      start,\n      steps: [\n${steps.join('')}      ],\n    });\n`,
    '  });\n',
  ].join('');
}

/** Lists the targets that a test covers, grouped by kind. */
function coversOf({ covers }: GeneratedClusterTest): readonly string[] {
  return CLUSTER_TARGET_KINDS.flatMap((kind) => {
    const ids = covers.filter((each) => each.kind === kind).map(({ id }) => id.replace(/^sometimes /, ''));
    return ids.length > 0 ? [`Covers ${kind}: ${ids.join(', ')}.`] : [];
  });
}
