import { truncateName } from '../../chart/text.ts';
import { NO_RECORD } from '../../store/block.ts';
import { shortEventName } from '../../store/record-text.ts';
import type { DrawContext } from '../frame.ts';
import { textWidth } from '../labels.ts';
import { type ArrowLine, IN_FLIGHT_GAP, inkOfArrow, isSameLine } from './messages.ts';
import { hiddenBelowY } from './overlay.ts';

/** Message labels are omitted if there are more than `arrows` arrows per `each` pixels of height. */
const MAX_LABELS = { arrows: 60, each: 900 } as const;
/** Candidate label positions along an arrow, best first. */
const ALONG = [0.5, 0.4, 0.6, 0.3, 0.7, 0.2, 0.8, 0.12, 0.88];
/** The space kept free around the ends of an arrow, in pixels. */
const END = 4;
/** An arrow that descends by more pixels than this is far from the flat arrows of its broadcast. */
const STEEP = 60;

/** Labels the `marked` messages, and the others where a label fits and cannot be taken for another arrow's. */
export function labelMessages(frame: DrawContext, all: readonly ArrowLine[], marked: readonly ArrowLine[]): void {
  const { labels } = frame;
  const isCrowded = all.length > MAX_LABELS.arrows * Math.max(1, frame.height / MAX_LABELS.each);
  const others = isCrowded ? [] : all.filter((line) => !marked.some((each) => isSameLine(each, line)));
  const lines = [...marked, ...others].filter(({ y1 }) => y1 < hiddenBelowY(frame));
  // A label may cover arrows of its own type, unless they have another fate.
  labels.obstacles = lines.map((line) => ({
    ...line,
    type: kindOf(line),
    ...(line.isLoop && { x1: line.x1 + 16, x2: line.x1 + 16 }),
  }));
  for (const { arrow, x1, y1, x2, y2 } of lines) {
    labels.reserve([x1 - END, y1 - END, x1 + END, y1 + END]);
    const end = arrow.isLost ? 2 * END : END;
    if (arrow.end !== NO_RECORD) labels.reserve([x2 - end, y2 - end, x2 + end, y2 + end]);
  }
  // The arrows of a broadcast share one label on each side of their lane.
  const labelled = new Set<string>();
  const rank = (line: ArrowLine) => Number(!line.isHighlighted && line.arrow.end === NO_RECORD);
  for (const line of lines.sort((a, b) => rank(a) - rank(b))) {
    const key = `${line.type} ${line.x1} ${line.y1} ${Math.sign(line.x2 - line.x1)} ${line.arrow.end !== NO_RECORD && line.y2 - line.y1 > STEEP} ${line.arrow.isDuplicate}`;
    if (!labelled.has(key) && addLabel(frame, line)) labelled.add(key);
  }
}

/** Returns the label of a lost, duplicated or undelivered message. */
export const fateOf = ({ arrow: { isLost, isDuplicate, end } }: ArrowLine) =>
  isLost ? 'lost' : isDuplicate ? 'duplicate' : end === NO_RECORD ? 'not delivered' : undefined;

const kindOf = (line: ArrowLine): string => `${line.type} ${fateOf(line)}`;

/** Labels an arrow with its message type. Returns whether the label fits. */
function addLabel(frame: DrawContext, line: ArrowLine): boolean {
  const { arrow, type, x1, y1, x2, y2, isLoop, isHighlighted } = line;
  const text = [truncateName(shortEventName(type), 26), isHighlighted && fateOf(line)].filter(Boolean).join(', ');
  const ink = isHighlighted ? 'bad' : inkOfArrow(frame, arrow);
  const level = {
    ink,
    size: frame.font + Number(isHighlighted),
    bold: isHighlighted,
    align: 'center',
    halo: 'panel',
  } as const;
  const length = Math.hypot(x2 - x1, y2 - y1);
  const half = textWidth(text, level) / 2;
  const shares =
    isLoop || arrow.end === NO_RECORD
      ? []
      : ALONG.filter((share) => Math.min(share, 1 - share) * length >= half + (isHighlighted ? 22 : 10));
  const along = shares.map((share) => [x1 + (x2 - x1) * share, y1 + (y2 - y1) * share] as const);
  const turned = { ...level, turn: (Math.atan((y2 - y1) / (x2 - x1)) * 180) / Math.PI };
  const side = Math.sign(x2 - x1);
  const tip = isLoop ? ([x1 + 20 + half, (y1 + y2) / 2 + 3] as const) : ([x2 + side * (half + 3), y2] as const);
  const visible = along.filter(([, y]) => y < hiddenBelowY(frame));
  if (isHighlighted) {
    const beside = [-1, 1, -2, 2, -3].map(
      (rows) =>
        [x1 + side * Math.max(half + 16, Math.abs(x2 - x1) / 2), (y1 + y2) / 2 + rows * (level.size + 3)] as const,
    );
    if (visible.length > 0) frame.labels.require(text, turned, visible, kindOf(line));
    else frame.labels.require(text, level, isLoop ? [tip] : beside, kindOf(line));
    return true;
  }
  if (!isLoop && arrow.end !== NO_RECORD) return frame.labels.add(text, turned, visible, kindOf(line));
  const room = frame.spacing * (isLoop ? 1 : IN_FLIGHT_GAP);
  return Math.abs(tip[0] - x2) + half < room - END && frame.labels.add(text, level, [tip]);
}
