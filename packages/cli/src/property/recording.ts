import { basename } from 'node:path';
import { type Recording, recordApp } from '@synod/inspector';
import type { TraceRecord } from '@synod/protocol';
import {
  type AnyEvent,
  type AppOptions,
  type AppRun,
  applyStimulus,
  asXStateEvent,
  describeFailure,
  inspectRun,
  machineAdapter,
  type PropertyReplay,
  type TestSubject,
} from '@synod/testgen';
import { describeAppEvidence } from '../diagnosis/app-evidence.ts';

/** Removes the traces of the test harness from a record: its call sites, and the events that control its stand-ins. */
function asInApp(record: TraceRecord): TraceRecord {
  const { sentFrom: _, ...rest } = record as TraceRecord & { readonly sentFrom?: unknown };
  return ('event' in rest ? { ...rest, event: asXStateEvent(rest.event as AnyEvent) } : rest) as TraceRecord;
}

/** Runs a saved run on the machine under XState, and records it for the inspector with the violation at its last step. */
export async function recordPropertyRun(
  path: string,
  file: PropertyReplay,
  { machine, hosted }: TestSubject,
): Promise<Recording> {
  const records: TraceRecord[] = [];
  let [step, lastStepAt] = [0, 0];
  const inspect = recordApp(machine.id.replaceAll(/\W/g, '') || 'app', (record) =>
    records.push({ ...asInApp(record), at: step }),
  );
  const run = await machineAdapter(machine, { hosted, inspect })();
  await run.start(file.input);
  // XState would never return from the last step of an endless loop.
  for (const each of file.broken.kind === 'loop' ? file.steps.slice(0, -1) : file.steps) {
    [step, lastStepAt] = [step + 1, records.length];
    await applyStimulus(run, each);
  }
  const [verdict = ''] = describeFailure({ ...file, ...file.broken, foundIn: file.steps.length });
  return recordingOf(path, file, verdict, records, lastStepAt);
}

/** Records a run of `synod check` or `synod sim`. Each deployed machine appears as a node. */
export function recordAppRun(
  path: string,
  file: PropertyReplay,
  { machine }: TestSubject,
  run: AppRun,
  options: AppOptions,
): Recording {
  const records: TraceRecord[] = [];
  const nodes = new Map<string, ReturnType<typeof recordApp>>();
  let [step, lastStepAt] = [0, 0];
  inspectRun(machine, run, options, (event, name, index) => {
    if (index > step) [step, lastStepAt] = [index, records.length];
    const node = (name || machine.id).match(/\w+/g)?.join('-') ?? 'app';
    if (!nodes.has(node))
      nodes.set(
        node,
        recordApp(node, (record) => records.push({ ...asInApp(record), at: step })),
      );
    nodes.get(node)?.(event);
  });
  const verdict = `${run.property} is violated: ${file.broken.message}`;
  return recordingOf(path, file, verdict, records, lastStepAt, describeAppEvidence(machine, run, options));
}

function recordingOf(
  path: string,
  file: PropertyReplay,
  verdict: string,
  records: readonly TraceRecord[],
  lastStepAt: number,
  evidence = '',
): Recording {
  const { property: name, message } = file.broken;
  const at = [Math.min(lastStepAt, records.length - 1), records.length] as const;
  return {
    unit: 'step',
    about: { file: basename(path), machine: file.machine, seed: file.seed },
    verdict,
    records,
    verdicts: {
      properties: [{ name, kind: 'always', verdict: 'violated', message, at }],
      diagnosis: { property: name, summary: evidence, facts: [], waits: [], mutatedSteps: [] },
    },
  };
}
