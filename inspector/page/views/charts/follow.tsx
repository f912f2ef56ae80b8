import { signal } from '@preact/signals';
import type { ChartState } from '@synod/statechart/internal';
import { useRef } from 'preact/hooks';
import { activeLeaves, nearestActiveLeaves, nearestActiveState, pathToState } from '../../../src/model/chart/lookup.ts';
import type { TracedActor } from '../../../src/model/system/state.ts';

/** Whether a chart scrolls to each state that its actor enters. */
export const followsActiveState = signal(true);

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

/** The space kept around a state that is scrolled into view, in pixels. */
const PADDING = 16;

/** Centres the innermost drawn state of `path` in `frame`, together with a refused transition if both fit. */
export function scrollToState(frame: Element | null, path: readonly ChartState[]): void {
  const state = path.map(({ id }) => frame?.querySelector(`[data-state="${CSS.escape(id)}"]`)).findLast(Boolean);
  if (!frame || !state) return;
  const [view, box] = [frame.getBoundingClientRect(), state.getBoundingClientRect()];
  const refused = frame.querySelector('.row.blocked')?.getBoundingClientRect() ?? box;
  const shift = (start: 'left' | 'top', end: 'right' | 'bottom', room: number): number => {
    const both = [Math.min(box[start], refused[start]), Math.max(box[end], refused[end])] as const;
    const [from, to] = both[1] - both[0] <= room - 2 * PADDING ? both : [box[start], box[end]];
    return from - view[start] - Math.max(PADDING, (room - (to - from)) / 2);
  };
  frame.scrollBy(shift('left', 'right', frame.clientWidth), shift('top', 'bottom', frame.clientHeight));
}

interface BreadcrumbProps {
  readonly path: readonly ChartState[];
  readonly onChoose: (path: readonly ChartState[]) => void;
}

/** The followed state and its ancestors, and the switch for following. */
export const ChartBreadcrumb = ({ path, onChoose }: BreadcrumbProps) => (
  <div class="breadcrumb log-options">
    <ol aria-label="Active state">
      {path.map(({ id, key }, at) => (
        <li key={id}>
          <button type="button" title={key} onClick={() => onChoose(path.slice(0, at + 1))}>
            {key}
          </button>
        </li>
      ))}
    </ol>
    <button
      type="button"
      data-unpictured
      aria-label="Follow the active state"
      title="Follow the active state"
      aria-pressed={followsActiveState.value}
      onClick={() => (followsActiveState.value = !followsActiveState.value)}
    >
      Follow
    </button>
  </div>
);
