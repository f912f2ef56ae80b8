import { writeText } from '@synod/files/internal';
import { referenceOf } from '@synod/files/internal/modules';
import { isPlainObject } from '@synod/protocol/internal';
import { forTerminal } from '@synod/terminal/escape';
import { EXIT, failureLine, type Output, successLine } from '@synod/terminal/output';
import {
  type AppRun,
  describeAppFailure,
  type PropertyReplay,
  replayRun,
  writeRegressionTest,
} from '@synod/testgen/internal';
import { loadCases } from '../generate/cases.ts';
import { importPath, languageOf, relativeImportOf } from '../generate/run.ts';
import { openInspector } from '../inspect/run.ts';
import { recordAppRun } from '../property/recording.ts';
import { type AppSource, loadAppSource } from './source.ts';

interface ReplayFlags {
  readonly module?: string;
  readonly setup?: string;
  readonly port: number;
  readonly inspect?: boolean;
  readonly asTest?: string | boolean;
}

/** Replays a run that `synod check` or `synod sim` found in an ordinary machine. Returns the exit code. */
export async function replayAppRun(
  path: string,
  file: PropertyReplay,
  flags: ReplayFlags,
  output: Output,
): Promise<number> {
  const source = await loadAppSource(flags.module ?? file.module, file);
  const run = { property: file.broken.property, input: file.input, steps: file.run ?? [] };
  const options = { ...source.options, ...file.settings };
  if (flags.inspect) {
    await openInspector(
      { recording: await recordAppRun(path, file, source.subject, run, options) },
      flags.port,
      output,
    );
    return EXIT.ok;
  }
  if (flags.asTest) {
    const out = typeof flags.asTest === 'string' ? flags.asTest : undefined;
    const test = await testOf(file, source, run, out, flags.setup);
    if (out !== undefined) writeText(out, test);
    output.result(out === undefined ? test.trimEnd() : `Wrote ${out}`, { file: out, test });
    return EXIT.ok;
  }
  const failure = replayRun(source.subject.machine, run, options);
  const repeats = failure?.property === run.property;
  const verdict = repeats
    ? successLine('The run repeats: it violates the same property again.')
    : failureLine(`The run does not repeat: it no longer violates "${forTerminal(run.property)}".`);
  const lines = failure ? describeAppFailure(failure) : [];
  output.result([...forTerminal(lines), verdict].join('\n'), {
    ...file,
    repeats,
    failure: failure ?? null,
  });
  return repeats ? EXIT.ok : EXIT.failed;
}

async function testOf(
  file: PropertyReplay,
  { subjects, beside, ignoresCases, options }: AppSource,
  run: AppRun,
  out?: string,
  setup?: string,
): Promise<string> {
  const machine = relativeImportOf(subjects, out);
  const exported: Record<string, { module: string; name: string }> = {};
  const settings = { ...file.settings };
  if (isPlainObject(beside.check)) exported.check = { module: machine.module, name: 'check' };
  for (const key of ['properties', 'cases'] as const) {
    const given = file[key] === undefined ? undefined : referenceOf(file[key]);
    if (given && /\.jsonc?$/i.test(given.file)) Object.assign(settings, { cases: await loadCases(given.file) });
    else if (given) exported[key] = { module: importPath(given.file, out), name: given.name ?? 'default' };
    else if (beside[key] && !(key === 'cases' && ignoresCases)) exported[key] = { module: machine.module, name: key };
  }
  const globals = setup !== undefined && { setup: importPath(setup, out) };
  const results = [...(options.cases?.types?.actors.values() ?? [])].flatMap(({ done, next }) => [done, next]);
  const readsTypes = results.some(
    (shape) => shape && shape.kind !== 'unknown' && !(shape.kind === 'literal' && shape.value === undefined),
  );
  return writeRegressionTest(run, {
    ...machine,
    ...globals,
    language: languageOf(out),
    exported,
    settings,
    readsTypes,
  });
}
