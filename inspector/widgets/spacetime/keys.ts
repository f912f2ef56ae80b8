import type { DiagramLane } from '../../src/model/spacetime/event-index.ts';
import type { SpaceTime } from '../../src/model/spacetime/spacetime.ts';

/** A keyboard command of the diagram. */
export type KeyCommand =
  | { readonly do: 'zoom'; readonly factor: number }
  | { readonly do: 'pan'; readonly pages: number }
  | { readonly do: 'fit' | 'follow' | 'select' | 'node' | 'leave' }
  | { readonly do: 'walk'; readonly by: 1 | -1 }
  | { readonly do: 'lane'; readonly by: 1 | -1 }
  | { readonly do: 'edge'; readonly last: boolean };

const STEP = 0.15;

const COMMANDS: Readonly<Record<string, KeyCommand>> = {
  '+': { do: 'zoom', factor: 1.5 },
  '=': { do: 'zoom', factor: 1.5 },
  '-': { do: 'zoom', factor: 1 / 1.5 },
  '0': { do: 'fit' },
  f: { do: 'follow' },
  n: { do: 'node' },
  PageDown: { do: 'pan', pages: 0.8 },
  PageUp: { do: 'pan', pages: -0.8 },
  ArrowDown: { do: 'walk', by: 1 },
  ArrowUp: { do: 'walk', by: -1 },
  ArrowRight: { do: 'lane', by: 1 },
  ArrowLeft: { do: 'lane', by: -1 },
  Home: { do: 'edge', last: false },
  End: { do: 'edge', last: true },
  Enter: { do: 'select' },
  ' ': { do: 'select' },
  Escape: { do: 'leave' },
};

export function keyCommandOf({ key, shiftKey, ctrlKey, metaKey, altKey }: KeyboardEvent): KeyCommand | undefined {
  if (ctrlKey || metaKey || altKey) return undefined;
  if (shiftKey && (key === 'ArrowDown' || key === 'ArrowUp'))
    return { do: 'pan', pages: key === 'ArrowDown' ? STEP : -STEP };
  return Object.hasOwn(COMMANDS, key) ? COMMANDS[key] : undefined;
}

/** The record where keyboard navigation starts: the focused one, the selected one, or the last before the cursor. */
export function navigationStart({ marks, shown, lanes }: SpaceTime): number | undefined {
  const { trace, all } = marks;
  for (const index of [shown.focused, shown.selected]) {
    if (index !== undefined && index >= trace.first && index < trace.length) return index;
  }
  if (all.length === 0 || lanes.lanes.length === 0) return undefined;
  return all.at(Math.max(0, Math.min(all.length - 1, all.placeOf(shown.cursor ?? trace.length) - 1)));
}

/** The next or previous event in a record's lane. */
export function nextInLane(spaceTime: SpaceTime, from: number, by: 1 | -1): number | undefined {
  const list = laneOf(spaceTime, from)?.marks;
  if (!list) return undefined;
  const place = by > 0 ? list.placeOf(from + 1) : list.placeOf(from) - 1;
  return place >= 0 && place < list.length ? list.at(place) : undefined;
}

/** The first or last event of a lane. */
export function endOfLane(spaceTime: SpaceTime, from: number, last: boolean): number | undefined {
  const list = laneOf(spaceTime, from)?.marks;
  return list && list.length > 0 ? list.at(last ? list.length - 1 : 0) : undefined;
}

/** The event closest in time in the adjacent lane, skipping empty lanes. */
export function nearestInNextLane(spaceTime: SpaceTime, from: number, by: 1 | -1): number | undefined {
  const { lanes } = spaceTime.lanes;
  const { trace } = spaceTime;
  const key = spaceTime.marks.laneOf(from);
  for (let at = lanes.findIndex((lane) => lane.key === key) + by; at >= 0 && at < lanes.length; at += by) {
    const { marks } = lanes[at] as DiagramLane;
    if (marks.length === 0) continue;
    const place = marks.placeOf(from);
    const near = [place - 1, place].filter((each) => each >= 0 && each < marks.length).map((each) => marks.at(each));
    return near.sort((a, b) => Math.abs(trace.at(a) - trace.at(from)) - Math.abs(trace.at(b) - trace.at(from)))[0];
  }
  return undefined;
}

const laneOf = ({ marks }: SpaceTime, index: number): DiagramLane | undefined => marks.lanes.get(marks.laneOf(index));
