import { writeFile } from 'node:fs/promises';
import { unwritable } from '@synod/files/internal';
import { SynodError } from '@synod/protocol';
import type { AppResult } from '@synod/testgen';
import { App, searchApp } from '@synod/testgen/internal';
import { type AppCommandOptions, type AppReport, appOptionsOf, withDomForSearch } from '@synod/workbench/check/app';
import type { AppSource } from '@synod/workbench/load/app-source';
import { type CasesEntry, casesOfEntries, DOUBTFUL, entriesIn, usedEntriesOf } from './entries.ts';
import { casesSourceOf } from './source.ts';

const leftOut = (entries: readonly CasesEntry[], blamed: readonly CasesEntry[], reason: string) =>
  entries.map((each) => (blamed.includes(each) ? { ...each, reason } : each));

/**
 * Writes a machine's file of cases. An entry that would change the result of the check becomes a comment, unless it was
 * recorded. Returns the machine with the file's cases, and what `check` has found with them.
 * @throws SynodError `CASES_EXIST`, `FILE_UNWRITABLE`, or an error of `recordedEntriesOf`.
 */
export async function writeCases(
  source: AppSource,
  flags: AppCommandOptions,
  control: { readonly signal: AbortSignal; onProgress(states: number): void },
  check: (source: AppSource) => Promise<AppReport>,
): Promise<{ readonly source: AppSource; readonly report: AppReport }> {
  const { casesFile, subject, subjects } = source;
  const [occupied] = source.filesWithoutCases ?? [];
  if (!casesFile && occupied !== undefined)
    throw new SynodError(
      'CASES_EXIST',
      `${occupied} exists already, but has no export "cases"; add one, or rename the file.`,
    );
  if (!casesFile)
    throw new SynodError('CASES_EXIST', 'The machine has cases, which would take precedence over the file; edit them.');
  if (casesFile.exists)
    throw new SynodError('CASES_EXIST', `${casesFile.path} exists already; edit it, or delete it to write it again.`);
  const sourceWith = (entries: readonly CasesEntry[]): AppSource => ({
    ...source,
    casesFile: { ...casesFile, exists: true },
    options: { ...source.options, cases: { ...source.options.cases, ...casesOfEntries(entries) } },
  });
  const appWith = (entries: readonly CasesEntry[]) =>
    new App(subject.machine, { ...appOptionsOf(sourceWith(entries), flags), ...control });
  let app = appWith([]);
  let recorded = flags.from === undefined ? [] : (await import('./recorded.ts')).recordedEntriesOf(flags.from, app);
  const search = () => {
    app = appWith(recorded);
    return searchApp(app);
  };
  let before = await withDomForSearch(source, control, search);
  const suspects = entriesIn(app, before.failures, recorded).filter(({ hasStandIns }) => hasStandIns);
  recorded = leftOut(recorded, suspects, 'a run with their stand-ins fails');
  if (suspects.length > 0 && !control.signal.aborted) before = await search();
  let used = usedEntriesOf(app, before).filter(({ path }) => !recorded.some((each) => `${each.path}` === `${path}`));
  for (;;) {
    const entries = [...recorded, ...used];
    const report = await check(sourceWith(entries));
    if (control.signal.aborted) {
      // The numbers are those of the search that got further.
      const { states, steps, reached } = before.steps > report.steps ? before : report;
      return { source, report: { ...report, states, steps, reached } };
    }
    const kept = used.filter(({ reason }) => reason === undefined);
    if (kept.length === 0 || outcomeOf(report) === outcomeOf(before)) {
      const firstEvents = before.warnings.flatMap((each) => each.firstEvents ?? []);
      const text = casesSourceOf(entries, [...new Set(firstEvents)], subjects, casesFile.path);
      await writeFile(casesFile.path, text, { flag: 'wx' }).catch((cause) =>
        Promise.reject(unwritable(casesFile.path, cause)),
      );
      return { source: sourceWith(entries), report };
    }
    const added = report.failures.filter((each) => !before.failures.map(failureKeyOf).includes(failureKeyOf(each)));
    const blamed = entriesIn(appWith(entries), added, kept);
    used = blamed.length > 0 ? leftOut(used, blamed, DOUBTFUL) : leftOut(used, kept, 'it finds more without a list');
  }
}

const failureKeyOf = ({ property, place }: AppResult['failures'][number]): string => `${property} ${place}`;

/** After a violation, a search may end before it has reached all that it can. */
const outcomeOf = ({ verdict, failures, unreached, untaken }: AppResult): string =>
  JSON.stringify([verdict, verdict === 'violated' ? failures.map(failureKeyOf).sort() : [unreached, untaken]]);
