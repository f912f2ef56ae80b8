import { median } from 'simple-statistics';
import { Book } from './book.ts';
import { type Case, nameOf } from './cases.ts';
import { type Measured, measure, warmUp } from './load.ts';
import { medians, type OfStore, type Plan } from './plan.ts';
import type { DriverName } from './stores.ts';
import { memoryMb } from './usage.ts';

/** A case with the medians over all rounds. */
export interface Compared extends Case {
  readonly results: Partial<Record<DriverName, Measured>>;
  /** Operations of this store for each one of etcd in the same round. */
  readonly ratio?: number;
}

export interface Requests {
  readonly cases: readonly Compared[];
  /** Resident memory of the three servers together after all cases. */
  readonly memoryMb: OfStore<number>;
}

interface Sample extends Measured {
  readonly round: number;
  readonly driver: DriverName;
  readonly load: Case;
}

/** Runs all cases on each store. */
export async function measureRequests(plan: Plan, cases: readonly Case[], seconds: number): Promise<Requests> {
  const samples: Sample[] = [];
  const used = await medians(plan, async (cluster, store, round) => {
    const pids = (await cluster.servers()).map(({ pid }) => pid);
    const book = new Book();
    for (const { name: driver, connect } of store.drivers) {
      const target = { connect, endpoints: cluster.endpoints, pids, book };
      plan.progress(`round ${round}, ${driver}: warming up`);
      await warmUp(target, cases, seconds);
      for (const load of cases) {
        const measured = await measure(target, load, seconds);
        const errors = measured.errors > 0 ? `, ${measured.errors} errors: ${measured.firstError}` : '';
        plan.progress(`round ${round}, ${driver}: ${nameOf(load)}: ${measured.perSecond.toFixed(0)}/s${errors}`);
        samples.push({ round, driver, load, ...measured });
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

function compare(load: Case, samples: readonly Sample[]): Compared {
  const drivers = [...new Set(samples.map(({ driver }) => driver))];
  const of = (driver: DriverName) => samples.filter((sample) => sample.driver === driver);
  const ratios = of('synod').flatMap(({ round, perSecond }) => {
    const etcd = of('etcd').find((sample) => sample.round === round);
    return etcd ? [perSecond / etcd.perSecond] : [];
  });
  return {
    ...load,
    results: Object.fromEntries(drivers.map((driver) => [driver, middle(of(driver))])),
    ...(ratios.length > 0 && { ratio: median(ratios) }),
  };
}

function middle(samples: readonly Measured[]): Measured {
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
