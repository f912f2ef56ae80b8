// `jiti record.ts FOLDER` runs the command of each `<Run />`, and writes what its player shows into the folder.
import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { createProgram } from '@synod/cli/dist/program.js';
import type { Recording } from '@synod/inspector/internal';
import { assert, type TraceRecord } from '@synod/protocol';
import { labOfModel } from '@synod/workbench/labs/labs';
import { loadRecording } from '@synod/workbench/labs/open-run';
import { loadNamedSpecification } from '@synod/workbench/load/specifications';
import { playbackOf, withNotes } from './moments.ts';
import { type RunTag, runTags } from './runs.ts';

/**
 * State limit for each search. Larger searches make the build too slow, and checking a mutant might never finish
 * without a limit.
 */
const MAX_STATES = '50000';

const [folder = '.'] = process.argv.slice(2);

const argumentsOf = (command: string): string[] =>
  [...command.matchAll(/'([^']*)'|\S+/g)].map(([word, quoted]) => quoted ?? word);

const option = (args: readonly string[], name: string): string | undefined =>
  args.includes(name) ? args[args.indexOf(name) + 1] : undefined;

/** The run that `check` or `sim` saves. */
async function saved(args: readonly string[]): Promise<Recording> {
  const file = join(folder, 'saved.json');
  const limit = args[0] === 'check' ? ['--max-states', MAX_STATES] : ['--no-shrink'];
  await createProgram().parseAsync([...args, ...limit, '--save', file], { from: 'user' });
  return loadRecording(file).finally(() => rm(file, { force: true }));
}

/** Records the run that results from choosing `steps` in a model. */
async function stepped(args: readonly string[], steps: string): Promise<Recording> {
  const [model, nodes, mutant] = ['--model', '--nodes', '--mutant'].map((name) => option(args, name));
  const choice = { ...(model && { model }), ...(nodes && { nodes: Number(nodes) }), ...(mutant && { mutant }) };
  const { lab, recording } = labOfModel(await loadNamedSpecification(args[1] ?? ''), choice);
  assert(lab, 'a model has a lab');
  let run = lab.first;
  for (const step of steps.split('; ')) {
    const { choices } = await lab.choices(run, run.records.length);
    const chosen = choices.find(({ text }) => new RegExp(step).test(text));
    if (!chosen) throw new Error(`"${step}" is none of these steps:\n${choices.map(({ text }) => text).join('\n')}`);
    run = await lab.take(run, run.records.length, chosen.id);
  }
  return { ...recording, ...run };
}

async function record({ name, of, steps = '', notes = '', why, violates, tells = '' }: RunTag): Promise<void> {
  const args = argumentsOf(of);
  const recording = await (args[0] === 'inspect' ? stepped(args, steps) : saved(args));
  // A simulation continues after `--seconds` to check recovery; cut that part off.
  const end = 1_000 * Number(option(args, '--seconds') ?? Number.POSITIVE_INFINITY);
  const records = (recording.records as readonly TraceRecord[]).filter(({ at }) => at <= end);
  const playback = playbackOf(records, recording);
  const narration = playback.moments.map(({ text }) => text).join(' ');
  const isMeant =
    playback.moments.find(({ tone }) => tone === 'violation')?.text === (violates && `${violates} is violated.`);
  if (!isMeant || !new RegExp(tells).test(narration))
    throw new Error(`The run does not match its page. Its narration is:\n${narration}`);
  await writeFile(join(folder, `${name}.json`), JSON.stringify(withNotes(playback, notes, why)));
}

const failures: string[] = [];
for (const tag of runTags())
  await record(tag).catch((error: Error) =>
    failures.push(`machines/src/${tag.protocol}/README.md, run ${tag.name}: ${error.message}\n`),
  );
await new Promise((resolve) => process.stderr.write(failures.join(''), resolve));
process.exitCode = failures.length > 0 ? 1 : 0;
