import { setTimeout } from 'node:timers/promises';
import { describeComparisons } from '@synod/cluster/doctor/comparisons';
import { createKvAdmin, type KvComparison, verdictOfComparison } from '@synod/kv/internal';
import { isSynodError } from '@synod/protocol';
import { countWithNoun } from '@synod/terminal/output';
import { type HistoryRecordOf, recordsOfType, type TortureHistory } from './history.ts';
import { sleep } from './nemesis.ts';

/**
 * In milliseconds: the interval between replica comparisons, the timeout of each, and the timeout for reaching all
 * replicas at the end.
 */
const INTERVAL_MS = 5_000;
const COMPARE_MS = 10_000;
const FINAL_MS = 60_000;

/** Triggers replica comparisons, also during the faults, because later writes and lost disks can hide a difference. */
export class ReplicaComparisons {
  readonly records: HistoryRecordOf<'comparison'>[] = [];
  readonly #apis: () => Readonly<Record<string, string>>;
  readonly #now: () => number;
  #turn = 0;

  constructor(apis: () => Readonly<Record<string, string>>, now: () => number) {
    this.#apis = apis;
    this.#now = now;
  }

  async during(signal: AbortSignal): Promise<void> {
    for (;;) {
      await sleep(INTERVAL_MS, signal);
      if (signal.aborted) return;
      this.#record(await this.#compare(COMPARE_MS), false);
    }
  }

  /** Repeats the comparison until it includes every replica. Returns a problem if it never does. */
  async atEnd(): Promise<string | undefined> {
    const deadline = performance.now() + FINAL_MS;
    for (;;) {
      const results = await this.#compare(FINAL_MS);
      const isComplete = results.length > 0 && results.every(({ notCompared }) => notCompared.length === 0);
      const isFinal = isComplete || performance.now() > deadline;
      this.#record(results, isFinal);
      if (isFinal) return isComplete ? undefined : 'After all faults had ended, not all replicas could be compared';
      await setTimeout(200);
    }
  }

  /** The nodes take turns as coordinators. There are no results if none answers in time. */
  async #compare(timeoutMs: number): Promise<readonly KvComparison[]> {
    const apis = Object.values(this.#apis());
    const first = this.#turn++ % apis.length;
    const endpoints = [...apis.slice(first), ...apis.slice(0, first)];
    try {
      return await createKvAdmin({ endpoints, timeoutMs }).compareReplicas();
    } catch (error) {
      if (isSynodError(error)) return [];
      throw error;
    }
  }

  #record(results: readonly KvComparison[], isFinal: boolean): void {
    for (const { shard, index, groups, notCompared } of results) {
      const lists = { groups: groups.map((group) => [...group]), notCompared: [...notCompared] };
      this.records.push({ type: 'comparison', at: this.#now(), isFinal, shard, index, ...lists });
    }
  }
}

const isSharded = ({ header }: TortureHistory): boolean => header.options.shards !== undefined;

/** The first difference between replicas that a run has recorded. */
export function comparisonProblem(history: TortureHistory): string | undefined {
  const first = recordsOfType(history, 'comparison').find((each) => verdictOfComparison(each) === 'different');
  return first && `${describeComparisons([first], isSharded(history))}, at ${(first.at / 1_000).toFixed(1)} s.`;
}

/** Describes how many replicas were compared at which index at the end, and how many comparisons came before. */
export function comparisonLines(history: TortureHistory): string[] {
  const all = recordsOfType(history, 'comparison');
  const final = describeComparisons(
    all.filter(({ isFinal }) => isFinal),
    isSharded(history),
  );
  const earlier = all.filter((each) => !each.isFinal && verdictOfComparison(each) !== 'unknown');
  const different = earlier.filter((each) => verdictOfComparison(each) === 'different');
  return [
    ...(final.length > 0 ? final : ['No replicas were compared at the end']),
    ...(earlier.length > 0
      ? [`${different.length} of ${countWithNoun(earlier.length, 'earlier comparison')} found a difference`]
      : []),
  ];
}
