import type { DrawnEdge, InitialDot, Point, StateBox } from './drawing.ts';

/** A laid-out state and its contents, positioned at the origin. Its own box comes first. */
export interface LayoutBlock {
  readonly width: number;
  readonly height: number;
  readonly boxes: readonly StateBox[];
  readonly edges: readonly DrawnEdge[];
  readonly dots: readonly InitialDot[];
}

const shift = <T extends Point>(item: T, dx: number, dy: number): T => ({ ...item, x: item.x + dx, y: item.y + dy });

export function moveBlock(block: LayoutBlock, dx: number, dy: number): LayoutBlock {
  return {
    ...block,
    boxes: block.boxes.map((box) => shift(box, dx, dy)),
    dots: block.dots.map((dot) => shift(dot, dx, dy)),
    edges: block.edges.map((edge) => ({
      ...edge,
      points: edge.points.map((point) => shift(point, dx, dy)),
      ...(edge.label ? { label: shift(edge.label, dx, dy) } : {}),
    })),
  };
}

/** Wraps the `inner` blocks in the box `own`, resized to `width` × `height`. */
export function encloseBlocks(
  own: StateBox,
  width: number,
  height: number,
  inner: readonly LayoutBlock[],
): LayoutBlock {
  return {
    width,
    height,
    boxes: [{ ...own, width, height }, ...inner.flatMap((block) => block.boxes)],
    edges: inner.flatMap((block) => block.edges),
    dots: inner.flatMap((block) => block.dots),
  };
}

/** Enlarges a block, keeping its contents centred. Edges that start at its left border stay attached to it. */
export function growBlock(block: LayoutBlock, width: number, height: number): LayoutBlock {
  const [own, ...inner] = block.boxes;
  if (!own) return { ...block, width, height };
  const inside = moveBlock({ ...block, boxes: inner }, (width - block.width) / 2, 0);
  const edges = inside.edges.map((edge, index) => {
    const start = block.edges[index]?.points[0];
    return start?.x === 0 ? { ...edge, points: [start, ...edge.points.slice(1)] } : edge;
  });
  return { ...inside, width, height, boxes: [{ ...own, width, height }, ...inside.boxes], edges };
}
