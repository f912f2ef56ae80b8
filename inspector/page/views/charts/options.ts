import { effect, signal } from '@preact/signals';
import type { Chart } from '@synod/protocol';
import type { ChartFolding } from '../../../src/model/chart/fit.ts';
import { foldedByDefault, statesIn } from '../../../src/model/chart/states.ts';

const HEAT = 'synod-heat';
const FOLDED = 'synod-folded';

/** Whether transitions are coloured by how often they were taken. */
export const isHeatMapShown = signal(localStorage.getItem(HEAT) !== 'off');

effect(() => localStorage.setItem(HEAT, isHeatMapShown.value ? 'on' : 'off'));

/** The size options of the detailed chart, with their labels. */
export const CHART_SIZES = { legible: 'readable size', whole: 'whole chart', actual: 'actual size' } as const;
export type ChartSize = keyof typeof CHART_SIZES;
export const chartSize = signal<ChartSize>('legible');

/** A `folded` state opens while it is active. A `closed` one does not: the user folded it while it was active. */
type Fold = 'open' | 'folded' | 'closed';

/** The user's choices by `foldKey`, kept in session storage. */
const chosenFolds = signal<Readonly<Record<string, unknown>>>(read());

const foldKey = (chart: Chart, state: string): string => JSON.stringify([chart.id, state]);

function read(): Record<string, unknown> {
  try {
    return { ...JSON.parse(sessionStorage.getItem(FOLDED) ?? '{}') };
  } catch {
    return {};
  }
}

const atFirst = new WeakMap<Chart, readonly string[]>();

/** The states that are folded, by the user's choice or by default, and those that must stay open. */
export function foldingOf(chart: Chart, active: readonly string[]): ChartFolding {
  const first = atFirst.get(chart) ?? foldedByDefault(chart);
  atFirst.set(chart, first);
  const ids = statesIn(chart.root).flatMap(({ id, states }) => (states.length > 0 ? id : []));
  const foldOf = (id: string) => chosenFolds.value[foldKey(chart, id)] ?? (first.includes(id) && 'folded');
  return {
    folded: ids.filter((id) => foldOf(id) === 'closed' || (foldOf(id) === 'folded' && !active.includes(id))),
    shown: ids.filter((id) => foldOf(id) === 'open' || active.includes(id)),
  };
}

export function chooseFold(chart: Chart, state: string, fold: Fold): void {
  chosenFolds.value = { ...chosenFolds.value, [foldKey(chart, state)]: fold };
  sessionStorage.setItem(FOLDED, JSON.stringify(chosenFolds.value));
}
