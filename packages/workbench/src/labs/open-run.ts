import { basename } from 'node:path';
import { linesOf } from '@synod/files/internal';
import type { JudgedProperty, NarratedStory, Recording, Verdicts } from '@synod/inspector/internal';
import { isSynodError, type TraceRecord } from '@synod/protocol';
import type { Violation } from '@synod/simulator';
import { loadNamedSpecification } from '../load/specifications.ts';
import { checkedTrace, type PropertyFile, type RunFile, readAnyRun } from '../saved-runs/run-file.ts';
import { openTraceFile } from '../saved-runs/trace-file.ts';
import { verdictsOfRun } from './checker-run.ts';
import { narrateRun } from './explain.ts';
import { clientHistory } from './history.ts';
import { type InspectorContent, labOfCounterexample, labOfReplay } from './labs.ts';

/** The trace size, in characters, above which a trace is read on demand and its client history is not checked. */
const MAX_JUDGED = 32 * 1024 * 1024;

/** Reads the file of a run as a recording, with its verdicts. `module` is the path of a user's protocol. */
export async function loadRecording(path: string, module?: string): Promise<Recording> {
  const long = longTrace(path);
  if (long) return long;
  const run = readAnyRun(path);
  if (run.kind === 'property') return (await import('../saved-runs/recording.ts')).recordMachineRun(run, module);
  const again = await violationAgain(run, module);
  const records = again?.records ?? checkedTrace(run);
  const verdicts = again?.verdicts ?? verdictsIn(run, records);
  return { ...headOf(path, run), records, ...(verdicts && { verdicts }) };
}

/**
 * Whether a trace exceeds `MAX_JUDGED`. Counts characters instead of using the file size, because the file may be
 * compressed.
 */
function isLong(path: string): boolean {
  let length = 0;
  for (const line of linesOf(path)) {
    length += line.length + 1;
    if (length > MAX_JUDGED) return true;
  }
  return false;
}

/** A trace that is read on demand; undefined if the file is not a long trace. */
export function longTrace(path: string): Recording | undefined {
  const trace = openTraceFile(path);
  if (!trace || !isLong(path)) return undefined;
  return { records: () => linesOf(path), about: { file: basename(path), ...trace.header.about } };
}

/** The recording of a run, and its lab. If the run cannot be continued, passes the reason to `say`. */
export async function contentOfRun(
  path: string,
  run: RunFile | PropertyFile,
  module: string | undefined,
  say: (why: string) => void,
): Promise<InspectorContent> {
  if (run.kind === 'property') return { recording: await loadRecording(path, module) };
  const lab = await labOf(run, module, say);
  // Prefer the lab's replay of the run, which has more details than the file.
  const records = lab?.first.records ?? checkedTrace(run);
  const verdicts = lab?.first.verdicts ?? verdictsIn(run, records);
  const recording = { ...headOf(path, run), records, ...(verdicts && { verdicts }) };
  return { recording, ...(lab && { lab }) };
}

/** The story of a run, with the explanation of its violation. */
export async function storyOf(run: RunFile, module: string | undefined): Promise<NarratedStory> {
  const again = await violationAgain(run, module);
  const records = again?.records ?? run.trace;
  const verdicts = again?.verdicts ?? (isViolation(run) ? verdictsIn(run, records) : undefined);
  return narrateRun(records, run.kind === 'counterexample' ? 'step' : 'ms', verdicts);
}

const isViolation = (run: RunFile): boolean =>
  run.kind === 'counterexample' || (run.kind === 'replay' && Boolean(run.file.violation));

/** Replays a violating run if possible. Its diagnosis requires evaluating the protocol's property. */
const violationAgain = async (run: RunFile, module: string | undefined) =>
  isViolation(run) ? (await labOf(run, module, () => {}))?.first : undefined;

function headOf(path: string, run: RunFile): Omit<Recording, 'records'> {
  const name = basename(path);
  if (run.kind === 'trace') return { about: { file: name, ...run.file.about } };
  if (run.kind === 'replay') {
    const { protocol, simulation, mutant, nodes, seed, violation } = run.file;
    return {
      about: { file: name, protocol, simulation, ...(mutant !== undefined && { mutant }), nodes, seed },
      ...(violation && { verdict: violation.message }),
    };
  }
  const { protocol, model, mutant, nodes, property, verdict, message, command, cycleFrom, steps } = run.file;
  // If the run halts, its cycle is empty and nothing repeats.
  const repeats = cycleFrom !== undefined && cycleFrom < steps.length;
  const circle = repeats ? ` The steps from ${cycleFrom + 1} to ${steps.length} repeat forever.` : '';
  return {
    unit: 'step',
    about: { file: name, protocol, model, ...(mutant !== undefined && { mutant }), nodes, command },
    verdict: `${property} ${verdict}${message ? `, ${message}` : ''}.${circle}`,
  };
}

/** The verdicts that the file contains. */
function verdictsIn(run: RunFile, records: readonly TraceRecord[]): Verdicts | undefined {
  if (run.kind === 'counterexample') {
    const { verdicts, property: name, kind, verdict, message } = run.file;
    const searchVerdicts = verdicts ?? [{ name, kind, verdict, ...(message !== undefined && { message }) }];
    return verdictsOfRun({ ...run.file, trace: records }, searchVerdicts, name);
  }
  const history = historyIn(records);
  const properties = run.kind === 'replay' && run.file.violation ? [violated(run.file.violation, records.length)] : [];
  return properties.length > 0 || history ? { properties, ...(history && { history }) } : undefined;
}

/** Undefined if the events do not form a valid history: the nodes of a real cluster have separate clocks. */
function historyIn(records: readonly TraceRecord[]): Verdicts['history'] {
  try {
    return clientHistory(records, undefined);
  } catch (error) {
    if (isSynodError(error, 'HISTORY_INVALID')) return undefined;
    throw error;
  }
}

const violated = ({ property: name, kind, message }: Violation, records: number): JudgedProperty => ({
  name,
  kind: kind === 'history' ? 'linearizable' : kind,
  verdict: 'violated',
  message,
  at: [Math.max(0, records - 1), records],
});

/**
 * Creates the lab that lets the user continue a saved run. If the run cannot be reproduced, passes the reason to
 * `say`.
 */
async function labOf(
  run: RunFile,
  module: string | undefined,
  say: (why: string) => void,
): Promise<InspectorContent['lab']> {
  if (run.kind === 'trace') return undefined;
  try {
    const specification = await loadNamedSpecification(module ?? run.file.protocol);
    return run.kind === 'replay' ? labOfReplay(specification, run.file) : labOfCounterexample(specification, run.file);
  } catch (error) {
    if (!isSynodError(error)) throw error;
    const isFound = isSynodError(error, 'RUN_NOT_REPEATABLE') || module !== undefined;
    const hint = isFound ? '' : ' If the protocol is not built in, give its module with --module.';
    say(`You can view this run but not continue it. ${error.message}${hint}`);
    return undefined;
  }
}
