import type { Chart } from '@synod/protocol';
import type { ChartState } from '@synod/statechart/internal';
import type { EntityCounts } from '../system/entity-scans.ts';

const below = ({ states }: ChartState, prefix: string): [string, ChartState][] =>
  states
    .filter(({ kind }) => kind !== 'history')
    .flatMap((state) => [[prefix + state.key, state], ...below(state, `${prefix}${state.key}.`)]);

/** A chart's states by the paths under which entities are stored, such as `paying.card`. */
export const statesByPath = ({ root }: Chart): ReadonlyMap<string, ChartState> => new Map(below(root, ''));

export const leafPaths = (paths: readonly string[]): readonly string[] =>
  paths.filter((path) => !paths.some((other) => other.startsWith(`${path}.`)));

/** The outermost stored states that the chart lacks. */
export function unchartedStates(chart: Chart, { states }: EntityCounts): EntityCounts['states'] {
  const known = [...statesByPath(chart).keys()];
  const lacking = states.filter(({ path }) => !known.some((each) => `${each}.`.startsWith(`${path}.`)));
  return lacking.filter(({ path }) => !lacking.some((outer) => path.startsWith(`${outer.path}.`)));
}
