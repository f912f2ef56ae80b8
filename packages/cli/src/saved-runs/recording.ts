import { basename } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { type DecidingStep, type Recording, recordApp } from '@synod/inspector/internal';
import type { TraceRecord } from '@synod/protocol';
import { type AppFailure, inspectPropertyRun, inspectRun, type PropertyRun } from '@synod/testgen/internal';
import type { InspectionEvent } from 'xstate';
import { unlessThrown } from '../diagnosis/run-states.ts';
import { loadMachineRun } from './machine-run.ts';
import { recordRace } from './race-recording.ts';
import type { PropertyFile } from './run-file.ts';

/** Runs a saved run under XState, and records it for the inspector. Each deployed machine appears as a node. */
export async function recordMachineRun(saved: PropertyFile, module: string | undefined) {
  const { file, subject, run, options, search, walk } = await loadMachineRun(saved, module);
  const records: TraceRecord[] = [];
  const nodes = new Map<string, ReturnType<typeof recordApp>>();
  let [step, lastStepAt] = [0, 0];
  // A run that no longer fails in the same way opens without an explanation.
  const [walked, found] = file.command === 'property' ? [unlessThrown(walk)] : [undefined, unlessThrown(search)];
  const failure = found?.property === run.property && found.steps.length === run.steps.length ? found : undefined;
  // The call sites would be those of the test harness.
  const add = ({ sentFrom: _, ...record }: TraceRecord & { sentFrom?: unknown }) =>
    records.push({ ...record, at: step });
  // XState reports nothing for some steps, such as a crash, so a note stands for them.
  const noteStepsBefore = (end: number) => {
    for (const [text = ''] of failure?.story.slice(step + 1, end) ?? []) {
      [step, lastStepAt] = [step + 1, records.length];
      records.push({ type: 'note', node: records.at(-1)?.node ?? '', at: step, seq: 0, clock: {}, text });
    }
  };
  const inspect = (event: InspectionEvent, name: string, index: number) => {
    noteStepsBefore(index);
    if (index > step) [step, lastStepAt] = [index, records.length];
    const node = (name || subject.machine.id).match(/\w+/g)?.join('-') ?? 'app';
    if (!nodes.has(node)) nodes.set(node, recordApp(node, add));
    // The stand-in of the machine's parent has no actor system.
    if (Object(event.actorRef).system) nodes.get(node)?.(event);
  };
  if (file.command === 'property') inspectPropertyRun(subject, file as PropertyRun, inspect);
  else inspectRun(subject.machine, run, options, inspect);
  // The observer records a step that threw only after the current task.
  await setImmediate();
  noteStepsBefore(Infinity);
  const race = file.race && recordRace(file.race, records, file.steps.length + 1);
  if (race) lastStepAt = records.push(...race.notes);
  const { about, evidence } = (walked?.sameFailure ? walked : failure) ?? {};
  const deciding = failure && decidingStepOf(failure, records);
  const { property: name, message } = file.broken;
  const at = [Math.min(lastStepAt, records.length - 1), records.length] as const;
  return {
    unit: 'step',
    about: { file: basename(saved.path), machine: file.machine, seed: file.seed },
    verdict: `${name} is violated: ${message}`,
    records,
    verdicts: {
      properties: [{ name, kind: 'always', verdict: 'violated', message, at, ...(about && { about }) }],
      ...(race && { history: race.history }),
      diagnosis: { property: name, summary: evidence, deciding, facts: [], waits: [], mutatedSteps: [] },
    },
  } satisfies Recording;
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
