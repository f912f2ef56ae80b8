import type { ChartState } from '@synod/statechart/internal';
import { encloseBlocks, type LayoutBlock, moveBlock } from './block.ts';
import { layoutDefects } from './defects.ts';
import type { Drawing, DrawnEdge, Rect } from './drawing.ts';
import type { Elk, ElkNode, LayoutOptions } from './elk.ts';
import { foldStates } from './fold.ts';
import { childrenOf } from './order.ts';
import { isUsual, type OutlineEdge, outlineOf } from './outline.ts';
import { arrowsAmong, type OverviewContext, overviewBox, overviewLabel } from './overview-parts.ts';
import { statesIn } from './states.ts';

// Lays out the detail `overview`. The children of each open state are a graph of their own, so that ELK can wrap it.

export type PaneSize = Pick<Rect, 'width' | 'height'>;

interface OverviewOptions extends OverviewContext {
  readonly elk: Elk;
  readonly pane: PaneSize;
  /** The ids of the states that stay folded in any case. */
  readonly folded: ReadonlySet<string>;
}

interface Work extends OverviewOptions {
  readonly hasLabels: boolean;
  /** The aspect ratio for nested states. */
  readonly innerRatio: number;
}

/** The least scales in the pane: for opening a further state, and for keeping the labels. */
const LEAST_SCALE = { open: 0.74, labelled: 0.64 };
/** Limits the time for a chart with many nested states. */
const MAX_ATTEMPTS = 12;

/** Opens nested states, the outer and larger ones first, as long as the names stay readable in the pane. */
export async function layoutOverview(given: OverviewOptions): Promise<Drawing> {
  const options = { ...given, elk: withCache(given.elk) };
  const { chart, pane } = options;
  const scaleOf = ({ width, height }: PaneSize) => Math.min(pane.width / width, pane.height / height);
  const parentsIn = ({ states }: ChartState) =>
    states.filter((state) => state.states.length > 0 && !options.folded.has(state.id));
  const attempt = async (open: readonly ChartState[], hasLabels = true): Promise<LayoutBlock> => {
    const closed = statesIn(chart.root).flatMap((state) => (open.includes(state) ? [] : state.id));
    const { root } = foldStates(chart, new Set(closed)).chart;
    const found: LayoutBlock[] = [];
    for (const innerRatio of open.length > 0 ? [1.5, 4, 0.6] : [1]) {
      found.push(await layoutState(root, [], pane.width / pane.height, { ...options, hasLabels, innerRatio }));
      if (found.some((block) => scaleOf(block) >= 1)) break;
    }
    return found.reduce((best, block) => (scaleOf(block) > scaleOf(best) ? block : best));
  };
  const open: ChartState[] = [];
  let best = await attempt(open);
  if (scaleOf(best) < LEAST_SCALE.labelled) best = await attempt(open, false);
  // A group of states that cannot be opened together is tried one by one.
  const groups = [parentsIn(chart.root)];
  for (const group of groups) {
    if (group.length === 0 || groups.indexOf(group) >= MAX_ATTEMPTS) continue;
    const block = await attempt([...open, ...group]);
    if (scaleOf(block) >= LEAST_SCALE.open) {
      best = block;
      open.push(...group);
      groups.push(group.flatMap(parentsIn));
    } else if (group.length > 1)
      groups.push(...group.toSorted((a, b) => statesIn(b).length - statesIn(a).length).map((state) => [state]));
  }
  const hasUsual = statesIn(chart.root).some(isUsual);
  const usual = statesIn(chart.root).flatMap(({ transitions }) => transitions.filter((each) => each.usual));
  const edges = best.edges.map((edge) =>
    hasUsual && edge.kind === 'transition' ? { ...edge, isUsual: usual.some(({ ref }) => edge.refs.includes(ref)) } : edge,
  );
  return { ...best, edges, boxes: best.boxes.toSorted((a, b) => a.depth - b.depth), isOverview: true };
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
  work: Work,
): Promise<LayoutBlock> {
  const contents = state.states.length > 0 ? await layoutChildren(state, ratio, work) : undefined;
  const own = overviewBox(state, outer, contents?.width ?? 0, work);
  const inner = contents ? [moveBlock(contents, (own.width - contents.width) / 2, own.header)] : [];
  return encloseBlocks(own, own.width, own.header + (contents?.height ?? 0), inner);
}

const DOT = { id: '(initial)', width: 9, height: 9 };
const COMMON: LayoutOptions = {
  'elk.algorithm': 'layered',
  'elk.padding': '[top=2,left=10,bottom=10,right=10]',
  'elk.spacing.nodeNode': '14',
  'elk.spacing.edgeNode': '10',
  'elk.spacing.edgeEdge': '8',
  'elk.spacing.componentComponent': '14',
  'elk.layered.spacing.nodeNodeBetweenLayers': '12',
  'elk.layered.spacing.edgeNodeBetweenLayers': '10',
  'elk.layered.spacing.edgeEdgeBetweenLayers': '7',
  'elk.layered.nodePlacement.strategy': 'NETWORK_SIMPLEX',
  'elk.layered.wrapping.additionalEdgeSpacing': '4',
};
/** A wrapped layout is harder to follow, so it must be smaller by this factor. */
const WRAPPING_COST = 1.15;

/** Returns the layout of a state's children that best fits `ratio`: down or to the right, wrapped or not. */
async function layoutChildren(state: ChartState, ratio: number, work: Work): Promise<LayoutBlock> {
  const inherited = state.transitions.filter(({ usual }) => usual);
  const { states, edges } = outlineOf(state, inherited);
  const order = childrenOf({ ...state, states }, edges).map(({ id }) => id);
  const arrows = arrowsAmong(edges, order);
  const blocks = new Map<string, LayoutBlock>();
  for (const child of states) blocks.set(child.id, await layoutState(child, arrows, work.innerRatio, work));
  const wires = arrows.map(
    (edge): DrawnEdge => ({
      kind: 'transition',
      from: edge.from,
      to: edge.to,
      points: [],
      refs: edge.transitions.map(({ ref }) => ref),
      ...(work.hasLabels && { label: overviewLabel(edge, work) }),
    }),
  );
  const isPacked = state.kind === 'parallel';
  if (!isPacked) wires.unshift({ kind: 'initial', from: DOT.id, to: order[0] ?? '', points: [], refs: [] });
  // An invisible edge puts a target without arrows after its last source.
  const ties = order.flatMap((id) =>
    wires.some(({ to }) => to === id) ? [] : (edges.findLast(({ to }) => to === id) ?? []),
  );
  // All edges point forward. If ELK broke cycles itself, it might put the initial state last.
  const isBackward = ({ from, to }: OutlineEdge | DrawnEdge) => order.indexOf(from) > order.indexOf(to);
  const graph = {
    id: '(graph)',
    children: [...(isPacked ? [] : [DOT]), ...order.map((id) => ({ id, ...sizeOf(blocks.get(id)) }))],
    edges: [...wires, ...ties].map((wire, at) => ({
      id: `(edge ${at})`,
      sources: [isBackward(wire) ? wire.to : wire.from],
      targets: [isBackward(wire) ? wire.from : wire.to],
      labels: 'label' in wire ? [{ text: '-', ...sizeOf(wire.label), layoutOptions: INLINE }] : [],
    })),
  };
  const place = ({ children = [], edges: routes = [], ...size }: ElkNode): LayoutBlock => ({
    ...sizeOf(size),
    ...mergeBlocks(children.flatMap(({ id, x = 0, y = 0 }) => (id === DOT.id ? [] : moveBlock(blocks.get(id) as LayoutBlock, x, y))), {
      dots: children.flatMap(({ id, x = 0, y = 0 }) => (id === DOT.id ? { of: state.id, x: x + DOT.width / 2, y: y + DOT.height / 2 } : [])),
      edges: wires.map((wire, at) => {
        const { sections = [], labels: [{ x = 0, y = 0 } = {}] = [] } = routes[at] ?? {};
        const points = sections.flatMap(({ startPoint, bendPoints = [], endPoint }) => [startPoint, ...bendPoints, endPoint]);
        return {
          ...wire,
          from: wire.kind === 'initial' ? state.id : wire.from,
          points: isBackward(wire) ? points.reverse() : points,
          ...(wire.label && { label: { ...wire.label, x, y } }),
        };
      }),
    }),
  });
  const wrapping = (factor: number) => ({
    'elk.layered.wrapping.strategy': 'MULTI_EDGE',
    'elk.layered.wrapping.correctionFactor': String(factor),
  });
  const styles: LayoutOptions[] = isPacked
    ? [1, 1.4, 0.7].map((factor) => ({ 'elk.algorithm': 'rectpacking', 'elk.aspectRatio': String(ratio * factor) }))
    : [{ 'elk.direction': 'RIGHT' }, { 'elk.direction': 'DOWN' }, ...(order.length > 4 ? [1, 1.6, 0.65].map(wrapping) : [])];
  const found: { block: LayoutBlock; cost: number }[] = [];
  let failure: unknown;
  for (const style of styles) {
    const isWrapped = 'elk.layered.wrapping.strategy' in style;
    const layoutOptions = { ...COMMON, ...(isWrapped && { 'elk.aspectRatio': String(ratio) }), ...style };
    try {
      const block = place(await work.elk.layout({ ...graph, layoutOptions }));
      const cost = Math.max(block.width, block.height * ratio) * (isWrapped ? WRAPPING_COST : 1);
      found.push({ block, cost: cost * (1 + layoutDefects(block).length) });
    } catch (error) {
      failure = error;
    }
  }
  const [best] = found.sort((a, b) => a.cost - b.cost);
  if (!best) throw failure;
  return best.block;
}

const INLINE: LayoutOptions = { 'elk.edgeLabels.inline': 'true' };

const sizeOf = ({ width = 0, height = 0 }: Partial<PaneSize> = {}): PaneSize => ({ width, height });

const mergeBlocks = (blocks: readonly LayoutBlock[], own: Pick<LayoutBlock, 'edges' | 'dots'>) => ({
  boxes: blocks.flatMap(({ boxes }) => boxes),
  edges: [...own.edges, ...blocks.flatMap(({ edges }) => edges)],
  dots: [...own.dots, ...blocks.flatMap(({ dots }) => dots)],
});
