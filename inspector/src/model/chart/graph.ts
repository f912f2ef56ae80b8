import type { ChartState } from '@synod/statechart/internal';
import { CONTENT_PADDING, type LayoutBlock } from './block.ts';
import { edgeLabel, type SizingContext } from './boxes.ts';
import type { DrawnEdge, EdgeLabel } from './drawing.ts';
import type { ElkEdge, ElkNode, LayoutOptions } from './elk.ts';
import { childByDescendant, childrenOf, firstChild, idsInOrder } from './order.ts';
import type { EdgeRoute } from './routes.ts';

// Builds the ELK input for one state's children. If an edge crosses a child's border, that child's contents are in
// the same graph.

export const INITIAL_DOT_SIZE = 10;

export type LayoutDirection = 'DOWN' | 'RIGHT';

/** Options for one layout attempt. */
export interface LayoutAttempt {
  readonly direction: LayoutDirection;
  /** Whether to keep document order. ELK throws with this option if an edge crosses a state's border. */
  readonly ordered: boolean;
}

/** An edge of the ELK graph, with the data needed to draw it. */
export interface SubgraphEdge {
  readonly id: string;
  readonly kind: DrawnEdge['kind'];
  readonly line?: EdgeRoute;
  /** The state at whose border or initial dot the edge starts. */
  readonly anchor?: string;
  readonly from: string;
  readonly to: string;
  readonly label?: EdgeLabel;
  /** Whether the target comes after the source in the order of the layout. */
  readonly forward: boolean;
}

export interface Subgraph {
  readonly graph: ElkNode;
  readonly wires: readonly SubgraphEdge[];
}

/** Builds the graph of the contents of `state` from its laid-out children, `blocks`. */
export function subgraphOf(
  state: ChartState,
  blocks: ReadonlyMap<string, LayoutBlock>,
  style: LayoutAttempt,
  sizing: SizingContext,
): Subgraph {
  const open = openStates(state, sizing);
  const wires = edgesOf(open, idsInOrder(state, sizing.routes.lines), sizing);
  const graph: ElkNode = {
    id: 'island',
    layoutOptions: { ...optionsFor(style, open.length > 1), ...placementFor(wires.length) },
    children: nodes(state, blocks, wires, { ...sizing, ...style }, true),
    edges: [...wires.map(edge), ...open.flatMap((each) => ties(each, wires, sizing))],
  };
  return { graph, wires };
}

/** Returns `state` and the descendants that are laid out in the same graph. */
function openStates(state: ChartState, sizing: SizingContext): ChartState[] {
  const inner = state.states.filter((child) => sizing.routes.pierced.has(child.id));
  return [state, ...inner.flatMap((child) => openStates(child, sizing))];
}

function edgesOf(open: readonly ChartState[], order: readonly string[], sizing: SizingContext): SubgraphEdge[] {
  const ids = new Set(open.map((state) => state.id));
  const lines = sizing.routes.lines.filter((line) => ids.has(line.within));
  const initial = open.flatMap((state): SubgraphEdge[] => {
    const first = state.kind === 'compound' ? firstChild(state) : undefined;
    if (!first) return [];
    const { id } = state;
    return [{ id: `initial:${id}`, kind: 'initial', anchor: id, from: `dot:${id}`, to: first, forward: true }];
  });
  const drawn = lines.map((line, index): SubgraphEdge => {
    const label = edgeLabel(line, sizing);
    const framed = line.from === line.within;
    return {
      id: `line:${index}`,
      kind: line.kind,
      line,
      ...(framed ? { anchor: line.within } : {}),
      from: framed ? `frame:${index}` : line.from,
      to: line.to,
      forward: framed || order.indexOf(line.from) < order.indexOf(line.to),
      ...(label ? { label } : {}),
    };
  });
  return [...initial, ...drawn];
}

/** How many states without an incoming edge stand side by side. */
const LOOSE_COLUMNS = 4;

/**
 * Invisible edges that place the children without an incoming edge: each after the first sibling with a row that leads
 * to it, or else after the initial state.
 */
function ties(state: ChartState, wires: readonly SubgraphEdge[], { routes }: SizingContext): ElkEdge[] {
  const first = firstChild(state);
  const childOf = childByDescendant(state);
  const held = wires.flatMap(({ from, to, forward }) => {
    const source = childOf.get(from)?.id;
    const target = childOf.get(to)?.id;
    return source === undefined || target === undefined || source === target ? [] : forward ? target : source;
  });
  const order = childrenOf(state, routes.lines).map(({ id }) => id);
  const followers = new Map<string, string[]>();
  return order.flatMap((id, at) => {
    if (first === undefined || id === first || held.includes(id)) return [];
    const rows = routes.rows.filter(({ named }) => named.some((target) => childOf.get(target)?.id === id));
    const leader =
      order.slice(0, at).find((each) => rows.some(({ source }) => childOf.get(source)?.id === each)) ?? first;
    const earlier = followers.get(leader) ?? [];
    followers.set(leader, [...earlier, id]);
    return { id: `tie:${id}`, sources: [earlier.at(-LOOSE_COLUMNS) ?? leader], targets: [id] };
  });
}

function nodes(
  state: ChartState,
  blocks: ReadonlyMap<string, LayoutBlock>,
  wires: readonly SubgraphEdge[],
  sizing: SizingContext & LayoutAttempt,
  top: boolean,
): ElkNode[] {
  const anchors = wires
    .filter((wire) => wire.anchor === state.id)
    .map((wire): ElkNode => {
      const size = wire.kind === 'initial' ? INITIAL_DOT_SIZE : 1;
      return {
        id: wire.from,
        width: size,
        height: size,
        // FIRST_SEPARATE throws below the top of a graph with INCLUDE_CHILDREN (elkjs 0.12.1).
        layoutOptions: { 'elk.layered.layering.layerConstraint': top ? 'FIRST_SEPARATE' : 'FIRST' },
      };
    });
  const children = childrenOf(state, sizing.routes.lines).map((child): ElkNode => {
    const { width = 0, height = 0, header = 0 } = blocks.get(child.id)?.boxes[0] ?? {};
    if (!sizing.routes.pierced.has(child.id)) return { id: child.id, width, height };
    return {
      id: child.id,
      children: nodes(child, blocks, wires, sizing, false),
      layoutOptions: {
        ...placementFor(wires.length, header),
        'elk.nodeSize.constraints': 'MINIMUM_SIZE',
        // ELK lays out from left to right, and then transposes everything but this option.
        'elk.nodeSize.minimum': sizing.direction === 'DOWN' ? `(${height},${width})` : `(${width},${height})`,
      },
    };
  });
  return [...anchors, ...children];
}

const edge = ({ id, forward, from, to, label }: SubgraphEdge): ElkEdge => ({
  id,
  // Point all edges forward. If ELK broke cycles itself, it might put the initial state last.
  sources: [forward ? from : to],
  targets: [forward ? to : from],
  ...(label
    ? {
        labels: [
          {
            id: `${id}:label`,
            text: '-',
            width: label.width,
            height: label.height,
            layoutOptions: {
              'elk.edgeLabels.inline': String(from !== to),
              'elk.edgeLabels.placement': 'CENTER',
              // A label stands next to the source of its transition.
              'elk.layered.edgeLabels.centerLabelPlacementStrategy': forward ? 'TAIL_LAYER' : 'HEAD_LAYER',
            },
          },
        ],
      }
    : {}),
});

/** ELK's network simplex placement is used only up to this many edges, because it takes at least quadratic time. */
const MAX_EDGES_FOR_SIMPLEX = 70;

/** The spacing and effort for a graph with this many edges. ELK does not pass them on to nested states. */
function placementFor(edges: number, header = 0): LayoutOptions {
  const isSmall = edges <= MAX_EDGES_FOR_SIMPLEX;
  return {
    'elk.layered.thoroughness': isSmall ? '7' : '2',
    'elk.layered.nodePlacement.strategy': isSmall ? 'NETWORK_SIMPLEX' : 'LINEAR_SEGMENTS',
    'elk.layered.nodePlacement.favorStraightEdges': 'true',
    'elk.padding': `[top=${header + CONTENT_PADDING},left=${CONTENT_PADDING},bottom=${CONTENT_PADDING},right=${CONTENT_PADDING}]`,
    'elk.spacing.nodeNode': '18',
    'elk.spacing.edgeNode': '12',
    'elk.spacing.edgeEdge': '10',
    'elk.spacing.edgeLabel': '6',
    'elk.spacing.labelLabel': '8',
    'elk.spacing.nodeSelfLoop': '12',
    'elk.layered.spacing.nodeNodeBetweenLayers': '16',
    'elk.layered.spacing.edgeNodeBetweenLayers': '12',
    'elk.layered.spacing.edgeEdgeBetweenLayers': '8',
  };
}

function optionsFor({ direction, ordered }: LayoutAttempt, nested: boolean): LayoutOptions {
  return {
    'elk.algorithm': 'layered',
    'elk.direction': direction,
    'elk.edgeRouting': 'ORTHOGONAL',
    'elk.json.shapeCoords': 'ROOT',
    'elk.json.edgeCoords': 'ROOT',
    'elk.hierarchyHandling': nested ? 'INCLUDE_CHILDREN' : 'SEPARATE_CHILDREN',
    'elk.randomSeed': '1',
    'elk.layered.feedbackEdges': 'false',
    ...(ordered
      ? {
          'elk.layered.considerModelOrder.strategy': 'PREFER_NODES',
          'elk.layered.cycleBreaking.strategy': 'MODEL_ORDER',
        }
      : {}),
  };
}
