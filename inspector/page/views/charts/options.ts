import { effect, signal } from '@preact/signals';
import type { Chart } from '@synod/protocol';

const HEAT = 'synod-heat';
const FOLDED = 'synod-folded';

/** Whether transitions are coloured by how often they were taken. */
export const isHeatMapShown = signal(localStorage.getItem(HEAT) !== 'off');

effect(() => localStorage.setItem(HEAT, isHeatMapShown.value ? 'on' : 'off'));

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
