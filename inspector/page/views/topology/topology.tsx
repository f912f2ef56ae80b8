import { useEffect, useRef } from 'preact/hooks';
import { formatDuration } from '../../../src/model/time-text.ts';
import { showsApp } from '../../state/app-runs.ts';
import { faults } from '../../state/faults.ts';
import { abbreviateNodes } from '../../state/matrix.ts';
import { markedNodes } from '../../state/membership.ts';
import { shortAddress } from '../../state/single-node.ts';
import { useElementSize } from '../../ui/element-size.ts';
import { TopologyDiagram } from './diagram.tsx';
import { LatencyLegend } from './legend.tsx';
import { linkSummary, trafficText } from './link-text.ts';
import { SidePanel } from './side-panel.tsx';
import {
  beginDrawingPartition,
  canPartition,
  chooseTrafficWindow,
  diagramNameOf,
  drawnNodes,
  endDrawingPartition,
  hasTooManyNodesForAllLinks,
  hoveredItem,
  isDrawingPartition,
  omittedActorCount,
  partitionOfMarkedNodes,
  requestPartition,
  TRAFFIC_WINDOWS,
  tokenPath,
  traffic,
  trafficWindow,
  trafficWindowLength,
  trafficWindowUnit,
  watchTraffic,
} from './state.ts';
import { tokenPathText } from './token-path.ts';
import { linkKey } from './traffic.ts';

/** The Topology view: nodes, their traffic before the cursor, and fault controls. */
export function TopologyView() {
  useEffect(watchTraffic, []);
  return (
    <section class="topology" aria-label="Topology">
      <div class="topology-head">
        <DrawButton />
        <Window />
        <label class="table-wanted">
          <input type="checkbox" /> table of links
        </label>
        <LatencyLegend />
      </div>
      <p class="pointed">
        <Hint />
      </p>
      <div class="topology-body">
        <Frame />
        <SidePanel />
      </div>
    </section>
  );
}

/** Sizes the diagram to fill its container. */
function Frame() {
  const host = useRef<HTMLDivElement>(null);
  const bounds = useElementSize(host);
  return (
    <div class="topology-frame" ref={host}>
      {drawnNodes.value.length === 0 ? (
        <p class="empty">
          {showsApp.value
            ? 'No actor is running.'
            : 'No nodes yet. This view shows the nodes and the messages between them.'}
        </p>
      ) : (
        bounds && <TopologyDiagram nodes={drawnNodes.value} {...bounds} />
      )}
    </div>
  );
}

export function DrawButton() {
  if (!canPartition.value) return null;
  return (
    <button
      type="button"
      class="draw"
      aria-pressed={isDrawingPartition.value}
      onClick={() => (isDrawingPartition.value ? endDrawingPartition() : beginDrawingPartition())}
      onKeyDown={(event) => {
        if (event.key === 'Escape') endDrawingPartition();
      }}
    >
      Draw partition
    </button>
  );
}

function Window() {
  const lengths = TRAFFIC_WINDOWS[trafficWindowUnit.value];
  return (
    <label class="window">
      during the last
      <select
        value={lengths.indexOf(trafficWindowLength.value as never)}
        onChange={(event) => chooseTrafficWindow(Number(event.currentTarget.value))}
      >
        {lengths.map((length, at) => (
          <option key={length} value={at}>
            {formatDuration(length, trafficWindowUnit.value)}
          </option>
        ))}
      </select>
    </label>
  );
}

/** Shows details of the hovered item, instructions, or totals. */
function Hint() {
  const at = hoveredItem.value;
  if (isDrawingPartition.value) return <DrawHint />;
  if (at && 'node' in at) return <>{nodeSummary(at.node)}</>;
  if (at) {
    const link = traffic.value.links.get(linkKey(at.from, at.to));
    return <>{linkSummary(shortAddress(at.from), shortAddress(at.to), link, faults.value, trafficWindow.value)}</>;
  }
  return (
    <>{`${totals()}${hasTooManyNodesForAllLinks.value ? `. Point at ${showsApp.value ? 'an actor' : 'a node'} to see its links.` : ''}`}</>
  );
}

export function DrawHint() {
  const sides = partitionOfMarkedNodes.value;
  return (
    <span class="draw-hint" role="status">
      Draw a line between nodes, or a ring around them, to partition the network. Release to apply, press Escape to
      cancel. By keyboard: select nodes with Space, then
      {sides ? (
        <button type="button" onClick={() => requestPartition([sides[0]])}>
          partition {abbreviateNodes(sides[0])} from {abbreviateNodes(sides[1])}
        </button>
      ) : (
        ' press Enter.'
      )}
    </span>
  );
}

function totals(): string {
  const all = [...traffic.value.links.values()];
  const sum = (of: (link: (typeof all)[number]) => number): number => all.reduce((total, link) => total + of(link), 0);
  const parts = [
    `${trafficText(
      sum(({ sent }) => sent),
      trafficWindow.value,
    )} sent over ${all.length} ${all.length === 1 ? 'link' : 'links'}`,
  ];
  const inFlight = sum((link) => link.inFlight);
  const lost = sum((link) => link.lost);
  if (inFlight > 0) parts.push(`${inFlight} in flight`);
  if (lost > 0) parts.push(`${lost} lost`);
  if (tokenPath.value) parts.push(tokenPathText(tokenPath.value, (address) => shortAddress(diagramNameOf(address))));
  if (omittedActorCount.value > 0) parts.push(`${omittedActorCount.value} more actors are not drawn`);
  return parts.join(', ');
}

/** A one-line summary of the traffic of a node or actor. */
function nodeSummary(node: string): string {
  const all = [...traffic.value.links.values()];
  const count = (of: 'from' | 'to', what: 'sent' | 'delivered'): string =>
    trafficText(
      all.filter((link) => link[of] === node).reduce((total, link) => total + link[what], 0),
      trafficWindow.value,
    );
  const parts = [`${shortAddress(node)}: ${count('from', 'sent')} sent, ${count('to', 'delivered')} received`];
  const rate = faults.value.rates[node];
  if (rate !== undefined) parts.push(`clock at ${rate}× speed`);
  if (markedNodes.value.includes(node)) parts.push('selected');
  return parts.join(', ');
}
