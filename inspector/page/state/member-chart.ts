import type { Chart } from '@synod/protocol';
import type { ChartState } from '@synod/statechart/internal';
import { isRecordObject } from '../../src/model/lists.ts';
import { noTimers, noTransitionCounts } from '../../src/model/system/activity.ts';
import type { SeenMember } from '../../src/model/system/members.ts';
import { isChart } from '../../src/model/system/read.ts';
import type { TracedActor } from '../../src/model/system/state.ts';
import { findSeenMember } from './matrix.ts';

const shown = new WeakMap<Chart, Chart>();

/** The chart that an actor runs for each member, if its trace has a valid one. Its empty view selects plain labels. */
export function memberChartOf({ chart: { member } }: TracedActor): Chart | undefined {
  if (!isChart(member)) return undefined;
  if (!shown.has(member)) shown.set(member, { view: {}, ...member });
  return shown.get(member);
}

/**
 * An observer's record of a member.
 * No event reports a forgotten member, but it is missing from an untruncated `members` in the context.
 */
export function knownMember({ members, context }: TracedActor, node: string): SeenMember | undefined {
  const table = context.members;
  const isForgotten = isRecordObject(table) && !Object.hasOwn(table, node) && !Object.hasOwn(table, '…');
  return isForgotten ? undefined : findSeenMember(members, node);
}

/** The state value that leads to the first matching descendant of `parent`. */
function stateValueOf(parent: ChartState, matches: (state: ChartState) => boolean): unknown {
  for (const state of parent.states) {
    if (matches(state)) return state.key;
    const inner = stateValueOf(state, matches);
    if (inner !== undefined) return { [state.key]: inner };
  }
  return undefined;
}

export const NO_STEPS = { lastTransitions: [], lastGuards: [], counts: noTransitionCounts, timers: noTimers };

/** Presents an observer's view of a member as an actor, which the components for charts can draw. */
export function memberAsActor(observer: TracedActor, chart: Chart, seen: SeenMember | undefined): TracedActor {
  const state = stateValueOf(chart.root, ({ id, key }) => (seen ? key === seen.status : id === chart.root.initial));
  return { ...observer, ...NO_STEPS, protocol: chart.id, chart, state };
}
