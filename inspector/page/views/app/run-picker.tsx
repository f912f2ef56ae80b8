import type { LoggedRun } from '../../../src/model/app/log.ts';
import { appRuns, shownRun, showRun } from '../../state/app-runs.ts';

/** The name of the shown app. With several apps, browser tabs or page loads, it is a menu of their runs. */
export function RunPicker() {
  const runs = appRuns.value;
  const shown = shownRun.value;
  if (!shown) return null;
  const isNumbered = (worker: unknown) => runs.some(({ about }) => about.worker === worker && Number(about.tab) > 1);
  const nameOf = ({ node, about: { app = node, host, tab, worker } }: LoggedRun): string =>
    [app, host, isNumbered(worker) && tab && `${worker ? 'worker' : 'tab'} ${tab}`].filter(Boolean).join(' · ');
  if (runs.length === 1) return <span class="badge">{nameOf(shown)}</span>;
  return (
    <select
      class="badge"
      aria-label="Run"
      value={runs.indexOf(shown)}
      onChange={({ currentTarget }) => showRun(runs[Number(currentTarget.value)] ?? shown)}
    >
      {runs
        .map((run, at) => (
          <option key={`${run.node} ${run.number}`} value={at}>
            {`${nameOf(run)} · run ${run.number}${run.end === undefined ? '' : ' (ended)'}`}
          </option>
        ))
        .reverse()}
    </select>
  );
}
