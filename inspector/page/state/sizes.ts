import { signal } from '@preact/signals';
import { readPreference, storePreference } from './preferences.ts';

/** A width or height that the user can change, in percent of the window's. */
export interface AdjustableSize {
  readonly min: number;
  readonly max: number;
  /** The edge that the user moves. */
  readonly edge: 'left' | 'right' | 'bottom';
  /** The chosen size as a CSS length; undefined for the default. */
  readonly css: () => string | undefined;
  /** Sets and stores the size. Undefined restores the default. */
  readonly set: (percent: number | undefined) => void;
}

function adjustableSize(name: string, edge: AdjustableSize['edge'], min: number, max: number): AdjustableSize {
  const clamp = (percent = Number.NaN) => (Number.isNaN(percent) ? undefined : Math.max(min, Math.min(max, percent)));
  const chosen = signal(clamp(Number(readPreference(`size-${name}`))));
  return {
    min,
    max,
    edge,
    css: () => (chosen.value === undefined ? undefined : `${chosen.value}${edge === 'bottom' ? 'vh' : 'vw'}`),
    set: (percent) => {
      chosen.value = clamp(percent);
      storePreference(`size-${name}`, chosen.value?.toString());
    },
  };
}

const paneWidths = (layout: string) => ({
  left: adjustableSize(`${layout}-left`, 'right', 8, 28),
  side: adjustableSize(`${layout}-side`, 'left', 18, 54),
});

/** Each layout has its own widths, because its panes have different content. */
export const PANE_WIDTHS = { app: paneWidths('app'), why: paneWidths('why'), cluster: paneWidths('cluster') };
export const eventListHeight = adjustableSize('event-list', 'bottom', 20, 62);
export const eventColumnWidth = adjustableSize('event-column', 'right', 2, 30);
export const actorColumnWidth = adjustableSize('actor-column', 'right', 2, 30);
