// Judges the clients that watch, list and lease the keys under `tracked/`. What it does not find:
// - A write with an unknown outcome is required only once a client has seen it.
// - Each page and backup is judged separately, so two of them may order concurrent writes differently.
// - A fault lasts about 8 s at most. A watch that stalls only that long shows in the longest delay, not as a violation.
// - Of the keys `k1`, `k2`, …, a backup is judged on the newest six, unless the fault `restore` restores it.

import { recordsOfType, type TortureHistory } from '../history.ts';
import { ChangeIndex } from './change-index.ts';
import {
  formatSeconds,
  type TrackedLease,
  type TrackedSnapshot,
  type WatchRecord,
  type WriteRecord,
} from './records.ts';
import { SnapshotJudge } from './snapshot-judge.ts';
import { WatchJudge } from './watch-judge.ts';

/** Counts of the writes, watches, pages, backups and leases that were checked. */
export interface TrackedCoverage {
  readonly writes: number;
  /** Writes and grants that failed with a definite error. */
  readonly definiteErrors: number;
  readonly watches: number;
  readonly watchedChanges: number;
  readonly compactedWatches: number;
  readonly longestWatchDelayMs: number;
  readonly pages: number;
  readonly backups: number;
  readonly overlappingBackups: number;
  /** Granted leases, without those that a clock fault may have shortened from the start. */
  readonly leases: number;
  readonly renewals: number;
}

type TrackedRecord = WriteRecord | TrackedSnapshot | WatchRecord | TrackedLease;

/** Judges watches, pages, backups, leases and definite errors against the writes of the tracked keys. */
export function judgeTracked(history: TortureHistory): { problems: string[]; judged: TrackedCoverage } {
  const writes = recordsOfType(history, 'write');
  const watches = recordsOfType(history, 'watch');
  const snapshots = [...recordsOfType(history, 'snapshot'), ...watches.flatMap(({ read }) => read ?? [])];
  const leases = leasesUnderSkew(history);
  const problems = new Map<TrackedRecord, string>();
  const check = (record: TrackedRecord, find: () => string | undefined) => {
    const problem = problems.get(record) ?? find();
    if (problem) problems.set(record, problem);
  };
  const index = new ChangeIndex(writes);
  for (const { keys, validUntil } of leases) for (const key of keys) index.addExpiry(key, validUntil);
  for (const each of snapshots)
    for (const entry of each.entries) check(each, () => index.observe(...entry, each.returnedAt));
  for (const each of watches) for (const change of each.changes) check(each, () => index.observe(...change));
  index.finish();
  const snapshotJudge = new SnapshotJudge(index);
  const watchJudge = new WatchJudge(index, history);
  for (const each of snapshots) check(each, () => snapshotJudge.problem(each));
  for (const each of watches) check(each, () => watchJudge.problem(each));
  for (const each of leases) check(each, () => leaseProblem(each));
  for (const each of writes)
    if (each.error === 'KV_RESPONSE_INVALID') problems.set(each, `failed with ${each.error} at a valid endpoint`);
  const backups = snapshots.filter(({ by }) => by === 'backup');
  const overlaps = (a: TrackedSnapshot) =>
    backups.some((b) => a !== b && a.invokedAt < b.returnedAt && b.invokedAt < a.returnedAt);
  const granted = leases.filter(({ outcome, validUntil, invokedAt }) => outcome === 'done' && validUntil > invokedAt);
  const judged = {
    writes: writes.length,
    definiteErrors: [...writes, ...leases].filter(({ outcome }) => outcome === 'failed').length,
    watches: watches.length,
    watchedChanges: watches.reduce((sum, { changes }) => sum + changes.length, 0),
    compactedWatches: watches.filter(({ error }) => error === 'KV_COMPACTED').length,
    longestWatchDelayMs: Math.round(watchJudge.longestDelayMs),
    pages: snapshots.filter(({ by }) => by === 'list').length,
    backups: backups.length,
    overlappingBackups: backups.filter(overlaps).length,
    leases: granted.length,
    renewals: granted.reduce((sum, { renewals }) => sum + renewals, 0),
  };
  return { problems: summarize(problems), judged };
}

/** Returns a message for each kind of record (watched change, page, backup, lease) that the run never checked. */
export const coverageGaps = ({ watchedChanges, pages, backups, leases }: TrackedCoverage): string[] =>
  Object.entries({ 'change of a watch': watchedChanges, 'page of a list': pages, backup: backups, lease: leases })
    .filter(([, number]) => number === 0)
    .map(([kind]) => `No ${kind} was judged; give the run more time.`);

/** Leases require clocks of equal speed, so a lease is valid only until the first clock fault in its lifetime. */
function leasesUnderSkew(history: TortureHistory): TrackedLease[] {
  const { healedAt = Infinity } = history.header;
  const spansOf = (wanted: string) =>
    recordsOfType(history, 'fault').flatMap(({ kind, at, until = healedAt }) => (kind === wanted ? { at, until } : []));
  const pauses = spansOf('pause');
  // A paused node applies a clock fault, and its end, only when it resumes.
  const skews = spansOf('skew').map(({ at, until }) => ({
    at,
    until: pauses.find((pause) => pause.at <= until && until < pause.until)?.until ?? until,
  }));
  return recordsOfType(history, 'lease').map((lease) => {
    const starts = skews.flatMap(({ at, until }) => (until >= lease.invokedAt ? Math.max(at, lease.invokedAt) : []));
    return { ...lease, validUntil: Math.min(lease.validUntil, ...starts) };
  });
}

function leaseProblem({ outcome, error, listedAt, goneAt = Infinity, validUntil }: TrackedLease): string | undefined {
  if (outcome === 'failed' && listedAt !== undefined)
    return `existed at ${formatSeconds(listedAt)}, although its grant had failed with the definite error ${error}`;
  if (goneAt >= validUntil) return undefined;
  return `had ended by ${formatSeconds(goneAt)}, although it was valid until ${formatSeconds(validUntil)}`;
}

/** Reports the first problem of each kind and counts the rest, so that a frequent one does not hide the others. */
function summarize(problems: ReadonlyMap<TrackedRecord, string>): string[] {
  const kinds = new Map<string, { readonly text: string; more: number }>();
  for (const [record, problem] of problems) {
    const subject = record.type === 'snapshot' ? record.by : record.type;
    const kind = `${subject} ${problem.replace(/\S*[\d/]\S*/g, '')}`;
    const known = kinds.get(kind);
    if (known) known.more++;
    else kinds.set(kind, { text: `${describeRecord(record)} ${problem}`, more: 0 });
  }
  return [...kinds.values()].map(({ text, more }) => `${text}${more > 0 ? ` (and ${more} more of this kind)` : ''}.`);
}

function describeRecord(record: TrackedRecord): string {
  const start = formatSeconds(record.invokedAt);
  if (record.type === 'lease') return `The lease that ${record.client} requested at ${start}`;
  if (record.type !== 'watch')
    return `The ${record.by} of ${record.client} (${start} to ${formatSeconds(record.returnedAt)})`;
  return `The watch of ${record.client} on ${Object.values(record.filter)} (${start} to ${formatSeconds(record.endedAt)})`;
}
