import { median } from 'simple-statistics';
import { ExpectedValues } from './book.ts';
import { type LoadCase, loadCaseName } from './cases.ts';
import { type LoadResult, measureLoad, warmUp } from './load.ts';
import { type ByStore, type KvBenchOptions, measureMedians } from './plan.ts';
import type { DriverName } from './stores.ts';
import { memoryMb } from './usage.ts';

/** A case with the medians over all rounds. */
export interface CaseMedians extends LoadCase {
  readonly results: Partial<Record<DriverName, LoadResult>>;
  /** This store's throughput divided by etcd's. */
  readonly ratio?: number;
}

export interface RequestsReport {
  readonly cases: readonly CaseMedians[];
  /** Resident memory of the three servers together after all cases. */
  readonly memoryMb: ByStore<number>;
}

interface Sample extends LoadResult {
  readonly driver: DriverName;
  readonly load: LoadCase;
}

/** Runs all cases on each store. */
export async function measureRequests(
  plan: KvBenchOptions,
  cases: readonly LoadCase[],
  seconds: number,
): Promise<RequestsReport> {
  const samples: Sample[] = [];
  const used = await measureMedians(plan, async (cluster, store, round) => {
    const pids = (await cluster.servers()).map(({ pid }) => pid);
    const book = new ExpectedValues();
    for (const { name: driver, connect } of store.drivers) {
      const target = { connect, endpoints: cluster.endpoints, pids, book };
      plan.progress(`round ${round}, ${driver}: warming up`);
      await warmUp(target, cases, seconds);
      for (const load of cases) {
        const measured = await measureLoad(target, load, seconds);
        const errors = measured.errors > 0 ? `, ${measured.errors} errors: ${measured.firstError}` : '';
        plan.progress(`round ${round}, ${driver}: ${loadCaseName(load)}: ${measured.perSecond.toFixed(0)}/s${errors}`);
        samples.push({ driver, load, ...measured });
      }
    }
    return memoryMb(pids);
  });
  return {
    cases: cases.map((load) =>
      compare(
        load,
        samples.filter((sample) => sample.load === load),
      ),
    ),
    memoryMb: used,
  };
}

function compare(load: LoadCase, samples: readonly Sample[]): CaseMedians {
  const drivers = [...new Set(samples.map(({ driver }) => driver))];
  const of = (driver: DriverName) => samples.filter((sample) => sample.driver === driver);
  const results: CaseMedians['results'] = Object.fromEntries(drivers.map((driver) => [driver, middle(of(driver))]));
  const { synod, etcd } = results;
  return { ...load, results, ...(synod && etcd && { ratio: synod.perSecond / etcd.perSecond }) };
}

function middle(samples: readonly LoadResult[]): LoadResult {
  const of = (field: 'perSecond' | 'p50Ms' | 'p99Ms' | 'cpuUs') => median(samples.map((sample) => sample[field]));
  const firstError = samples.find((sample) => sample.firstError)?.firstError;
  return {
    perSecond: of('perSecond'),
    p50Ms: of('p50Ms'),
    p99Ms: of('p99Ms'),
    cpuUs: of('cpuUs'),
    errors: samples.reduce((sum, { errors }) => sum + errors, 0),
    ...(firstError !== undefined && { firstError }),
  };
}
