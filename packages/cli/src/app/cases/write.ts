import { writeText } from '@synod/files/internal';
import { SynodError } from '@synod/protocol';
import { App } from '@synod/testgen/internal';
import { type AppCommandOptions, type AppReport, appOptionsOf } from '@synod/workbench/check/app';
import type { AppSource } from '@synod/workbench/load/app-source';
import { type CasesEntry, casesOfEntries, entriesIn, settingEntriesOf, usedEntriesOf } from './entries.ts';
import { casesSourceOf } from './source.ts';

/** Checks a machine. It saves the violations as the flags say, unless `saves` is false. */
export type Check = (
  source: AppSource,
  options?: { readonly saves?: boolean; readonly onSearched?: (app: App) => void },
) => Promise<AppReport>;

const STAND_INS_FAIL = 'a run with their stand-ins fails';

/**
 * Checks a machine, and writes its file of cases. Only recorded values take effect, so the file cannot change the
 * result. Returns the machine with the file's cases, and what `check` has found with them.
 * @throws SynodError `CASES_EXIST`, `FILE_UNWRITABLE`, or an error of `recordedEntriesOf`.
 */
export async function writeCases(
  source: AppSource,
  flags: AppCommandOptions,
  control: { readonly signal: AbortSignal },
  check: Check,
): Promise<{ readonly source: AppSource; readonly report: AppReport }> {
  const { casesFile, subject, subjects } = source;
  if (!casesFile)
    throw new SynodError('CASES_EXIST', 'The machine has cases, which would take precedence over the file; edit them.');
  if (casesFile.exists)
    throw new SynodError('CASES_EXIST', `${casesFile.path} exists already; edit it, or delete it to write it again.`);
  const sourceWith = (entries: readonly CasesEntry[]): AppSource => ({
    ...source,
    casesFile: { ...casesFile, exists: true },
    options: { ...source.options, cases: { ...source.options.cases, ...casesOfEntries(entries) } },
  });
  const newApp = () => new App(subject.machine, appOptionsOf(source, flags));
  let recorded =
    flags.from === undefined ? [] : (await import('./recorded.ts')).recordedEntriesOf(flags.from, newApp());
  let app!: App;
  const search = (saves: boolean) =>
    check(sourceWith(recorded), {
      saves,
      onSearched: (searched) => {
        app = searched;
      },
    });
  const isTrial = recorded.some(({ hasStandIns }) => hasStandIns);
  let report = await search(!isTrial);
  // A stand-in must not cause a violation, so its entry becomes a comment.
  if (isTrial && report.failures.length > 0 && !control.signal.aborted) {
    const suspects = entriesIn(app, report.failures, recorded).filter(({ hasStandIns }) => hasStandIns);
    recorded = recorded.map((each) => (suspects.includes(each) ? { ...each, reason: STAND_INS_FAIL } : each));
    report = await search(true);
  }
  if (control.signal.aborted) return { source, report };
  const used = usedEntriesOf(app, report).filter(({ path }) => !recorded.some((each) => `${each.path}` === `${path}`));
  const text = casesSourceOf(recorded, [...used, ...settingEntriesOf(report)], subjects, casesFile.path);
  writeText(casesFile.path, text);
  return { source: sourceWith(recorded), report };
}
