import type { AppEvent } from '../../src/model/app/log.ts';
import { eventLabel, hadEffect, OUTCOME_LABELS, outcomeOf } from '../../src/model/app/outcome.ts';
import { formatTime } from '../../src/model/time-text.ts';
import { currentEvent, listedEvents, selectAppEntry } from '../state/app-events.ts';
import { timeOrigin } from '../state/app-runs.ts';
import { timeUnit } from '../state/narration.ts';
import { OutcomeIcon } from '../views/app/outcome-icon.tsx';
import { fractionOfRange, withoutOverlaps } from './time-range.ts';
import { visibleRange } from './zoom.ts';

/** The width of a mark's button in pixels. */
const MARK = 24;

/**
 * The outcomes of an app's events above the lanes.
 * Of overlapping marks, the current event and those without effect are kept.
 */
export function TimelineEventMarks({ width }: { width: number }) {
  const { from, to } = visibleRange.value;
  const current = currentEvent.value;
  const range = { from: from - timeOrigin.value, to: to - timeOrigin.value };
  const leftOf = ({ at }: AppEvent): number => fractionOfRange(at, range) * width - MARK / 2;
  const rank = (event: AppEvent): number => (event === current ? 0 : hadEffect(event) ? 2 : 1);
  const slots = new Map<number, AppEvent>();
  for (const event of listedEvents.value) {
    if (event.at < range.from || event.at > range.to) continue;
    const slot = Math.floor(leftOf(event) / MARK);
    if (rank(event) <= rank(slots.get(slot) ?? event)) slots.set(slot, event);
  }
  const ranked = [...slots.values()].sort((a, b) => rank(a) - rank(b));
  return (
    <>
      {withoutOverlaps(ranked, (event) => [leftOf(event), leftOf(event) + MARK]).map((event) => {
        const { kind } = outcomeOf(event);
        const words = `${eventLabel(event)} at ${formatTime(event.at, timeUnit.value)}: ${OUTCOME_LABELS[kind]}`;
        return (
          <button
            key={event.index}
            type="button"
            class="event-mark"
            tabIndex={-1}
            title={words}
            style={{ left: leftOf(event) }}
            onClick={() => selectAppEntry(event)}
          >
            <OutcomeIcon kind={kind} />
          </button>
        );
      })}
    </>
  );
}
