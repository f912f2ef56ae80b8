import { basename } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { type DecidingStep, type Recording, recordApp } from '@synod/inspector/internal';
import type { TraceRecord } from '@synod/protocol';
import { type AppOptions, type MachineProperty, machineAdapter } from '@synod/testgen';
import {
  type AnyEvent,
  type AppFailure,
  type AppRun,
  applyStimulus,
  asXStateEvent,
  describeFailure,
  inspectRun,
  type PropertyExplanation,
  type PropertyReplay,
  replayProperty,
  replayRun,
  type TestSubject,
} from '@synod/testgen/internal';
import { unlessThrown } from '../diagnosis/run-states.ts';

/** Removes the traces of the test harness from a record: its call sites, and the events that control its stand-ins. */
function asInApp(record: TraceRecord): TraceRecord {
  const { sentFrom: _, ...rest } = record as TraceRecord & { readonly sentFrom?: unknown };
  return ('event' in rest ? { ...rest, event: asXStateEvent(rest.event as AnyEvent) } : rest) as TraceRecord;
}

/** Records a machine in the test harness. Events for the stand-in of its parent, which has no actor system, are omitted. */
const recordHarness: typeof recordApp = (node, next) => {
  const inspect = recordApp(node, (record) => next(asInApp(record)));
  return (event) => Object(event.actorRef).system && inspect(event);
};

/** Runs a saved run on the machine under XState, and records it for the inspector with the violation at its last step. */
export async function recordPropertyRun(
  path: string,
  file: PropertyReplay,
  subject: TestSubject,
  properties: readonly MachineProperty[],
): Promise<Recording> {
  const { machine, hosted } = subject;
  const records: TraceRecord[] = [];
  let [step, lastStepAt] = [0, 0];
  const inspect = recordHarness(machine.id.replaceAll(/\W/g, '') || 'app', (record) =>
    records.push({ ...record, at: step }),
  );
  const run = await machineAdapter(machine, { hosted, inspect })();
  await run.start(file.input);
  // XState would never return from the last step of an endless loop.
  for (const each of file.broken.kind === 'loop' ? file.steps.slice(0, -1) : file.steps) {
    [step, lastStepAt] = [step + 1, records.length];
    await applyStimulus(run, each);
  }
  const [verdict = ''] = describeFailure({ ...file, ...file.broken, foundIn: file.steps.length });
  const replayed = unlessThrown(() => replayProperty(subject, file, { properties }));
  return recordingOf(path, file, verdict, records, lastStepAt, replayed?.sameFailure ? replayed : {});
}

/** Records a run of `synod check` or `synod sim`. Each deployed machine appears as a node. */
export async function recordAppRun(
  path: string,
  file: PropertyReplay,
  { machine }: TestSubject,
  run: AppRun,
  options: AppOptions,
): Promise<Recording> {
  const records: TraceRecord[] = [];
  const nodes = new Map<string, ReturnType<typeof recordApp>>();
  let [step, lastStepAt] = [0, 0];
  // A run that no longer fails in the same way opens without an explanation.
  const found = unlessThrown(() => replayRun(machine, run, options));
  const failure = found?.property === run.property && found.steps.length === run.steps.length ? found : undefined;
  // XState reports nothing for some steps, such as a crash, so a note stands for them.
  const noteStepsBefore = (end: number) => {
    for (const [text = ''] of failure?.story.slice(step + 1, end) ?? []) {
      [step, lastStepAt] = [step + 1, records.length];
      records.push({ type: 'note', node: records.at(-1)?.node ?? '', at: step, seq: 0, clock: {}, text });
    }
  };
  inspectRun(machine, run, options, (event, name, index) => {
    noteStepsBefore(index);
    if (index > step) [step, lastStepAt] = [index, records.length];
    const node = (name || machine.id).match(/\w+/g)?.join('-') ?? 'app';
    if (!nodes.has(node))
      nodes.set(
        node,
        recordHarness(node, (record) => records.push({ ...record, at: step })),
      );
    nodes.get(node)?.(event);
  });
  // The observer records a step that threw only after the current task.
  await setImmediate();
  noteStepsBefore(Infinity);
  const verdict = `${run.property} is violated: ${file.broken.message}`;
  return recordingOf(
    path,
    file,
    verdict,
    records,
    lastStepAt,
    failure ?? {},
    failure && decidingStepOf(failure, records),
  );
}

function decidingStepOf({ deciding, story }: AppFailure, records: readonly TraceRecord[]): DecidingStep | undefined {
  if (!deciding) return undefined;
  const { step, instead } = deciding;
  return {
    record: records.findIndex(({ at }) => at === step),
    comparedWith: 'passing',
    rows: (instead.length > 0 ? instead : ['ends before this step']).map((expected, at) => ({
      label: `step ${step + at}`,
      actual: story[step + at]?.[0] ?? '',
      expected,
    })),
    note: `Both runs are the same before step ${step}.`,
  };
}

function recordingOf(
  path: string,
  file: PropertyReplay,
  verdict: string,
  records: readonly TraceRecord[],
  lastStepAt: number,
  { about, evidence }: PropertyExplanation,
  deciding?: DecidingStep,
): Recording {
  const { property: name, message } = file.broken;
  const at = [Math.min(lastStepAt, records.length - 1), records.length] as const;
  return {
    unit: 'step',
    about: { file: basename(path), machine: file.machine, seed: file.seed },
    verdict,
    records,
    verdicts: {
      properties: [{ name, kind: 'always', verdict: 'violated', message, at, ...(about && { about }) }],
      diagnosis: { property: name, summary: evidence, deciding, facts: [], waits: [], mutatedSteps: [] },
    },
  };
}
