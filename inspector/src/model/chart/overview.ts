import type { ChartState } from '@synod/statechart/internal';
import { encloseBlocks, type LayoutBlock, moveBlock } from './block.ts';
import type { Drawing, DrawnEdge } from './drawing.ts';
import type { Elk, ElkNode } from './elk.ts';
import { foldStates } from './fold.ts';
import { type OutlineEdge, outlineOf } from './outline.ts';
import { arrowsAmong, flowOrder } from './overview-arrows.ts';
import { costOf, layoutGraph, meanLength, type Size } from './overview-graph.ts';
import { type OverviewContext, overviewBox, overviewEdge, overviewLabel, overviewText } from './overview-parts.ts';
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

/** A layout of the chart in which some nested states are open. */
interface Candidate {
  readonly open: readonly ChartState[];
  readonly hasLabels: boolean;
  readonly block: LayoutBlock;
}

/** The least scales in the pane: for opening a further state, and for what a reader needs most. */
const LEAST_SCALE = { open: 0.74, needed: 0.66 };
/** A state stays folded if opening it makes the arrows longer than this, on average. */
const MAX_MEAN_LENGTH = 300;
/** Limits the time for a chart with many nested states. */
const MAX_ATTEMPTS = 16;
/** The aspect ratios for nested states, in the order in which they are tried. */
const INNER_RATIOS = [1.5, 4, 0.6];

const sizeOf = (state: ChartState): number => statesIn(state).length;

/** The scale at which a drawing fits the pane. */
const scaleIn = (pane: Size, { width, height }: Size): number => Math.min(pane.width / width, pane.height / height);

/** Opens nested states, the outer and larger ones first, as long as the names stay readable in the pane. */
export async function layoutOverview(given: OverviewOptions): Promise<Drawing> {
  const options = { ...given, elk: withCache(given.elk) };
  let best = await layoutTopLevel(options);
  const groups = [openableChildrenOf(options.chart.root, options)];
  // The loop also visits the groups that it appends.
  for (const [index, group] of groups.entries()) {
    if (index >= MAX_ATTEMPTS || scaleIn(options.pane, best.block) < LEAST_SCALE.open) break;
    if (group.length === 0) continue;
    const opened = await tryToOpen(group, best, options);
    if (opened) {
      best = opened;
      groups.push(group.flatMap((state) => openableChildrenOf(state, options)));
    } else {
      // States that cannot be opened together are tried by size, so that equal ones are drawn alike.
      const parts = splitBySize(group);
      if (parts.length > 1) groups.push(...parts);
    }
  }
  const { block } = best;
  return { ...block, boxes: block.boxes.toSorted((a, b) => a.depth - b.depth), isOverview: true };
}

/** A state with a single child stays folded, because that child is only listed. */
const openableChildrenOf = ({ states }: ChartState, { folded }: OverviewOptions): readonly ChartState[] =>
  states.filter((each) => sizeOf(each) > 2 && !folded.has(each.id));

/** Groups the states of equal size, the largest first. */
function splitBySize(states: readonly ChartState[]): readonly (readonly ChartState[])[] {
  const sizes = [...new Set(states.map(sizeOf))].sort((a, b) => b - a);
  return sizes.map((size) => states.filter((state) => sizeOf(state) === size));
}

/** Lays out the chart with all nested states folded. The arrows get labels if the names stay readable with them. */
async function layoutTopLevel(options: OverviewOptions): Promise<Candidate> {
  const labelled = await layoutCandidate([], true, options);
  return scaleIn(options.pane, labelled.block) >= LEAST_SCALE.needed ? labelled : layoutCandidate([], false, options);
}

/** Opens a group of states in addition to those of `current`. Returns undefined if the result is too hard to read. */
async function tryToOpen(
  group: readonly ChartState[],
  current: Candidate,
  options: OverviewOptions,
): Promise<Candidate | undefined> {
  const scaleOf = ({ block }: Candidate) => scaleIn(options.pane, block);
  const open = [...current.open, ...group];
  const opened = await layoutCandidate(open, current.hasLabels, options);
  const fits = scaleOf(opened) >= LEAST_SCALE.open;
  // A state that hides more than the drawing shows matters more than labels and short arrows.
  const isNeeded = splitBySize(group).length === 1 && group.some((state) => sizeOf(state) > current.block.boxes.length);
  if (isNeeded) {
    const smallest = opened.hasLabels && !fits ? await layoutCandidate(open, false, options) : opened;
    return scaleOf(smallest) >= LEAST_SCALE.needed ? smallest : undefined;
  }
  const hasShortArrows = meanLength(opened.block) <= Math.max(MAX_MEAN_LENGTH, meanLength(current.block));
  return fits && hasShortArrows ? opened : undefined;
}

/** Tries aspect ratios for the nested states until one fits the pane at full size, and keeps the best layout. */
async function layoutCandidate(
  open: readonly ChartState[],
  hasLabels: boolean,
  options: OverviewOptions,
): Promise<Candidate> {
  const { chart, pane } = options;
  const ratio = pane.width / pane.height;
  const closed = statesIn(chart.root).flatMap((state) => (open.includes(state) ? [] : state.id));
  const { root } = foldStates(chart, new Set(closed)).chart;
  const blocks: LayoutBlock[] = [];
  for (const innerRatio of INNER_RATIOS)
    if (blocks.every((block) => scaleIn(pane, block) < 1))
      blocks.push(await layoutState(root, [], ratio, { ...options, hasLabels, innerRatio }));
  const block = blocks.reduce((best, each) => (costOf(each, ratio) < costOf(best, ratio) ? each : best));
  return { open, hasLabels, block };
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
      ...(work.hasLabels
        ? { label: overviewLabel(edge, work) }
        : { description: overviewText(work.chart, edge.transitions) }),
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
