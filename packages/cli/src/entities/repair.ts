import type { EntitiesOptions, EntityListQuery } from '@synod/entities';
import {
  migrateStored,
  openKind,
  type RepairOptions,
  type RepairResult,
  resumeStored,
  type StoredKind,
} from '@synod/entities/internal/operator';
import { checkSupported } from '@synod/statechart/internal';
import { interruptible } from '@synod/terminal/interrupt';
import { usageError } from '@synod/terminal/options';
import { EXIT, formatCount, Output } from '@synod/terminal/output';
import { createStatusLine } from '@synod/terminal/progress';
import { asRecord } from '@synod/testgen/internal/as-record';
import { type FilterFlags, printQueryWarnings, queryOf } from './list.ts';
import { withStore } from './store.ts';
import { entitiesText, printWarning } from './text.ts';

export type RepairFlags = FilterFlags & Readonly<{ by?: string; caller?: unknown; all?: boolean }>;
type ResumeFlags = RepairFlags & Readonly<{ discardResults?: boolean; event?: { type: string } }>;

export const callerOf = ({ by, caller }: Pick<RepairFlags, 'by' | 'caller'>): unknown =>
  caller ?? by ?? (process.env.USER || process.env.USERNAME || 'operator');

/** The words of a report. `call` is the function that an app would call, and `verb` names the count in JSON. */
interface Report {
  readonly call: string;
  readonly verb: string;
  readonly asIs: string;
  /** The text before the count, if it is more than the verb. */
  readonly lead?: string;
  /** The remark after a change. */
  readonly remark?: string;
  /** The remark if an entity is left as it is. */
  readonly asIsRemark?: string;
  /** The idempotency key that a repetition of the command needs. */
  readonly key?: string;
}

const RESUMED: Report = { call: 'resume', verb: 'resumed', asIs: 'not parked' };
const MIGRATED: Report = { call: 'migrateAll', verb: 'migrated', asIs: 'up to date' };

export const deliveryText = ({ data }: RepairFlags): string =>
  `The app delivers it ${data ? 'at its next start' : 'while it runs'}.`;

export const queuedReport = (call: string, { type }: { type: string }, remark: string): Report => ({
  call,
  verb: 'queued',
  asIs: 'queued before',
  lead: `queued ${JSON.stringify(type)} for`,
  remark,
});

function summaryOf(
  { verb, asIs, lead = verb }: Report,
  { changed, unchanged, deferred, failed }: RepairResult,
): string {
  const others = Object.entries({ [asIs]: unchanged, 'left to the app': deferred, failed }).filter(
    ([, count]) => count > 0,
  );
  return [`${lead} ${entitiesText(changed)}`, ...others.map(([what, count]) => `${formatCount(count)} ${what}`)].join(
    '; ',
  );
}

export function runRepair(
  report: Report,
  name: string,
  flags: RepairFlags,
  work: (kind: StoredKind, options: RepairOptions) => Promise<RepairResult>,
): Promise<void> {
  const output = new Output(flags.json === true);
  const status = createStatusLine(output);
  return interruptible(async (signal) => {
    const options: RepairOptions = {
      by: callerOf(flags),
      signal,
      onProgress: (result) => status.update(`${summaryOf(report, result)} so far`),
      onFailure(id, reason) {
        status.stop();
        printWarning(flags, reason, id);
      },
    };
    const result = await withStore(flags, report.call, (access) =>
      openKind(access, name, (kind) => work(kind, options)),
    ).finally(status.stop);
    const { changed, ...others } = result;
    output.result(summaryOf(report, result), { kind: name, [report.verb]: changed, ...others, key: report.key });
    if (report.remark && changed > 0) output.remark(report.remark);
    if (report.asIsRemark && result.unchanged > 0) output.remark(report.asIsRemark);
    if (result.deferred > 0)
      output.remark('Entities that run or would start effects need a host; call migrateAll() in the app.');
    if (signal.aborted)
      output.remark(
        `Stopped by Ctrl-C; repeat the command${report.key ? ` with --key ${report.key}` : ''} for the rest.`,
      );
    if (result.failed > 0) process.exitCode = EXIT.failed;
    else if (signal.aborted || result.deferred > 0) process.exitCode = EXIT.unknown;
  });
}

/** Returns the id or the query that a command names. @throws SynodError `USAGE` for both or neither. */
export function selectionOf(id: string | undefined, flags: RepairFlags): string | EntityListQuery {
  const query = queryOf(flags);
  if (id === undefined ? !flags.all : flags.all || Object.values(query).some((value) => value !== undefined))
    throw usageError('Give either the id of one entity, or --all with any filters.');
  return id ?? query;
}

export function runResume(name: string, id: string | undefined, flags: ResumeFlags): Promise<void> {
  const which = selectionOf(id, flags);
  const { event, discardResults } = flags;
  const remark = `${deliveryText(flags)} An entity stays parked unless it takes the event; "synod entities show" then has the reason.`;
  return runRepair(event ? queuedReport('resume', event, remark) : RESUMED, name, flags, async (kind, options) => {
    await printQueryWarnings(kind, { ...flags, status: 'parked' });
    return resumeStored(kind, which, { ...options, discardResults, event });
  });
}

const isOptions = (value: unknown): value is EntitiesOptions =>
  typeof asRecord(value).name === 'string' && 'machine' in asRecord(value);

export async function runMigrate(module: string, flags: RepairFlags): Promise<void> {
  const { exportOf, loadModule, referenceOf } = await import('@synod/files/internal/modules');
  const reference = referenceOf(module);
  const all = await loadModule(reference.file);
  const [app, other] = new Set((reference.name ? [exportOf(all, reference)] : Object.values(all)).filter(isOptions));
  if (other) throw usageError(`${module} exports the options of several kinds; name one, as in ${module}#EXPORT.`);
  if (!app)
    throw usageError(
      `${module} must export the options of entities(), such as { name: 'order', machine, version: 2, migrate }.`,
    );
  checkSupported(app.machine);
  await runRepair(MIGRATED, app.name, flags, (kind, options) => migrateStored(kind, app, options));
}
