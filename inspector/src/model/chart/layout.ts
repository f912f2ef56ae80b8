import type { Chart } from '@synod/protocol';
import type { ChartState } from '@synod/statechart/internal';
import { withActorNames } from './actor-names.ts';
import { costOf, encloseBlocks, type LayoutBlock, packBlocks } from './block.ts';
import { type SizingContext, stateBox } from './boxes.ts';
import { layoutDefects } from './defects.ts';
import type { ChartDetail, Drawing } from './drawing.ts';
import type { Elk } from './elk.ts';
import { foldStates } from './fold.ts';
import { type LayoutDirection, subgraphOf } from './graph.ts';
import { layoutOverview } from './overview.ts';
import type { Size } from './overview-graph.ts';
import { placeSubgraph } from './place.ts';
import { edgeRoutesOf, farGroupsIn, longGroupsIn } from './routes.ts';
import { namesIn } from './rows.ts';
import { statesIn } from './states.ts';
import { type MeasureText, truncateName } from './text.ts';

export interface ChartLayoutOptions {
  readonly elk: Elk;
  readonly measure: MeasureText;
  readonly detail: ChartDetail;
  /** The ids of the states whose children are hidden. */
  readonly folded?: ReadonlySet<string>;
  /** The aspect ratio (width / height) to aim for. */
  readonly ratio?: number;
  /** The size in pixels in which an overview must be readable. By default, it is 1,300 wide and has `ratio`. */
  readonly pane?: Size;
  /** Whether each state has room for figures, such as its number of entities. */
  readonly hasFigures?: boolean;
}

/** Lays out a chart. Each state whose border no edge crosses is laid out separately, then placed as a box. */
export async function layoutChart(given: Chart, options: ChartLayoutOptions): Promise<Drawing> {
  const { folded: ids = new Set(), ratio = 1.3 } = options;
  const chart = withActorNames(given);
  if (options.detail === 'overview')
    return layoutOverview({ ...options, chart, folded: ids }, options.pane ?? { width: 1300, height: 1300 / ratio });
  const { chart: shown, folded } = foldStates(chart, ids);
  const names = [...new Set(statesIn(shown.root).flatMap(namesIn))];
  const shorten = (name: string, length?: number) => truncateName(name, length, names);
  const fallbacks = new Map<string, 'sealed' | 'bare'>();
  const far = farGroupsIn(shown, edgeRoutesOf(shown, fallbacks, [], options.detail));
  let long: readonly string[] = [];
  for (;;) {
    const routes = edgeRoutesOf(shown, fallbacks, [...far, ...long], options.detail);
    const work: LayoutContext = { ...options, chart, routes, shorten, ratio, folded, failed: [] };
    const { width, height, boxes, edges, dots } = await layoutState(shown.root, work);
    const failed = work.failed.filter((id) => fallbacks.get(id) !== 'bare');
    for (const id of failed) fallbacks.set(id, fallbacks.has(id) ? 'bare' : 'sealed');
    if (failed.length > 0) continue;
    // One further layout is enough to get rid of most long edges.
    long = long.length > 0 || options.detail === 'outline' ? [] : longGroupsIn(edges, routes);
    if (long.length === 0) return { width, height, boxes: boxes.toSorted((a, b) => a.depth - b.depth), edges, dots };
  }
}

interface LayoutContext extends SizingContext {
  readonly elk: Elk;
  readonly ratio: number;
  /** Collects the states whose inner edges ELK could not route. */
  readonly failed: string[];
}

async function layoutState(state: ChartState, work: LayoutContext): Promise<LayoutBlock> {
  const own = stateBox(state, work);
  if (state.states.length === 0) {
    const height = own.rows.length > 0 ? own.header + 2 : own.header;
    return encloseBlocks(own, own.width, height, []);
  }
  const blocks = await inner(state, work);
  const placed =
    state.kind === 'parallel' || work.detail === 'names' ? undefined : await layoutSubgraph(state, blocks, work);
  return (
    placed ??
    packBlocks(
      own,
      state.states.flatMap(({ id }) => blocks.get(id) ?? []),
      work.ratio,
    )
  );
}

/**
 * Lays out the children of `state`. If an edge crosses a child's border, the child's empty box and its children are
 * returned as separate blocks.
 */
async function inner(state: ChartState, work: LayoutContext): Promise<Map<string, LayoutBlock>> {
  const blocks = new Map<string, LayoutBlock>();
  for (const child of state.states) {
    if (!work.routes.pierced.has(child.id)) {
      blocks.set(child.id, await layoutState(child, work));
      continue;
    }
    const box = stateBox(child, work);
    blocks.set(child.id, encloseBlocks(box, box.width, box.height, []));
    for (const [id, block] of await inner(child, work)) blocks.set(id, block);
  }
  return blocks;
}

/** Labels are wide, so only a state with at most this many edges may be smaller from left to right. */
const MAX_EDGES_SIDEWAYS = 20;

/** Tries both directions and returns the better layout. If both fail, retries without document order. */
async function layoutSubgraph(
  state: ChartState,
  blocks: ReadonlyMap<string, LayoutBlock>,
  work: LayoutContext,
): Promise<LayoutBlock | undefined> {
  const { ratio } = work;
  const nested = state.states.some((child) => work.routes.pierced.has(child.id));
  const attempt = async (direction: LayoutDirection, ordered: boolean) => {
    const subgraph = subgraphOf(state, blocks, { direction, ordered }, work);
    const answer = await work.elk.layout(subgraph.graph).catch(() => undefined);
    const placed = answer && placeSubgraph(state, blocks, subgraph, answer, direction, work);
    return placed && layoutDefects(placed).length === 0 ? placed : undefined;
  };
  for (const ordered of nested ? [false] : [true, false]) {
    const down = await attempt('DOWN', ordered);
    if (down && down.edges.length > MAX_EDGES_SIDEWAYS) return down;
    const found = [down, await attempt('RIGHT', ordered)].filter((placed) => placed !== undefined);
    found.sort((a, b) => costOf(a, ratio) - costOf(b, ratio));
    const best = found.find((placed) => beginsAtTop(state, placed)) ?? found[0];
    if (best) return best;
  }
  work.failed.push(state.id);
  return undefined;
}

/** Whether no sibling is above the initial state, which can happen in a left-to-right layout. */
function beginsAtTop({ initial, states }: ChartState, { boxes }: LayoutBlock): boolean {
  const top = boxes.find(({ id }) => id === initial)?.y ?? 0;
  return !boxes.some(({ id, y, height }) => y + height <= top && states.some((child) => child.id === id));
}
