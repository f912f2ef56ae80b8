import type { ScrapedMetric } from '@synod/replicated/internal/observe';
import type { TroubleCount, TroubleSummary } from '../api/trouble-types.ts';
import type { EntitiesApi } from '../api/types.ts';
import { TROUBLES } from '../catalog/troubled-rows.ts';
import { PacedScans } from './paced-scans.ts';

export interface TroubleReading {
  /** The last summary that the store has given, if any. */
  readonly summary: TroubleSummary | undefined;
  /** Whether there is one, and no later try has failed. */
  readonly isUp: boolean;
  /** The time of day. */
  readonly now: number;
}

/** Scrapes share their summaries, and wait for a new one only briefly. */
export function troubleReader(entities: Pick<EntitiesApi, 'summary'>, wallTime: () => number) {
  const scans = new PacedScans();
  return async (): Promise<TroubleReading> => {
    const { result, failure } = await scans.read('summary', () => entities.summary());
    return { summary: result as TroubleSummary | undefined, isUp: !!result && failure === undefined, now: wallTime() };
  };
}

type Metric = ScrapedMetric<readonly { readonly name: string; readonly trouble: TroubleReading }[]>;

/** The figures of a summary, each with its label. */
const FIGURES = [...TROUBLES.map((each) => [each, each] as const), ['deadLetters', 'dead_letters'] as const];

const byTrouble = (name: string, help: string, value: (found: TroubleCount, now: number) => number): Metric => ({
  name,
  help,
  labels: ['name', 'trouble'],
  samples: (all) =>
    all.flatMap(({ name, trouble: { summary, now } }) =>
      FIGURES.map(([figure, label]) => [summary ? value(summary[figure], now) : 0, name, label] as const),
    ),
});

const flag = (name: string, help: string, isSet: (reading: TroubleReading) => boolean | undefined): Metric => ({
  name,
  help,
  labels: ['name'],
  samples: (all) => all.map(({ name, trouble }) => [isSet(trouble) ? 1 : 0, name]),
});

export const TROUBLE_METRICS = [
  byTrouble(
    'synod_entities_trouble',
    'Entities in trouble, and dead letters. Each instance reports all of them.',
    ({ count }) => count,
  ),
  byTrouble('synod_entities_trouble_oldest_seconds', 'Age of the oldest of these troubles.', ({ since }, now) =>
    since === undefined ? 0 : Math.max(0, now - since) / 1_000,
  ),
  flag('synod_entities_summary_up', 'Whether the last count of the troubles has succeeded.', ({ isUp }) => isUp),
];
