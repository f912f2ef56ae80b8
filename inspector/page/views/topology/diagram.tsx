import type { ComponentChildren } from 'preact';
import { useEffect } from 'preact/hooks';
import { canMarkNodes, toggleNodeMark } from '../../state/membership.ts';
import { DiagramLink, LinkLabels } from './diagram-link.tsx';
import { DiagramMessages } from './diagram-messages.tsx';
import { DiagramNode } from './diagram-node.tsx';
import { DiagramTokenPath } from './diagram-token.tsx';
import { type DiagramPoint, type NodeLayout, placeNodes } from './geometry.ts';
import { displayedStroke, isClosedStroke, partitionSides } from './partition-stroke.ts';
import {
  endDrawingPartition,
  hoveredItem,
  hoveredNode,
  isDrawingPartition,
  partitionOfMarkedNodes,
  partitionStroke,
  requestPartition,
  selectedNodeOrActor,
  shownLinks,
  toggleSelection,
  traffic,
} from './state.ts';

interface Size {
  readonly width: number;
  readonly height: number;
}

/** Draws nodes or actors on a circle, and their links. */
export function TopologyDiagram({ nodes, width, height }: { readonly nodes: readonly string[] } & Size) {
  const places = placeNodes(nodes, width, height);
  const busiest = Math.max(1, ...[...traffic.value.links.values()].map(({ sent }) => sent));
  return (
    <NodeDiagram {...{ nodes, places, width, height }}>
      <defs>
        <marker
          id="head"
          viewBox="0 0 6 6"
          refX="4"
          refY="3"
          markerWidth="11"
          markerHeight="11"
          markerUnits="userSpaceOnUse"
          orient="auto"
        >
          <path d="M0 0 6 3 0 6Z" fill="context-stroke" />
        </marker>
      </defs>
      <DiagramTokenPath places={places} />
      {shownLinks.value.map((ends) => (
        <DiagramLink key={`${ends.from}>${ends.to}`} ends={ends} places={places} busiest={busiest} />
      ))}
      <DiagramMessages places={places} />
      <LinkLabels links={shownLinks.value} places={places} />
    </NodeDiagram>
  );
}

interface NodeDiagramProps extends Size {
  readonly nodes: readonly string[];
  readonly places: NodeLayout;
  /** Drawn below the nodes. */
  readonly children: ComponentChildren;
  /** Drawn above the nodes. */
  readonly above?: ComponentChildren;
}

/** Draws nodes that the user can select, and any partition that the user is drawing. */
export function NodeDiagram({ nodes, places, width, height, children, above }: NodeDiagramProps) {
  const sides = sidesNow(places);
  return (
    // biome-ignore lint/a11y/useSemanticElements: an SVG has no field sets
    <svg
      class={isDrawingPartition.value ? 'diagram drawing' : 'diagram'}
      viewBox={`0 0 ${width} ${height}`}
      role="group"
      aria-label="Nodes and links. Arrow keys move between nodes"
      onKeyDown={(event) => press(event, nodes)}
      onPointerLeave={() => {
        hoveredItem.value = undefined;
        hoveredNode.value = undefined;
      }}
    >
      {children}
      {nodes.map((node) => (
        <DiagramNode
          key={node}
          node={node}
          places={places}
          isFirst={(selectedNodeOrActor.value ?? nodes[0]) === node}
          side={sides?.[0].includes(node) ? 0 : sides ? 1 : undefined}
        />
      ))}
      {above}
      {isDrawingPartition.value && <DrawingOverlay places={places} width={width} height={height} />}
    </svg>
  );
}

/** The two node groups of the partition being drawn, from the pointer stroke or else the selected nodes. */
function sidesNow(places: NodeLayout) {
  if (!isDrawingPartition.value) return undefined;
  return partitionStroke.value ? partitionSides(places, partitionStroke.value) : partitionOfMarkedNodes.value;
}

/** The overlay that captures the pointer and shows the line while a partition is drawn. */
function DrawingOverlay({ places, width, height }: { readonly places: NodeLayout } & Size) {
  const drawn = partitionStroke.value;
  useEscape();
  return (
    <g class="sheet">
      <rect
        class="sheet-plate"
        width={width}
        height={height}
        onPointerDown={(event) => {
          event.currentTarget.setPointerCapture(event.pointerId);
          partitionStroke.value = [placeOf(event)];
        }}
        onPointerMove={(event) => {
          if (partitionStroke.value) partitionStroke.value = [...partitionStroke.value, placeOf(event)];
        }}
        onPointerUp={() => {
          const sides = partitionStroke.value && partitionSides(places, partitionStroke.value);
          partitionStroke.value = undefined;
          if (sides) requestPartition(sides);
        }}
        onPointerCancel={() => {
          partitionStroke.value = undefined;
        }}
      />
      {drawn && <CutLine line={drawn} reach={width + height} />}
    </g>
  );
}

function CutLine({ line, reach }: { readonly line: readonly DiagramPoint[]; readonly reach: number }) {
  const points = displayedStroke(line, reach).map(({ x, y }) => `${x},${y}`);
  return isClosedStroke(line) ? (
    <polygon class="cut-line" points={points.join(' ')} />
  ) : (
    <polyline class="cut-line" points={points.join(' ')} />
  );
}

/** Escape ends the drawing wherever the focus is. */
function useEscape(): void {
  useEffect(() => {
    const end = (event: KeyboardEvent): void => {
      if (event.key === 'Escape') endDrawingPartition();
    };
    document.addEventListener('keydown', end);
    return () => document.removeEventListener('keydown', end);
  }, []);
}

/** Where a pointer is, in the units of the drawing. */
function placeOf(event: PointerEvent): DiagramPoint {
  const host = (event.currentTarget as SVGElement).ownerSVGElement?.getBoundingClientRect();
  return { x: event.clientX - (host?.left ?? 0), y: event.clientY - (host?.top ?? 0) };
}

/**
 * Arrow keys move between nodes, Enter selects, and Space toggles multi-selection.
 * In partition mode, Enter isolates the selected nodes.
 */
function press(event: KeyboardEvent, nodes: readonly string[]): void {
  const { currentTarget, key } = event;
  const node = (event.target as Element).closest('[data-node]')?.getAttribute('data-node');
  if (!node || !(currentTarget instanceof SVGElement)) return;
  const step = { ArrowRight: 1, ArrowDown: 1, ArrowLeft: -1, ArrowUp: -1 }[key];
  const focus = (next: string | undefined): void =>
    currentTarget.querySelector<SVGElement>(`.topology-node[data-node="${CSS.escape(next ?? '')}"]`)?.focus();
  if (step !== undefined) focus(nodes[(nodes.indexOf(node) + step + nodes.length) % nodes.length]);
  else if (key === 'Home') focus(nodes[0]);
  else if (key === 'End') focus(nodes.at(-1));
  else if (key === ' ' && canMarkNodes.value) toggleNodeMark(node);
  else if (key === 'Enter' && isDrawingPartition.value && partitionOfMarkedNodes.value)
    requestPartition([partitionOfMarkedNodes.value[0]]);
  else if (key === 'Enter' || key === ' ') toggleSelection(node);
  else return;
  event.preventDefault();
  // Keep the page's shortcuts from also handling the key.
  event.stopPropagation();
}
