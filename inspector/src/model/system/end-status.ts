import { isStatusChart } from '@synod/protocol/internal/observer';
import { isDone } from '../chart/active.ts';
import type { TracedActor } from './state.ts';

/** How an actor with a `stop` record has ended: by finishing its work, or by being stopped. */
export const endStatusOf = ({ chart, state }: Pick<TracedActor, 'chart' | 'state'>): 'done' | 'stopped' =>
  (isStatusChart(chart) ? state === 'done' : isDone(chart, state)) ? 'done' : 'stopped';
