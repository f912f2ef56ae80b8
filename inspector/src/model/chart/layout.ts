import type { Chart } from '@synod/protocol';
import type { ChartState, TransitionRef } from '@synod/statechart/internal';
import { withActorNames } from './actor-names.ts';
import { encloseBlocks, growBlock, type LayoutBlock, moveBlock } from './block.ts';
import { type SizingContext, stateBox } from './boxes.ts';
import { layoutDefects } from './defects.ts';
import type { ChartDetail, Drawing } from './drawing.ts';
import type { Elk } from './elk.ts';
import { foldStates } from './fold.ts';
import {
  CONTENT_PADDING,
  FAST_LAYOUT_EDGE_THRESHOLD,
  type LayoutAttempt,
  type LayoutDirection,
  subgraphOf,
} from './graph.ts';
import { turnedOrder } from './order.ts';
import { placeSubgraph } from './place.ts';
import { edgeRoutesOf } from './routes.ts';
import { namesIn } from './rows.ts';
import { statesIn } from './states.ts';
import { type MeasureText, truncateName, truncateToFit } from './text.ts';

export interface ChartLayoutOptions {
  readonly elk: Elk;
  readonly measure: MeasureText;
  readonly detail: ChartDetail;
  /** The ids of the states whose children are hidden. */
  readonly folded?: ReadonlySet<string>;
  /** The aspect ratio (width / height) to aim for. */
  readonly ratio?: number;
  /** Whether each state has room for figures, such as its number of entities. */
  readonly hasFigures?: boolean;
  /** The transitions that have a label or a row at every level of detail. */
  readonly listed?: ReadonlySet<TransitionRef>;
  /** Whether the other labels only hint at their guards, and the other rows are omitted. */
  readonly isTerse?: boolean | undefined;
  /** The width of a pane that the chart should fit. With it, the layout is dense and puts size before reading order. */
  readonly paneWidth?: number | undefined;
  /** Whether edges end at the borders of compound states, so that each of these gets a layout of its own. */
  readonly isSealed?: boolean | undefined;
  /** The ids of the only states to draw, at the detail `names`. Their parents count the others. */
  readonly only?: readonly string[] | undefined;
}

/** Lays out a chart. Each state whose border no edge crosses is laid out separately, then placed as a box. */
export async function layoutChart(whole: Chart, options: ChartLayoutOptions): Promise<Drawing> {
  const { detail, folded: ids = new Set(), ratio = 1.3, paneWidth } = options;
  const { chart, folded } = foldStates(withActorNames(whole), ids);
  const asRows = detail === 'names' ? everyParent(chart.root) : new Set<string>();
  const names = [...new Set(statesIn(chart.root).flatMap(namesIn))];
  const guards = statesIn(chart.root).flatMap(({ transitions }) => transitions.flatMap(({ guard }) => guard ?? []));
  // Code is readable only from its start, so it loses its end instead of its middle.
  const code = guards.filter((guard) => /[.=!<>&|…]/.test(guard));
  const shorten = (name: string, length = 48) =>
    code.includes(name)
      ? truncateToFit(name, (text) => text.length <= length, code)
      : truncateName(name, length, names);
  for (;;) {
    const refused = asRows.size;
    const routes = edgeRoutesOf(chart, asRows, paneWidth !== undefined, options.isSealed);
    const work: LayoutContext = { ...options, routes, shorten, ratio, asRows, folded };
    const { width, height, boxes, edges, dots } = await layoutState(chart.root, 0, work);
    // Some edges could not be routed and became text rows. That enlarges their boxes, so repeat the layout.
    if (asRows.size > refused) continue;
    return { width, height, boxes: [...boxes].sort((a, b) => a.depth - b.depth), edges, dots };
  }
}

interface LayoutContext extends SizingContext {
  readonly elk: ChartLayoutOptions['elk'];
  readonly ratio: number;
  /** States whose inner edges could not be routed and are written as rows instead. Grows during layout. */
  readonly asRows: Set<string>;
  /** Whether an ancestor already tries a flatter shape. */
  readonly isFlattened?: boolean;
}

const everyParent = (state: ChartState): Set<string> =>
  new Set(state.states.length === 0 ? [] : [state.id, ...state.states.flatMap((child) => [...everyParent(child)])]);

async function layoutState(state: ChartState, depth: number, work: LayoutContext): Promise<LayoutBlock> {
  const region = state.kind !== 'history' && work.routes.parentOf.get(state.id)?.kind === 'parallel';
  const own = stateBox(state, depth, region, work);
  if (state.states.length === 0) {
    const height = own.rows.length > 0 ? own.header + 2 : own.header;
    return encloseBlocks(own, own.width, height, []);
  }
  const blocks = await inner(state, depth, work);
  if (state.kind === 'parallel') {
    const of = (children: readonly ChartState[]) => children.flatMap((child) => blocks.get(child.id) ?? []);
    const regions = pack(own, of(state.states.filter(({ kind }) => kind !== 'history')), work.ratio, true);
    return below(regions, of(state.states.filter(({ kind }) => kind === 'history')));
  }
  const block = await layoutSubgraph(state, depth, blocks, work);
  const { ratio, paneWidth = Infinity, isFlattened } = work;
  const isTooTall = block.height * ratio > Math.max(block.width, paneWidth);
  const isTooWide = work.isSealed && block.width > paneWidth;
  if (!(isTooTall || isTooWide) || isFlattened || isHopeless(block, work)) return block;
  // Compound states that stand above each other need to be flatter than the pane.
  const flat = await inner(state, depth, { ...work, ratio: 3 * ratio, isFlattened: true });
  if ([...flat].every(([id, { height }]) => height === blocks.get(id)?.height)) return block;
  const flatter = await layoutSubgraph(state, depth, flat, work);
  return cost(flatter, ratio) < cost(block, ratio) ? flatter : block;
}

/**
 * Lays out the children of `state`. If an edge crosses a child's border, the child's empty box and its children are
 * returned as separate blocks.
 */
async function inner(state: ChartState, depth: number, work: LayoutContext): Promise<Map<string, LayoutBlock>> {
  const blocks = new Map<string, LayoutBlock>();
  for (const child of state.states) {
    if (work.only?.includes(child.id) === false) continue;
    if (!work.routes.pierced.has(child.id)) {
      blocks.set(child.id, await layoutState(child, depth + 1, withRoomFor(child, state, work)));
      continue;
    }
    const box = stateBox(child, depth + 1, false, work);
    blocks.set(child.id, encloseBlocks(box, box.width, box.height, []));
    for (const [id, block] of await inner(child, depth + 1, work)) blocks.set(id, block);
  }
  return blocks;
}

/** Gives a region the part of the pane that corresponds to its number of states. */
function withRoomFor(child: ChartState, parent: ChartState, work: LayoutContext): LayoutContext {
  const { ratio, paneWidth } = work;
  if (parent.kind !== 'parallel' || paneWidth === undefined) return work;
  const rows = Math.max(1, Math.round(Math.sqrt(parent.states.length / ratio)));
  const share = Math.min(1, (rows * statesIn(child).length) / (statesIn(parent).length - 1));
  return { ...work, ratio: ratio * share * rows, paneWidth: paneWidth * share };
}

/** Whether a block has so much more area than its pane that no other shape fits. */
const isHopeless = ({ width, height }: LayoutBlock, { ratio, paneWidth = 0 }: LayoutContext): boolean =>
  width * height * ratio > 1.5 * paneWidth ** 2;

/** Tries both directions and returns the better layout. If both fail, retries without document order. */
async function layoutSubgraph(
  state: ChartState,
  depth: number,
  blocks: ReadonlyMap<string, LayoutBlock>,
  work: LayoutContext,
): Promise<LayoutBlock> {
  if (work.detail === 'names') return withoutLines(state, depth, blocks, work);
  const { ratio, paneWidth } = work;
  const nested = state.states.some((child) => work.routes.pierced.has(child.id));
  const attempt = async (direction: LayoutDirection, ordered: boolean, share?: number) => {
    const turned = share === undefined ? undefined : turnedOrder(state, work.routes, share);
    const style: LayoutAttempt = { direction, ordered, turned };
    const subgraph = subgraphOf(state, blocks, style, work);
    const answer = await work.elk.layout(subgraph.graph).catch(() => undefined);
    const placed = answer && placeSubgraph(state, depth, blocks, subgraph, answer, direction, work);
    return placed && layoutDefects(placed).length === 0 ? placed : undefined;
  };
  for (const ordered of nested ? [false] : [true, false]) {
    const down = await attempt('DOWN', ordered);
    const isEnough = down && work.routes.lines.length >= FAST_LAYOUT_EDGE_THRESHOLD;
    const right = isEnough ? undefined : await attempt('RIGHT', ordered);
    const found = [down, right].filter((placed) => placed !== undefined);
    found.sort((a, b) => cost(a, ratio) - cost(b, ratio));
    const best = found.find((placed) => paneWidth !== undefined || beginsAtTop(state, placed)) ?? found[0];
    if (!best) continue;
    // A chain that turns is harder to follow, so only a layout that is too long for its pane is turned.
    if (!down || isEnough || cost(best, ratio) <= (paneWidth ?? Infinity)) return best;
    const excess = (down.height * ratio) / down.width;
    if (excess < 1.1 || isHopeless(down, work)) return best;
    let shortest = best;
    for (const share of [excess ** -0.5, 0.75 * excess ** -0.5]) {
      const turned = await attempt('DOWN', ordered, share);
      if (turned && cost(turned, ratio) < 0.95 * cost(shortest, ratio)) shortest = turned;
      if (cost(shortest, ratio) <= (paneWidth ?? 0)) break;
    }
    return shortest;
  }
  work.asRows.add(state.id);
  return withoutLines(state, depth, blocks, work);
}

/** Whether no sibling is above the initial state, which can happen in a left-to-right layout. */
function beginsAtTop({ initial, states }: ChartState, { boxes }: LayoutBlock): boolean {
  const top = boxes.find(({ id }) => id === initial)?.y ?? 0;
  return !boxes.some(({ id, y, height }) => y + height <= top && states.some((child) => child.id === id));
}

/** The width of the smallest viewport with this aspect ratio that contains the block. */
const cost = ({ width, height }: Pick<LayoutBlock, 'width' | 'height'>, ratio: number): number =>
  Math.max(width, height * ratio);

const GAP = 12;

/**
 * Packs blocks into a grid below the header of `own`, with the column count that best fits `ratio`.
 * `stretch` fills the rows.
 */
function pack(
  own: LayoutBlock['boxes'][number],
  blocks: readonly LayoutBlock[],
  ratio: number,
  stretch: boolean,
): LayoutBlock {
  const choices = blocks.map((_, index) => inColumns(own, blocks, index + 1, stretch));
  const best = choices.sort((a, b) => cost(a, ratio) - cost(b, ratio))[0];
  return best ?? encloseBlocks(own, own.width, own.height, []);
}

function inColumns(
  own: LayoutBlock['boxes'][number],
  blocks: readonly LayoutBlock[],
  columns: number,
  stretch: boolean,
): LayoutBlock {
  const rows: LayoutBlock[][] = [];
  for (let index = 0; index < blocks.length; index += columns) rows.push(blocks.slice(index, index + columns));
  const wide = (row: readonly LayoutBlock[]): number =>
    row.reduce((sum, block) => sum + block.width, 0) + (row.length - 1) * GAP;
  const innerWidth = Math.max(own.width - 2 * CONTENT_PADDING, ...rows.map(wide));
  let y = own.header;
  const placed = rows.flatMap((row) => {
    const tall = Math.max(...row.map((block) => block.height));
    const extra = stretch ? (innerWidth - wide(row)) / row.length : 0;
    let x = CONTENT_PADDING;
    const line = row.map((block) => {
      const grown = stretch ? growBlock(block, block.width + extra, tall) : block;
      const moved = moveBlock(grown, x, y);
      x += grown.width + GAP;
      return moved;
    });
    y += tall + GAP;
    return line;
  });
  return encloseBlocks(own, innerWidth + 2 * CONTENT_PADDING, y - GAP + CONTENT_PADDING, placed);
}

/** Adds a row of history symbols at the bottom of a block. */
function below(block: LayoutBlock, signs: readonly LayoutBlock[]): LayoutBlock {
  const [own, ...boxes] = block.boxes;
  if (!own || signs.length === 0) return block;
  let right = CONTENT_PADDING;
  const placed = signs.map((sign) => {
    const moved = moveBlock(sign, right, block.height - CONTENT_PADDING + GAP);
    right += sign.width + GAP;
    return moved;
  });
  const tall = Math.max(...signs.map(({ height }) => height));
  const width = Math.max(block.width, right - GAP + CONTENT_PADDING);
  return encloseBlocks(own, width, block.height + GAP + tall, [{ ...block, boxes }, ...placed]);
}

/** The fallback layout: states without edges, and transitions written as rows. */
function withoutLines(
  state: ChartState,
  depth: number,
  blocks: ReadonlyMap<string, LayoutBlock>,
  work: LayoutContext,
): LayoutBlock {
  const own = stateBox(state, depth, false, work);
  const flat = state.states.flatMap((child) => blocks.get(child.id) ?? []);
  return pack(own, flat, work.ratio, false);
}
