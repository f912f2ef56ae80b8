import type { DrawContext } from '../frame.ts';
import { drawBackdrop } from './backdrop.ts';
import { drawSnapshotCuts } from './cuts.ts';
import { hasRoomForNames, nameEvents } from './event-names.ts';
import { countVisibleEvents, drawDensity, drawEvents, MAX_DRAWN_EVENTS } from './events.ts';
import { drawLaneNames } from './header.ts';
import { drawLanes } from './lanes.ts';
import { fateOf, labelMessages } from './message-labels.ts';
import { drawMarkedMessages, drawMessages } from './messages.ts';
import { drawCursor, drawOverlay } from './overlay.ts';
import { drawFaultSpans } from './spans.ts';
import { labelValues } from './values.ts';

/** Statistics about a drawn diagram. */
export interface DrawStats {
  readonly events: number;
  readonly arrows: number;
  /** The sampling factor: one in this many arrows was drawn. */
  readonly sampled: number;
  /** Whether events were drawn as bars and not one by one. */
  readonly isDense: boolean;
  /** The unusual fates of the drawn messages, for the legend. */
  readonly fates?: ReadonlySet<string | undefined>;
}

/** Draws the whole diagram, from back to front. */
export function drawLayers(frame: DrawContext): DrawStats {
  const { pen, head, width, height } = frame;
  const events = countVisibleEvents(frame);
  const isDense = events > MAX_DRAWN_EVENTS;
  let drawn: DrawStats = { events, arrows: 0, sampled: 1, isDense };
  drawBackdrop(frame);
  pen.within(0, head, width, height - head, () => {
    drawFaultSpans(frame);
    if (isDense) drawDensity(frame);
    let names = isDense ? [] : drawLanes(frame);
    const { lines, sampled } = drawMessages(frame, isDense);
    // In a dense diagram, draw lanes over the arrows so that states stay visible.
    if (isDense) names = drawLanes(frame);
    else drawEvents(frame);
    drawSnapshotCuts(frame);
    drawCursor(frame);
    // State labels come last, because they can move down their lane.
    labelValues(frame, lines);
    const marked = drawMarkedMessages(frame);
    if (hasRoomForNames(frame)) nameEvents(frame, lines);
    else labelMessages(frame, lines, marked);
    for (const name of names) name();
    frame.labels.draw(pen);
    drawn = { ...drawn, arrows: lines.length, sampled, fates: new Set(lines.map(fateOf)) };
  });
  drawLaneNames(frame);
  drawOverlay(frame);
  return drawn;
}
