import { describeUserCause } from '@synod/files/internal/modules';
import type { NarratedStory } from '@synod/inspector/internal';
import { encodeRecording, type TraceRecord } from '@synod/protocol';
import { recordingHeader } from '@synod/protocol/internal/trace';
import {
  encodeReplay,
  recordReplay,
  type SimulateOptions,
  type SimulationResult,
  shrink,
  simulate,
} from '@synod/simulator';
import { loadSpecification, type ShrinkSize, type SpecificationReference } from '@synod/simulator/internal';
import { type TraceFile, TraceWriter } from './trace-file.ts';

/** A run and the files to write for it. Plain data, because it is sent to another thread. */
export interface SimTask {
  readonly reference: SpecificationReference;
  readonly options: Omit<SimulateOptions, 'trace'>;
  /** The file for the complete trace. */
  readonly traceFile?: TraceFile;
  /** Whether to narrate the run. */
  readonly story?: boolean;
  readonly shrink: boolean;
  /** When to create a replay file. */
  readonly replay: 'never' | 'violation' | 'always';
  /** Metadata for the trace's header. */
  readonly about: Readonly<Record<string, unknown>>;
}

/** The text of a replay file. If the run was shrunk, also its sizes and the explanation of the smaller run. */
export interface SimReplay {
  readonly text: string;
  readonly before?: ShrinkSize;
  readonly after?: ShrinkSize;
  readonly explanation?: readonly string[] | undefined;
}

/** Messages from the thread, in this order. */
export type SimThreadMessage =
  | { readonly type: 'result'; readonly result: SimulationResult; readonly story?: NarratedStory }
  | { readonly type: 'shrinking'; readonly size: ShrinkSize }
  | ({ readonly type: 'replay' } & SimReplay)
  | { readonly type: 'refused'; readonly code: string; readonly message: string };

/** The guarantees that the simulated network still gives under faults. The validator checks the trace against them. */
const UNRELIABLE = { fifo: false, once: false, prompt: false, byReference: true };

/** An explanation keeps the whole run in memory, so a longer run is explained only with its story. */
const MAX_EXPLAINED_EVENTS = 100_000;

/** Runs a task and reports its results through `tell`. */
export async function runSimTask(task: SimTask, tell: (news: SimThreadMessage) => void): Promise<void> {
  const { reference, options, traceFile } = task;
  const specification = await loadSpecification(reference);
  const file = traceFile === undefined ? undefined : new TraceWriter(traceFile);
  file?.add(JSON.stringify(recordingHeader({ ...task.about, transport: UNRELIABLE })));
  const teller = task.story ? new (await import('@synod/inspector')).Storyteller() : undefined;
  const trace = (record: TraceRecord): void => {
    file?.add(encodeRecording(record));
    teller?.add(record);
  };
  const result = simulate(specification, {
    ...options,
    describeCause: describeUserCause,
    ...(file && { guards: true }),
    ...((file ?? teller) && { trace }),
  });
  file?.close();
  const failed = result.violations.length > 0;
  const explain = async (run: SimulateOptions, { events }: SimulationResult) =>
    task.story || events <= MAX_EXPLAINED_EVENTS
      ? (await import('@synod/workbench/labs/explain')).narrateSimulation(specification, run)
      : undefined;
  const story = failed ? await explain(options, result) : teller?.tell();
  tell({ type: 'result', result, ...(story && { story }) });
  if (task.replay === 'never' || (task.replay === 'violation' && !failed)) return;
  // Save the exact fault schedule instead of the fault kinds that it was generated from.
  const { faults: _, ...rest } = options;
  const exact = { ...rest, schedule: result.schedule };
  const smaller =
    failed && task.shrink
      ? shrink(specification, exact, { onProgress: (size) => tell({ type: 'shrinking', size }) })
      : undefined;
  const text = encodeReplay(recordReplay(specification, smaller?.options ?? exact));
  const explanation = smaller && (await explain(smaller.options, smaller.result))?.explanation;
  tell({ type: 'replay', text, ...(smaller && { before: smaller.before, after: smaller.after, explanation }) });
}
