import { settleGuesses } from '../app/guesses/without-guesses.ts';
import type { App } from '../app/model/app.ts';
import { isInStages } from '../app/model/limits.ts';
import type { AppResult } from '../app/model/result.ts';
import { summarise } from '../app/report/summary.ts';
import { searchCompletely } from './complete.ts';
import { noteExtent } from './extent.ts';
import { searchInStages } from './stages.ts';
import { CheckProgress, DEFAULT_WORK } from './work.ts';

/** Searches an app, and judges its runs. `../findings` adds what needs further searches. */
export async function searchApp(app: App, work = DEFAULT_WORK): Promise<AppResult> {
  if (!isInStages(app.options))
    return summarise(app, await settleGuesses(app, await searchCompletely(app), searchCompletely));
  const progress = new CheckProgress(work);
  const first = await searchInStages(app, progress);
  let last = first;
  const settled = await settleGuesses(app, first, async (other) => {
    last = await searchInStages(other, progress);
    return last;
  });
  const isComplete = !progress.isPartial;
  const extents = [first.extent ?? [], last.extent ?? []].flat();
  for (const extent of extents) noteExtent(app, { ...extent, isComplete });
  return summarise(app, settled, extents.length > 0 || !isComplete ? { isComplete } : undefined);
}
