import { useMemo, useRef } from 'preact/hooks';
import { faults } from '../state/faults.ts';
import { nodeNames } from '../state/store.ts';
import { type ElementSize, useElementSize } from '../ui/element-size.ts';
import { FaultToolbar } from '../ui/fault-toolbar.tsx';
import { NodeDiagram } from '../views/topology/diagram.tsx';
import type { NodeLayout } from '../views/topology/geometry.ts';
import { isLinkCut } from '../views/topology/link-text.ts';
import { isDrawingPartition, SMALL_CLUSTER_MAX_NODES } from '../views/topology/state.ts';
import { DrawButton, DrawHint } from '../views/topology/topology.tsx';
import { LargeCurves } from './curve.tsx';
import { StageMessages } from './messages.tsx';
import { placeOnStage } from './places.ts';
import { TimerLegend, TimerRings } from './timers.tsx';

/** The picture of a played cluster: its nodes, their timers, and the messages on their way. */
export function Stage() {
  const host = useRef<HTMLDivElement>(null);
  const size = useElementSize(host);
  return (
    <section class="stage" aria-label="Nodes and messages">
      <div class="stage-head">
        <DrawButton />
        <FaultToolbar />
        <TimerLegend />
      </div>
      <div class="stage-body">
        <div class="stage-frame" ref={host}>
          {size && <Picture {...size} />}
          {isDrawingPartition.value && <DrawHint />}
        </div>
        <LargeCurves />
      </div>
    </section>
  );
}

function Picture({ width, height }: ElementSize) {
  const nodes = nodeNames.value;
  const places = useMemo(() => placeOnStage(nodes, width, height), [nodes.join('\n'), width, height]);
  return (
    <NodeDiagram {...{ nodes, places, width, height }}>
      <Wires places={places} />
      <TimerRings places={places} />
      <StageMessages places={places} />
    </NodeDiagram>
  );
}

/** Draws the network of a small cluster, and the links that a partition has cut. */
function Wires({ places }: { readonly places: NodeLayout }) {
  const all = [...places.at];
  const isSmall = all.length <= SMALL_CLUSTER_MAX_NODES;
  return (
    <g class={isSmall ? 'stage-wires' : 'stage-wires dense'}>
      {all.flatMap(([from, a], index) =>
        all.slice(index + 1).map(([to, b]) => {
          const isCut = isLinkCut(faults.value, from, to);
          const ends = { x1: a.x, y1: a.y, x2: b.x, y2: b.y };
          return (isSmall || isCut) && <line key={`${from}>${to}`} class={isCut ? 'cut' : undefined} {...ends} />;
        }),
      )}
    </g>
  );
}
