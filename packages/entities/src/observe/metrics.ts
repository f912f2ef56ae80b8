import {
  BucketHistogram,
  DurationHistogram,
  MetricsRegistry,
  type ScrapedMetric,
} from '@synod/replicated/internal/observe';
import type { EntitiesStatus } from '../api/types.ts';
import type { EntitiesParts } from '../client/parts.ts';
import type { Backlog } from '../contract/inbox.ts';
import { WAIT_REASONS } from '../owner/driver/waits.ts';
import { ENTITY_OUTCOMES } from './outcomes.ts';
import { TROUBLE_METRICS, type TroubleReading } from './trouble.ts';

/**
 * Counts by operation and outcome.
 * Each series exists from the start: `rate` would miss the first failure of a new series.
 */
class OutcomeCounts extends Map<string, number> {
  constructor(operations: readonly string[], outcomes: readonly string[]) {
    super(operations.flatMap((operation) => outcomes.map((outcome) => [`${operation} ${outcome}`, 0])));
  }

  add(operation: string, outcome: string): void {
    const key = `${operation} ${outcome}`;
    this.set(key, (this.get(key) ?? 0) + 1);
  }
}

/** The counters for the entities of one name. */
export class EntityCounts {
  readonly requests = new OutcomeCounts(
    ['create', 'getOrCreate', 'send', 'message', 'read', 'watch', 'resume', 'delete'],
    ENTITY_OUTCOMES,
  );
  readonly storeCalls = new OutcomeCounts(['load', 'commit', 'due', 'list', 'updateOwnership'], ['ok', 'error']);
  /** The failed calls of promises, by the name of their actor. */
  readonly failed = new Map<string, number>();
  fenced = 0;
  parked = 0;
  undelivered = 0;
  repeated = 0;
  abandoned = 0;
  timeouts = 0;
}

/** For each reason, the number of calls that wait, and the seconds for which the oldest has waited. */
export function waitsOf({ server: { waits }, owner }: EntitiesParts) {
  const now = owner.clock.now();
  return WAIT_REASONS.map((reason) => {
    const all = waits.filter((wait) => wait.reason === reason);
    return {
      reason,
      count: all.length,
      seconds: all.reduce((most, { since }) => Math.max(most, now - since), 0) / 1_000,
    };
  });
}

/** A scrape waits this many milliseconds for the store. */
const BACKLOG_WAIT_MS = 2_000;

/** Resolves with undefined if the store has no inbox, or does not answer. */
export async function backlogOf({ owner: { inbox, clock } }: EntitiesParts): Promise<Backlog | undefined> {
  if (!inbox) return undefined;
  return new Promise((resolve) => {
    const giveUp = () => resolve(undefined);
    const timer = clock.setTimer(giveUp, BACKLOG_WAIT_MS);
    void inbox.store
      .backlog()
      .then(resolve, giveUp)
      .then(() => timer.cancel());
  });
}

type Reading = EntityCounts &
  EntitiesStatus &
  ReturnType<EntitiesParts['strandedCounts']> & {
    readonly name: string;
    readonly backlog: Backlog | undefined;
    readonly trouble: TroubleReading;
    readonly waits: ReturnType<typeof waitsOf>;
  };

const PREFIX = 'synod_entities_';

const single = (name: string, help: string, value: (reading: Reading) => number): ScrapedMetric<Reading[]> => ({
  name: PREFIX + name,
  help,
  labels: ['name'],
  samples: (all) => all.map((each) => [value(each), each.name]),
});

const byOutcome = (name: string, help: string, field: 'requests' | 'storeCalls'): ScrapedMetric<Reading[]> => ({
  name: PREFIX + name,
  help,
  labels: ['name', 'operation', 'outcome'],
  samples: (all) =>
    all.flatMap((each) => [...each[field]].map(([key, count]) => [count, each.name, ...key.split(' ')] as const)),
});

const byReason = (name: string, help: string, field: 'count' | 'seconds'): ScrapedMetric<Reading[]> => ({
  name: PREFIX + name,
  help,
  labels: ['name', 'reason'],
  samples: (all) => all.flatMap((each) => each.waits.map((wait) => [wait[field], each.name, wait.reason] as const)),
});

const ofBacklog = (name: string, help: string, field: keyof Backlog): ScrapedMetric<Reading[]> => ({
  name: PREFIX + name,
  help,
  labels: ['name'],
  samples: (all) => all.flatMap((each) => (each.backlog ? [[each.backlog[field], each.name] as const] : [])),
});

const failedCalls: ScrapedMetric<Reading[]> = {
  name: `${PREFIX}promises_failed_total`,
  help: 'Calls of promises that failed or timed out, including those that were retried or handled.',
  labels: ['name', 'actor'],
  samples: (all) => all.flatMap((each) => [...each.failed].map(([actor, count]) => [count, each.name, actor] as const)),
};

const SCRAPED = [
  byOutcome('requests_total', 'Requests from this instance that have ended.', 'requests'),
  single('pending_requests', 'Unanswered requests from this instance.', ({ pending }) => pending),
  single('active', 'Entities in memory.', ({ active }) => active),
  single('shards', 'Shards that this instance serves.', ({ shards }) => shards),
  single('instances', 'Instances in the ownership table.', ({ ownership }) => ownership.members.length),
  byOutcome('store_calls_total', 'Calls to the store that have ended or timed out.', 'storeCalls'),
  single('fenced_writes_total', 'Writes refused for an outdated token or revision.', ({ fenced }) => fenced),
  single('parked_total', 'Failures that parked an entity.', ({ parked }) => parked),
  ...TROUBLE_METRICS,
  single('stranded', 'Entities that no host can run. One host reports them.', ({ stranded }) => stranded),
  single(
    'stranded_messages',
    'Messages of entities that no host can deliver. One host reports them.',
    (each) => each.strandedMessages,
  ),
  single(
    'awaiting_migration',
    'Sleeping entities whose new timers or invokes wait for migrateAll. One host reports them.',
    (each) => each.awaitingMigration,
  ),
  single(
    'undelivered_total',
    'Deliveries of messages that were rejected, or failed while overdue.',
    ({ undelivered }) => undelivered,
  ),
  ofBacklog('inbox_messages', 'Committed messages from SQL that wait. Each instance reports all of them.', 'count'),
  ofBacklog('inbox_oldest_seconds', 'Time since the oldest of these messages was sent.', 'seconds'),
  byReason('promises_waiting', 'Calls of promises that wait.', 'count'),
  byReason('promises_oldest_wait_seconds', 'Time for which the oldest of these calls has waited.', 'seconds'),
  failedCalls,
  single('promises_timeouts_total', 'Calls of promises that reached their timeoutMs.', ({ timeouts }) => timeouts),
  single('promises_repeated_total', 'Promises that started again after an interruption.', ({ repeated }) => repeated),
  single(
    'promises_abandoned_total',
    'Promises that lost their call or its result to a wait.',
    ({ abandoned }) => abandoned,
  ),
];

export type EntityHistograms = Readonly<
  Record<'requests' | 'storeCalls' | 'rows' | 'bytes' | 'timers', BucketHistogram>
>;

const series = (first: number, factor: number, length: number) =>
  Array.from({ length }, (_, at) => first * factor ** at);

export function createEntityMetrics() {
  const durations = (name: string, help: string) => new DurationHistogram(PREFIX + name, help, 'name', 'operation');
  const histograms: EntityHistograms = {
    requests: durations('request_duration_seconds', 'Time until a request ends, with its retries.'),
    storeCalls: durations('store_call_duration_seconds', 'Time until a call to the store ends.'),
    rows: new BucketHistogram(`${PREFIX}commit_rows`, 'Rows in a commit.', ['name'], series(1, 2, 10)),
    bytes: new BucketHistogram(`${PREFIX}commit_bytes`, 'Bytes of data in a commit.', ['name'], series(512, 4, 7)),
    timers: new BucketHistogram(
      `${PREFIX}timer_lateness_seconds`,
      'Time from when a timer was due until it fired.',
      ['name'],
      [10, 100, 1_000, 10_000, 60_000, 600_000, 3_600_000, 86_400_000],
      1_000,
    ),
  };
  return { histograms, registry: new MetricsRegistry(SCRAPED, Object.values(histograms)) };
}
