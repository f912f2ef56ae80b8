import { useMemo, useRef } from 'preact/hooks';
import { nodeNames } from '../state/store.ts';
import { type ElementSize, useElementSize } from '../ui/element-size.ts';
import { FaultToolbar } from '../ui/fault-toolbar.tsx';
import { NodeDiagram } from '../views/topology/diagram.tsx';
import { isDrawingPartition } from '../views/topology/state.ts';
import { DrawButton, DrawHint } from '../views/topology/topology.tsx';
import { LargeCurves } from './curve.tsx';
import { LinkFaults, Wires } from './links.tsx';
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
          <LinkFaults />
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
    <NodeDiagram {...{ nodes, places, width, height }} above={<StageMessages places={places} />}>
      <Wires places={places} />
      <TimerRings places={places} />
    </NodeDiagram>
  );
}
