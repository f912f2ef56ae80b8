import { effect, signal } from '@preact/signals';
import type { Chart } from '@synod/protocol';

const HEAT = 'synod-heat';
const FOLDED = 'synod-folded';
const VIEW = 'synod-chart-view';

/** Whether transitions are coloured by how often they were taken. */
export const isHeatMapShown = signal(localStorage.getItem(HEAT) !== 'off');

effect(() => localStorage.setItem(HEAT, isHeatMapShown.value ? 'on' : 'off'));

export type ChartView = 'outline' | 'details';

/** The view that the user last chose with the switch, in this tab. */
export const chosenView = (): ChartView | undefined =>
  (['outline', 'details'] as const).find((view) => view === sessionStorage.getItem(VIEW));

export const chooseView = (view: ChartView): void => sessionStorage.setItem(VIEW, view);

/** The ids of the states that the user has folded, by the id of their chart. */
const folds = signal(readFolds());

function readFolds(): ReadonlyMap<string, readonly string[]> {
  try {
    return new Map(JSON.parse(sessionStorage.getItem(FOLDED) ?? '[]'));
  } catch {
    return new Map();
  }
}

export const foldedStatesOf = (chart: Chart): readonly string[] => folds.value.get(chart.id) ?? [];

export function setFolded(chart: Chart, id: string, isFolded: boolean): void {
  const others = foldedStatesOf(chart).filter((each) => each !== id);
  folds.value = new Map(folds.value).set(chart.id, isFolded ? [...others, id] : others);
  sessionStorage.setItem(FOLDED, JSON.stringify([...folds.value]));
}
