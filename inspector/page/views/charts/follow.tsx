import type { ChartState } from '@synod/statechart/internal';
import { useRef } from 'preact/hooks';
import { activeLeaves, nearestActiveLeaves, nearestActiveState, pathToState } from '../../../src/model/chart/lookup.ts';
import type { TracedActor } from '../../../src/model/system/state.ts';

/** The path to the active state that was entered last, or that is nearest to the state `near`. */
export function useFollowedPath({ chart, state }: TracedActor, near: string | undefined): readonly ChartState[] {
  const last = useRef<{ readonly leaves: readonly string[]; readonly id?: string }>({ leaves: [] });
  const leaves = activeLeaves(chart, state);
  const entered = leaves.find((leaf) => !last.current.leaves.includes(leaf));
  const concerned = near === undefined ? chart.root.id : nearestActiveState(chart, state, near);
  const [id = concerned] =
    concerned === chart.root.id ? nearestActiveLeaves(chart, state, entered ?? last.current.id) : [];
  last.current = { leaves, id };
  return pathToState(chart, id);
}

/** The followed state and its ancestors. */
export const ChartBreadcrumb = ({ path, onChoose }: { path: readonly ChartState[]; onChoose(id: string): void }) => (
  <ol class="breadcrumb" aria-label="Active state">
    {path.map(({ id, key }) => (
      <li key={id}>
        <button type="button" title={key} onClick={() => onChoose(id)}>
          {key}
        </button>
      </li>
    ))}
  </ol>
);
