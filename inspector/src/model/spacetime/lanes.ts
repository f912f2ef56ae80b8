import { byName } from '../system/by-name.ts';
import type { DiagramLane, EventIndex } from './event-index.ts';

/** Maximum number of lanes drawn. */
export const MAX_LANES = 100;

export interface VisibleLanes {
  readonly lanes: readonly DiagramLane[];
  /** The number of lanes hidden because they have no messages. */
  readonly quiet: number;
  /** The number of lanes hidden by the limit. Those with the least traffic go first. */
  readonly beyond: number;
}

/** The lanes to show, sorted by node name. */
export function visibleLanes(marks: EventIndex, hidesQuiet: boolean, onlyNode?: string): VisibleLanes {
  const all = [...marks.lanes.values()].filter(({ node }) => onlyNode === undefined || node === onlyNode);
  const busy = hidesQuiet ? all.filter(({ traffic }) => traffic > 0) : all;
  const kept = busy.length > MAX_LANES ? [...busy].sort((a, b) => b.traffic - a.traffic).slice(0, MAX_LANES) : busy;
  // A node's actors keep their order of appearance, so parents precede children.
  const order = new Map(all.map((lane, at) => [lane, at]));
  const came = (lane: DiagramLane): number => order.get(lane) ?? 0;
  const lanes = [...kept].sort((a, b) => byName(a.node, b.node) || came(a) - came(b));
  return { lanes, quiet: all.length - busy.length, beyond: busy.length - kept.length };
}
