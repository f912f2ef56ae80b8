import { AXIS_WIDTH, type DrawContext } from '../frame.ts';
import { textWidth } from '../labels.ts';
import type { FaultSpan } from '../spans.ts';

/** Draws fault periods: partitions across all lanes, other faults along the affected lanes. */
export function drawFaultSpans(frame: DrawContext): void {
  for (const span of frame.spans) {
    const top = span.index < 0 ? Number.NEGATIVE_INFINITY : frame.yOf(span.index, span.from);
    const bottom = span.to === undefined ? frame.height : frame.y(frame.scale.place(endIndex(frame, span), span.to));
    if (bottom < frame.head || top > frame.height) continue;
    const box = { top: Math.max(frame.head, top), bottom: Math.min(frame.height, Math.max(bottom, top + 2)) };
    if (span.fault.kind === 'partition') drawPartition(frame, span, box, top >= frame.head);
    // Crashes are already shown by the lane's style.
    else if (span.fault.kind !== 'crash') drawBeside(frame, span, box);
  }
}

/** The record index at which a fault ends, for the record order axis. */
const endIndex = ({ marks }: DrawContext, { endIndex: index }: FaultSpan): number => index ?? marks.trace.length;

interface Box {
  readonly top: number;
  readonly bottom: number;
}

function drawPartition(frame: DrawContext, span: FaultSpan, { top, bottom }: Box, begins: boolean): void {
  const { pen, labels, width, spacing } = frame;
  pen.fill('span', 0.1, (to) => to.rect(AXIS_WIDTH, top, width - AXIS_WIDTH, bottom - top));
  // A dashed border makes the span visible without colour.
  pen.stroke({ ink: 'span', width: 1.5, dash: [7, 4], alpha: 0.75 }, (to) => {
    for (const y of [top, bottom]) {
      to.move(AXIS_WIDTH, y);
      to.line(width, y);
    }
  });
  pen.fill('span', 0.8, (to) => to.rect(width - 5, top, 5, bottom - top));
  labels.reserve([AXIS_WIDTH, top, width, top + 1]);
  if (bottom - top < 14) return;
  // Leave the first line free for the labels of other faults.
  const below = top + (bottom - top > 40 ? 22 : 9);
  const style = { ink: 'span', size: 11, bold: true, align: 'center', halo: 'panel' } as const;
  for (const [at, lane] of frame.lanes.entries()) {
    const group = groupOf(span, lane.node);
    const x = frame.xOf(lane.key);
    const before = frame.lanes[at - 1];
    const isEdge = before === undefined || groupOf(span, before.node) !== group;
    if (group === undefined || x === undefined || (spacing < 16 && !isEdge)) continue;
    labels.put(group, style, [x - Math.max(9, Math.min(21, spacing / 4)), below]);
  }
  const label = begins ? 'partition' : 'partition ↑';
  const middle = width - 10 - textWidth(label, style) / 2;
  labels.add(label, style, [
    [middle, below],
    [middle, below + 14],
  ]);
}

/** The letter of a node's partition group. If only one group is listed, the other nodes are group B. */
function groupOf({ fault, nodes }: FaultSpan, node: string): string | undefined {
  const groups = (fault.kind === 'partition' && fault.groups) || [];
  const at = groups.findIndex((group) => group.includes(node));
  if (at >= 0) return String.fromCharCode(65 + (at % 26));
  return groups.length === 1 && nodes.has(node) ? 'B' : undefined;
}

function drawBeside(frame: DrawContext, span: FaultSpan, { top, bottom }: Box): void {
  const { pen, spacing, lanes, xOf } = frame;
  const half = Math.min(9, spacing * 0.4);
  for (const lane of lanes) {
    const x = xOf(lane.key);
    if (x === undefined || !span.nodes.has(lane.node)) continue;
    pen.fill('span', 0.16, (to) => to.rect(x - half, top, 2 * half, bottom - top));
    pen.stroke({ ink: 'span', alpha: 0.7, dash: [3, 3] }, (to) => to.rect(x - half, top, 2 * half, bottom - top));
    if (spacing >= 44 && bottom - top >= 14)
      pen.text(span.fault.kind, x - half - 3, top + 8, { ink: 'span', size: 11, align: 'right', halo: 'panel' });
  }
}
