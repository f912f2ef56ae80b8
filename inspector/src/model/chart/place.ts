import type { ChartState } from '@synod/statechart/internal';
import { encloseBlocks, type LayoutBlock, moveBlock } from './block.ts';
import { type SizingContext, stateBox } from './boxes.ts';
import type { DrawnEdge, InitialDot, Point, Rect, StateBox } from './drawing.ts';
import type { ElkEdge, ElkNode } from './elk.ts';
import { INITIAL_DOT_SIZE, type LayoutDirection, type Subgraph, type SubgraphEdge } from './graph.ts';
import { eventLabel } from './rows.ts';

// Converts ELK's result into a block: the laid-out children inside their parent's box.

/** Builds the block of `state` from ELK's result, `answer`. */
export function placeSubgraph(
  state: ChartState,
  blocks: ReadonlyMap<string, LayoutBlock>,
  subgraph: Subgraph,
  answer: ElkNode,
  direction: LayoutDirection,
  sizing: SizingContext,
): LayoutBlock {
  const at = new Map(positionsIn(answer));
  const own = stateBox(state, sizing);
  const inner = nested(state, blocks, at, sizing);
  const routes = new Map((answer.edges ?? []).map((edge) => [edge.id, edge]));
  const width = Math.max(own.width, answer.width ?? 0);
  const left = (width - (answer.width ?? 0)) / 2;
  const frames = new Map(inner.flatMap(({ boxes: [box] }) => (box ? [[box.id, frameOf(box, box, sizing)]] : [])));
  frames.set(state.id, frameOf(own, { x: -left, y: -own.header }, sizing));
  const edges = subgraph.wires.map((wire) => drawn(wire, routes.get(wire.id), direction, frames));
  const lines: LayoutBlock = { width: 0, height: 0, boxes: [], edges, dots: dotsOf(subgraph.wires, at) };
  const height = own.header + (answer.height ?? 0);
  return encloseBlocks(
    own,
    width,
    height,
    [...inner, lines].map((block) => moveBlock(block, left, own.header)),
  );
}

const positionsIn = ({ id, x = 0, y = 0, width = 0, height = 0, children = [] }: ElkNode): [string, Rect][] => [
  [id, { x, y, width, height }],
  ...children.flatMap(positionsIn),
];

/** Moves the children's blocks to ELK's positions, recursing into children that share the graph. */
function nested(
  state: ChartState,
  blocks: ReadonlyMap<string, LayoutBlock>,
  at: ReadonlyMap<string, Rect>,
  sizing: SizingContext,
): LayoutBlock[] {
  return state.states.flatMap((child): LayoutBlock[] => {
    const rect = at.get(child.id);
    const block = blocks.get(child.id);
    if (!rect || !block) return [];
    if (!sizing.routes.pierced.has(child.id)) return [moveBlock(block, rect.x, rect.y)];
    const own: StateBox = { ...stateBox(child, sizing), ...rect };
    return [encloseBlocks(own, rect.width, rect.height, []), ...nested(child, blocks, at, sizing)];
  });
}

/** The attachment points for edges that start at a state's border. */
interface Frame extends Point {
  /** The y coordinate below the title and rows. */
  readonly header: number;
  /** Edges right of this x coordinate can start at the top border. Infinite if the header has more than a title. */
  readonly free: number;
}

/** The points where edges attach to a state's border. The outermost state's header lies above ELK's graph. */
function frameOf(own: StateBox, at: Point, { measure }: SizingContext): Frame {
  const free =
    own.rows.length + own.badges.length > 0 || own.descriptionLines
      ? Number.POSITIVE_INFINITY
      : measure(own.key, 'title') + 24;
  return { ...at, header: at.y + own.header, free: at.x + free };
}

function dotsOf(wires: readonly SubgraphEdge[], at: ReadonlyMap<string, Rect>): InitialDot[] {
  return wires.flatMap((wire): InitialDot[] => {
    const rect = wire.kind === 'initial' ? at.get(wire.from) : undefined;
    return rect && wire.anchor
      ? [{ of: wire.anchor, x: rect.x + INITIAL_DOT_SIZE / 2, y: rect.y + INITIAL_DOT_SIZE / 2 }]
      : [];
  });
}

function drawn(
  wire: SubgraphEdge,
  edge: ElkEdge | undefined,
  direction: LayoutDirection,
  frames: ReadonlyMap<string, Frame>,
): DrawnEdge {
  const points = (edge?.sections ?? []).flatMap((section): Point[] => [
    section.startPoint,
    ...(section.bendPoints ?? []),
    section.endPoint,
  ]);
  // Backward edges were reversed for ELK.
  if (!wire.forward) points.reverse();
  const place = edge?.labels?.[0];
  const label = wire.label && place ? { ...wire.label, x: place.x ?? 0, y: place.y ?? 0 } : undefined;
  const transitions = wire.line?.members.map(({ transition }) => transition) ?? [];
  const frame = wire.kind === 'initial' ? undefined : frames.get(wire.anchor ?? '');
  return {
    kind: wire.kind,
    from: wire.anchor ?? wire.from,
    to: wire.to,
    points: frame ? fromFrame(points, frame, direction) : points,
    refs: transitions.map(({ ref }) => ref),
    ...(label ? { label } : transitions.length > 0 && { description: transitions.map(eventLabel).join('\n') }),
  };
}

/** Extends the start of an edge to the state's border. No box lies in between. */
function fromFrame(points: readonly Point[], { x, y, header, free }: Frame, direction: LayoutDirection): Point[] {
  const [first, ...rest] = points;
  if (!first) return [];
  return [direction === 'RIGHT' ? { x, y: first.y } : { x: first.x, y: first.x > free ? y : header }, ...rest];
}
