import { Worker } from 'node:worker_threads';
import type { NarratedStory } from '@synod/inspector/internal';
import { SynodError } from '@synod/protocol';
import type { SimulationResult } from '@synod/simulator';
import type { ShrinkSize } from '@synod/simulator/internal';
import type { SimReplay, SimTask, SimThreadMessage } from './task.ts';

/** The outcome of a run. Incomplete if the run was aborted. */
export interface SimOutcome {
  readonly result?: SimulationResult;
  readonly story?: NarratedStory;
  readonly replay?: SimReplay;
}

interface RunOptions {
  readonly signal: AbortSignal;
  readonly onResult: (result: SimulationResult) => void;
  readonly onShrinking: (size: ShrinkSize) => void;
}

/**
 * Runs a task in a separate thread.
 * @throws SynodError the error of the task.
 */
export async function runSimulation(task: SimTask, options: RunOptions): Promise<SimOutcome> {
  const { signal, onResult, onShrinking } = options;
  const worker = new Worker(new URL('./worker.js', import.meta.url), { workerData: task });
  let outcome: SimOutcome = {};
  const ended = new Promise<SimOutcome>((resolve, reject) => {
    worker.on('message', (news: SimThreadMessage) => {
      switch (news.type) {
        case 'result':
          outcome = { ...outcome, result: news.result, ...(news.story && { story: news.story }) };
          return onResult(news.result);
        case 'shrinking':
          return onShrinking(news.size);
        case 'replay':
          outcome = { ...outcome, replay: news };
          return;
        case 'refused':
          reject(new SynodError(news.code, news.message));
      }
    });
    worker.once('error', reject);
    worker.once('exit', () => resolve(outcome));
  });
  const end = () => void worker.terminate();
  signal.addEventListener('abort', end, { once: true });
  if (signal.aborted) end();
  try {
    return await ended;
  } finally {
    signal.removeEventListener('abort', end);
  }
}
