import type { EntitiesOptions } from '@synod/entities';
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

type RepairFlags = FilterFlags & { readonly by?: string; readonly all?: boolean; readonly discardResults?: boolean };

export const callerOf = ({ by }: { readonly by?: string }): string =>
  by ?? (process.env.USER || process.env.USERNAME || 'operator');

/** The words of each report, by the function that an app would call. */
const WORDS = {
  resume: { verb: 'resumed', asIs: 'not parked' },
  migrateAll: { verb: 'migrated', asIs: 'up to date' },
};

function summaryOf(call: keyof typeof WORDS, { changed, unchanged, deferred, failed }: RepairResult): string {
  const { verb, asIs } = WORDS[call];
  const others = Object.entries({ [asIs]: unchanged, 'left to the app': deferred, failed }).filter(
    ([, count]) => count > 0,
  );
  return [`${verb} ${entitiesText(changed)}`, ...others.map(([what, count]) => `${formatCount(count)} ${what}`)].join(
    '; ',
  );
}

function runRepair(
  call: keyof typeof WORDS,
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
      onProgress: (result) => status.update(`${summaryOf(call, result)} so far`),
      onFailure(id, reason) {
        status.stop();
        printWarning(flags, reason, id);
      },
    };
    const result = await withStore(flags, call, (access) =>
      openKind(access, name, (kind) => work(kind, options)),
    ).finally(status.stop);
    const { changed, ...others } = result;
    output.result(summaryOf(call, result), { kind: name, [WORDS[call].verb]: changed, ...others });
    if (result.deferred > 0)
      output.remark('Entities that run or would start effects need a host; call migrateAll() in the app.');
    if (signal.aborted) output.remark('Stopped by Ctrl-C; repeat the command for the rest.');
    if (result.failed > 0) process.exitCode = EXIT.failed;
    else if (signal.aborted || result.deferred > 0) process.exitCode = EXIT.unknown;
  });
}

export function runResume(name: string, id: string | undefined, flags: RepairFlags): Promise<void> {
  const query = queryOf(flags);
  if (id === undefined ? !flags.all : flags.all || Object.values(query).some((value) => value !== undefined))
    throw usageError('Give either the id of one entity, or --all with any filters.');
  return runRepair('resume', name, flags, async (kind, options) => {
    await printQueryWarnings(kind, { ...flags, status: 'parked' });
    return resumeStored(kind, id ?? query, { ...options, discardResults: flags.discardResults });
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
  await runRepair('migrateAll', app.name, flags, (kind, options) => migrateStored(kind, app, options));
}
