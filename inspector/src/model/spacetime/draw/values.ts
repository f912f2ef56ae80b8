import { truncateText } from '@synod/protocol/internal/trace';
import type { DescribedFact } from '../../system/verdicts.ts';
import { AXIS_WIDTH, type DrawContext } from '../frame.ts';
import { textWidth } from '../labels.ts';
import type { ArrowLine } from './messages.ts';
import { isHiddenAfterCursor, RING } from './overlay.ts';

/** The most characters of a value, and of its name. The list beside the diagram has the whole texts. */
const MAX_LENGTH = 32;
/** The rows that a value may take, counted from its record. Above the record, the value did not hold yet. */
const ROWS = [0, 1, 2, 3];
/** The space for values below the last record, in pixels. */
export const VALUES_HEIGHT = 44;

/** Labels the lanes with the values of a violation. The wrong values always appear, and the others where they fit. */
export function labelValues(frame: DrawContext, arrows: readonly ArrowLine[]): void {
  const { shown, marks, width, labels } = frame;
  labels.obstacles = arrows;
  const values = (shown.values ?? []).toSorted((a, b) => Number(!a.isWrong) - Number(!b.isWrong));
  // The wrong values that belong to no actor share one label across the lanes.
  const shared = values.filter(({ actor, isWrong }) => isWrong && !actor);
  addLabel(frame, shared, (AXIS_WIDTH + width) / 2, [2]);
  for (const value of values) {
    const address = value.actor && marks.trace.names.known(value.actor);
    if (address) addLabel(frame, [value], frame.xOf(marks.laneOfAddress(address)), ROWS);
  }
}

function addLabel(frame: DrawContext, values: DescribedFact[], x: number | undefined, rows: number[]): void {
  const { marks, labels, width, height, head } = frame;
  const { record = -1, isWrong } = values[0] ?? {};
  if (x === undefined || record < marks.trace.first || record >= marks.trace.length) return;
  if (isHiddenAfterCursor(frame, record)) return;
  const style = { ink: 'panel', size: frame.font, bold: true, align: 'center' } as const;
  const parts = values.map(({ label, value }) =>
    [label, value].map((each) => truncateText(each, MAX_LENGTH)).join(': '),
  );
  const text = truncateText(parts.join(' · '), Math.floor((width - AXIS_WIDTH) / textWidth('x', style)) - 2);
  const half = textWidth(text, style) / 2 + 6;
  const inside = (middle: number) => Math.max(half, Math.min(width - half, middle));
  // A label beside its lane must not reach the next lane, or it would seem to belong to both.
  const shifts = 2 * (half + RING) < frame.spacing ? [0, half + RING, -half - RING] : [0];
  const places = rows
    .map((row) => frame.yOf(record) + row * (style.size + 12))
    .filter((y) => y > head && y < height)
    .flatMap((y) => shifts.map((shift) => [inside(x + shift), y] as const));
  if (isWrong) labels.require(text, { ...style, background: 'bad' }, places);
  else labels.add(text, { ...style, background: 'quiet' }, places);
}
