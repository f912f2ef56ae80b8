import type { ChartState } from '@synod/statechart/internal';
import { encloseBlocks, type LayoutBlock, moveBlock } from './block.ts';
import type { Drawing, DrawnEdge } from './drawing.ts';
import type { Elk, ElkNode } from './elk.ts';
import { foldStates } from './fold.ts';
import { arrowLabel, type OutlineEdge, outlineOf } from './outline.ts';
import { arrowsAmong, flowOrder } from './overview-arrows.ts';
import { costOf, layoutGraph, meanLength, type Size } from './overview-graph.ts';
import { type OverviewContext, overviewBox, overviewEdge, overviewLabel } from './overview-parts.ts';
import { statesIn } from './states.ts';

// Lays out the detail `overview`, which the page calls the outline.

interface OverviewOptions extends OverviewContext {
  readonly elk: Elk;
  readonly pane: Size;
  /** The ids of the states that stay folded in any case. */
  readonly folded: ReadonlySet<string>;
}

interface Attempt extends OverviewOptions {
  readonly hasLabels: boolean;
  /** The aspect ratio for nested states. */
  readonly innerRatio: number;
}

/** The least scales in the pane: for opening a further state, and for what a reader needs most. */
const LEAST_SCALE = { open: 0.74, needed: 0.66 };
/** A state stays folded if opening it makes the arrows longer than this, on average. */
const MAX_MEAN_LENGTH = 300;
/** Limits the time for a chart with many nested states. */
const MAX_ATTEMPTS = 16;

const sizeOf = (state: ChartState): number => statesIn(state).length;

/** Opens nested states, the outer and larger ones first, as long as the names stay readable in the pane. */
export async function layoutOverview(given: OverviewOptions): Promise<Drawing> {
  const options = { ...given, elk: withCache(given.elk) };
  const { chart, pane, folded } = options;
  const ratio = pane.width / pane.height;
  const scaleOf = ({ width, height }: Size) => Math.min(pane.width / width, pane.height / height);
  // A single child is only listed.
  const parentsIn = ({ states }: ChartState) => states.filter((each) => sizeOf(each) > 2 && !folded.has(each.id));
  const attempt = async (open: readonly ChartState[], hasLabels: boolean): Promise<LayoutBlock> => {
    const closed = statesIn(chart.root).flatMap((state) => (open.includes(state) ? [] : state.id));
    const { root } = foldStates(chart, new Set(closed)).chart;
    const found: LayoutBlock[] = [];
    for (const innerRatio of [1.5, 4, 0.6])
      if (found.every((block) => scaleOf(block) < 1))
        found.push(await layoutState(root, [], ratio, { ...options, hasLabels, innerRatio }));
    return found.reduce((best, block) => (costOf(block, ratio) < costOf(best, ratio) ? block : best));
  };
  const open: ChartState[] = [];
  let hasLabels = scaleOf(await attempt(open, true)) >= LEAST_SCALE.needed;
  let best = await attempt(open, hasLabels);
  // States that cannot be opened together are tried by size, so that equal ones are drawn alike.
  const groups = [parentsIn(chart.root)];
  for (const group of groups) {
    if (group.length === 0 || groups.indexOf(group) >= MAX_ATTEMPTS || scaleOf(best) < LEAST_SCALE.open) continue;
    let block = await attempt([...open, ...group], hasLabels);
    const sizes = [...new Set(group.map(sizeOf))].sort((a, b) => b - a);
    // A state that hides more than the drawing shows matters more than labels and short arrows.
    const isNeeded = sizes.length === 1 && group.some((state) => sizeOf(state) > best.boxes.length);
    const keepsLabels: boolean = hasLabels && (!isNeeded || scaleOf(block) >= LEAST_SCALE.open);
    if (keepsLabels !== hasLabels) block = await attempt([...open, ...group], false);
    const isClear = meanLength(block) <= Math.max(MAX_MEAN_LENGTH, meanLength(best));
    if (isNeeded ? scaleOf(block) >= LEAST_SCALE.needed : isClear && scaleOf(block) >= LEAST_SCALE.open) {
      [best, hasLabels] = [block, keepsLabels];
      open.push(...group);
      groups.push(group.flatMap(parentsIn));
    } else if (sizes.length > 1) groups.push(...sizes.map((size) => group.filter((state) => sizeOf(state) === size)));
  }
  return { ...best, boxes: best.boxes.toSorted((a, b) => a.depth - b.depth), isOverview: true };
}

/** Most graphs are the same in each attempt. */
function withCache(elk: Elk): Elk {
  const answers = new Map<string, Promise<ElkNode>>();
  return {
    layout(graph) {
      const key = JSON.stringify(graph);
      const answer = answers.get(key) ?? elk.layout(JSON.parse(key));
      answers.set(key, answer);
      return answer;
    },
  };
}

/** `outer` are the arrows between the state and its siblings. */
async function layoutState(
  state: ChartState,
  outer: readonly OutlineEdge[],
  ratio: number,
  work: Attempt,
): Promise<LayoutBlock> {
  const contents = state.states.some(({ kind }) => kind !== 'history')
    ? await layoutChildren(state, ratio, work)
    : undefined;
  const own = overviewBox(state, outer, contents?.width ?? 0, work);
  const inner = contents ? [moveBlock(contents, (own.width - contents.width) / 2, own.header)] : [];
  return encloseBlocks(own, own.width, own.header + (contents?.height ?? 0), inner);
}

async function layoutChildren(state: ChartState, ratio: number, work: Attempt): Promise<LayoutBlock> {
  const outline = outlineOf(
    state,
    state.transitions.filter(({ usual }) => usual),
  );
  const order = flowOrder(outline);
  const arrows = arrowsAmong(outline.edges, order);
  const blocks = new Map<string, LayoutBlock>();
  for (const child of outline.states.toSorted((a, b) => order.indexOf(a.id) - order.indexOf(b.id)))
    blocks.set(child.id, await layoutState(child, arrows, work.innerRatio, work));
  const edges = arrows.map(
    (edge): DrawnEdge => ({
      ...overviewEdge(edge, arrows),
      ...(work.hasLabels ? { label: overviewLabel(edge, work) } : { description: arrowLabel(edge.transitions) }),
    }),
  );
  if (state.kind !== 'parallel')
    edges.unshift({ kind: 'initial', from: state.id, to: order[0] ?? '', points: [], refs: [] });
  // A target without arrows stands after its last source.
  const bySource = outline.edges.toSorted((a, b) => order.indexOf(a.from) - order.indexOf(b.from));
  const loose = order.filter((id) => !edges.some(({ to }) => to === id));
  const ties = loose.flatMap(
    (id) => bySource.findLast(({ from, to }) => to === id && order.indexOf(from) < order.indexOf(id)) ?? [],
  );
  return layoutGraph({ id: state.id, blocks, edges, ties }, ratio, work.elk);
}
