import { withUserCause } from '@synod/files/internal/modules';
import { isSynodError, type Specification } from '@synod/protocol';
import type { SimulateOptions } from '@synod/simulator';
import { loadSpecification, runSeeds } from '@synod/simulator/internal';
import { describeError } from '@synod/statechart/internal';
import { findModel } from '@synod/workbench/load/specifications';
import { searchModel } from '../check/search.ts';
import { runMutantSearch } from '../mutants/worker.ts';
import { type LocalProtocol, protocolFingerprintOf, toolsFingerprint } from './code.ts';
import type { RemoteTask, TaskAnswer } from './tasks.ts';

/** A validated task, with the worker's own module for it. */
export interface ThreadTask {
  readonly task: RemoteTask;
  readonly located: LocalProtocol;
  /** The fingerprint of Synod when the worker started. */
  readonly code: string;
}

/** Runs a task in a worker thread. Returns undefined if the code on disk has changed since the worker started. */
export async function runThreadTask({ task, located, code }: ThreadTask): Promise<TaskAnswer | undefined> {
  if (!isUnchanged({ task, located, code })) return undefined;
  try {
    return { json: JSON.stringify(await resultOf(await loadSpecification(located.reference), task)) };
  } catch (thrown) {
    const error = withUserCause(thrown);
    // The same task would fail on each worker, as it does without workers.
    if (isSynodError(error)) return { refused: { code: error.code, message: error.message } };
    return { refused: { code: 'INTERNAL', message: describeError(error) } };
  }
}

function isUnchanged({ task, located, code }: ThreadTask): boolean {
  try {
    return toolsFingerprint() === code && protocolFingerprintOf(located).code === task.protocol.code;
  } catch {
    // A deleted file counts as a change.
    return false;
  }
}

function resultOf(specification: Specification, task: RemoteTask): unknown {
  switch (task.kind) {
    case 'seeds':
      return runSeeds(specification, task.seeds, task.options as SimulateOptions);
    case 'search':
      return runMutantSearch(specification, task.search);
    case 'model':
      return searchModel(specification, findModel(specification, task.model), task.options);
  }
}
