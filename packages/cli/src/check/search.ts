import { getHeapStatistics } from 'node:v8';
import type { CheckOptions, CheckResult } from '@synod/checker';
import { describeUserCause } from '@synod/files/internal/modules';
import type { Specification } from '@synod/protocol';
import { type Model, withMutant } from '@synod/protocol/internal/verify';
import { type FaultOptions, withFaults } from '@synod/workbench/load/faults';
import { findMutant, modelNodeCount } from '@synod/workbench/load/specifications';

/** The command's options that affect the search. */
export interface ModelSearchOptions extends FaultOptions {
  readonly nodes?: number;
  readonly mutant?: string;
  readonly search: 'breadth' | 'depth' | 'walk';
  readonly seed?: number;
  readonly exact?: boolean;
  readonly memo: boolean;
  readonly symmetry: boolean;
  readonly reduction: boolean;
  readonly maxDepth?: number;
  readonly maxStates?: number;
  readonly maxSeconds?: number;
  readonly maxMemory: number;
  readonly first?: boolean;
  readonly strict?: boolean;
  readonly draws?: number;
}

/** Explores a model in this thread. */
export async function searchModel(
  specification: Specification,
  model: Model,
  options: ModelSearchOptions,
  { signal, onProgress }: Pick<CheckOptions, 'signal' | 'onProgress'> = {},
): Promise<CheckResult> {
  const { checkAsync } = await import('@synod/checker');
  const { mutant, nodes } = options;
  const { roles } = mutant === undefined ? specification : withMutant(specification, findMutant(specification, mutant));
  const heap = new AbortController();
  const result = await checkAsync(withFaults(model.configure(modelNodeCount(model, nodes)), options), roles, {
    ...searchOptions(options),
    describeCause: describeUserCause,
    signal: signal ? AbortSignal.any([signal, heap.signal]) : heap.signal,
    onProgress: (progress) => {
      onProgress?.(progress);
      if (isHeapFull()) heap.abort();
    },
  });
  return heap.signal.aborted ? { ...result, stopped: 'memory' } : result;
}

/** The part of the heap that a search may fill. Beyond the heap limit, Node.js ends the process without a result. */
const HEAP_PART = 0.85;

/** `--max-memory` limits only the search tables. New actor states are objects on the heap. */
function isHeapFull(): boolean {
  const { used_heap_size: used, heap_size_limit: most } = getHeapStatistics();
  return used > most * HEAP_PART;
}

function searchOptions(options: ModelSearchOptions) {
  const { maxDepth, maxStates, maxSeconds, seed } = options;
  return {
    order: options.search,
    exact: options.exact ?? false,
    symmetry: options.symmetry,
    // A mutant may react to messages that the original machine ignores forever.
    reduction: options.reduction && options.mutant === undefined,
    ...(options.memo ? {} : { memo: 0 }),
    ...(seed !== undefined && { seed }),
    ...(maxDepth !== undefined && { maxDepth }),
    ...(maxStates !== undefined && { maxStates }),
    ...(maxSeconds !== undefined && { maxSeconds }),
    maxMemoryMb: options.maxMemory,
    stopAtFirst: options.first ?? false,
    strict: options.strict ?? false,
    draws: options.draws ?? 1,
  };
}
