import { signal } from '@preact/signals';
import { activeStates, activeStatesInText } from '../../../src/model/chart/active.ts';
import { type Figure, frontEdges, frontFigure, wholeFigure } from '../../../src/model/chart/figure.ts';
import type { ChartOutline } from '../../../src/model/chart/outline.ts';
import { stateHistory } from '../../state/state-history.ts';
import { trace } from '../../state/store.ts';
import type { MachineRole } from './roles.ts';

/** Whether the charts also show the states and arrows that are not in their protocol's figure. */
export const showsAllArrows = signal(false);

/** One chart of a role. */
export interface Board {
  readonly role: MachineRole;
  /** All states and arrows. */
  readonly outline: ChartOutline;
  /** The states and arrows to draw. The object is reused until they change, because its layout is slow. */
  readonly figure: Figure;
  /** Whether the protocol names the arrows that stand in front, and there are others. */
  readonly hasOthers: boolean;
}

/** The ids of the states that a role's actors enter in the whole run, so that the cursor does not change the layout. */
function visitedStates({ chart, members }: MachineRole): ReadonlySet<string> {
  const { names, states } = trace.value;
  const { history } = stateHistory.value;
  const entered = new Set<number>();
  for (const { actor } of members)
    for (const state of history.of(names.known(actor.address) ?? 0)?.state ?? []) if (state > 0) entered.add(state);
  return new Set([
    ...members.flatMap(({ actor }) => activeStates(chart, actor.state)),
    ...[...entered].flatMap((state) => activeStatesInText(chart, states.text(state))),
  ]);
}

const latest = new WeakMap<ChartOutline, { readonly key: string; readonly figure: Figure }>();

export function boardOf(role: MachineRole, outline: ChartOutline): Board {
  const front = frontEdges(role.chart, outline);
  if (front.length === 0) return { role, outline, figure: outline, hasOthers: false };
  const whole = wholeFigure(outline, front);
  const figure = showsAllArrows.value ? whole : frontFigure(outline, front, visitedStates(role));
  const key = JSON.stringify([showsAllArrows.value, figure.states.map(({ id }) => id)]);
  const known = latest.get(outline);
  const kept = known?.key === key ? known : { key, figure };
  latest.set(outline, kept);
  return { role, outline, figure: kept.figure, hasOthers: whole.edges.some(({ label }) => label === undefined) };
}
