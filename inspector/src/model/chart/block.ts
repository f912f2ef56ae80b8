import type { DrawnEdge, InitialDot, Point, Rect, StateBox } from './drawing.ts';

export const CONTENT_PADDING = 14;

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

/** Rates a layout by its area and by that of the smallest viewport around it with this aspect ratio. */
export const costOf = ({ width, height }: Pick<Rect, 'width' | 'height'>, ratio: number): number =>
  2 * width * height + Math.max(width, height * ratio) ** 2 / ratio;

const GAP = 12;

/** Packs blocks below the header of `own`, at the width that costs least. Each block keeps its size. */
export function packBlocks(own: StateBox, blocks: readonly LayoutBlock[], ratio: number): LayoutBlock {
  let limit = CONTENT_PADDING;
  const choices = blocks.map(({ width }) => {
    limit += width + GAP;
    const places = placesWithin(Math.max(limit, own.width - CONTENT_PADDING), own.header, blocks);
    return {
      places,
      width: Math.max(own.width, ...places.map(({ x, width }) => x + width + CONTENT_PADDING)),
      height: Math.max(...places.map(({ y, height }) => y + height + CONTENT_PADDING)),
    };
  });
  const [{ places, width, height } = { ...own, places: [] }] = choices.sort(
    (a, b) => costOf(a, ratio) - costOf(b, ratio),
  );
  return encloseBlocks(
    own,
    width,
    height,
    places.map(({ block, x, y }) => moveBlock(block, x, y)),
  );
}

/** Puts each block as high as it can go below the earlier ones. Only one that is too wide alone passes `right`. */
function placesWithin(right: number, top: number, blocks: readonly LayoutBlock[]) {
  const places: (Rect & { readonly block: LayoutBlock })[] = [];
  for (const block of blocks) {
    const { width, height } = block;
    const at = (x: number): Point => {
      const above = places.filter((other) => other.x < x + width + GAP && x < other.x + other.width + GAP);
      return { x, y: Math.max(top, ...above.map((other) => other.y + other.height + GAP)) };
    };
    const lefts = new Set(places.map((other) => other.x + other.width + GAP).filter((x) => x + width <= right));
    const highest = [...lefts].map(at).reduce((best, each) => (each.y < best.y ? each : best), at(CONTENT_PADDING));
    places.push({ ...highest, width, height, block });
  }
  return places;
}
