import { memo } from 'preact/compat';
import { estimateTextWidth } from '../../../src/model/chart/text.ts';
import { byName } from '../../../src/model/system/by-name.ts';
import { formatDuration } from '../../../src/model/time-text.ts';
import { faults } from '../../state/faults.ts';
import { nodeBounds } from './diagram-node.tsx';
import { curveBetween, curvePath, type NodeLayout } from './geometry.ts';
import { placeLinkLabels } from './link-labels.ts';
import { faultsLabel, faultsOnLink, isLinkCut, latencyClass, trafficText } from './link-text.ts';
import {
  hasTooManyNodesForAllLinks,
  hoveredItem,
  type LinkEnds,
  SMALL_CLUSTER_MAX_NODES,
  selectedLink,
  selectedNodeOrActor,
  toggleLinkSelection,
  traffic,
  trafficWindow,
} from './state.ts';
import { type LinkTraffic, linkKey } from './traffic.ts';

/** The width of the busiest link, in pixels. */
const WIDEST = 3.5;
/** The height of a label's row, in pixels. */
const ROW = 13;
/** Label widths are rounded up to a multiple of this, so that an extra digit rarely moves them. */
const STEP = 12;

interface LinkProps {
  readonly ends: LinkEnds;
  readonly places: NodeLayout;
  /** The message count of the busiest link. */
  readonly busiest: number;
}

/** Draws a link. Width shows the rate, colour the latency, and dashes a partition. */
export function DiagramLink({ ends, places, busiest }: LinkProps) {
  const { from, to } = ends;
  const a = places.at.get(from);
  const b = places.at.get(to);
  if (!a || !b) return null;
  const link = traffic.value.links.get(linkKey(from, to));
  const curve = curveBetween(a, b, places.radius);
  const path = curvePath(curve);
  const width = link && link.sent > 0 ? 1 + (WIDEST - 1) * Math.sqrt(link.sent / busiest) : 1;
  return (
    // biome-ignore lint/a11y/noStaticElementInteractions: the keyboard reaches links in the table beside the drawing
    <g
      class={classOf(ends, link)}
      data-link={linkKey(from, to)}
      onClick={() => toggleLinkSelection(ends)}
      onPointerEnter={() => {
        hoveredItem.value = ends;
      }}
    >
      <path class="grip" d={path} />
      <Stroke path={path} width={width} />
    </g>
  );
}

/** Draws the links' statistics as labels above all links. */
export function LinkLabels({ links, places }: { readonly links: readonly LinkEnds[]; readonly places: NodeLayout }) {
  const labels = links.flatMap((ends) => {
    const a = places.at.get(ends.from);
    const b = places.at.get(ends.to);
    if (!a || !b || !isLabelled(ends, places)) return [];
    const rows = labelOf(ends, traffic.value.links.get(linkKey(ends.from, ends.to)));
    if (rows.length === 0) return [];
    const width = Math.ceil(Math.max(...rows.map((row) => estimateTextWidth(row, 'plain'))) / STEP) * STEP;
    return [{ ends, rows, curve: curveBetween(a, b, places.radius), width, height: rows.length * ROW + 2 }];
  });
  if (labels.length === 0) return null;
  // Labels of partitioned links are placed first.
  labels.sort((a, b) => Number(isCutOff(b.ends)) - Number(isCutOff(a.ends)));
  const middles = placeLinkLabels(labels, nodeBounds(places));
  return (
    <>
      {labels.map(({ ends, rows, width, height }, index) => {
        const middle = middles[index];
        if (!middle) return null;
        const { x, y } = middle;
        const top = y - height / 2;
        return (
          <g key={linkKey(ends.from, ends.to)} class={isCutOff(ends) ? 'link-label cut' : 'link-label'}>
            <rect x={x - width / 2} y={top} width={width} height={height} rx={4} />
            <text x={x} y={top + 1 + ROW / 2}>
              {rows.map((words, row) => (
                <tspan key={row} x={x} dy={row === 0 ? 0 : ROW}>
                  {words}
                </tspan>
              ))}
            </text>
          </g>
        );
      })}
    </>
  );
}

const isCutOff = ({ from, to }: LinkEnds): boolean => isLinkCut(faults.value, from, to);

const Stroke = memo(({ path, width }: { path: string; width: number }) => (
  <path class="stroke" d={path} style={{ strokeWidth: width }} marker-end="url(#head)" />
));

/** Links shorter than this many pixels get no label, since labels would overlap. */
const CLOSE = 190;

/** Small clusters label all links; larger ones label only the selected link or the selected node's links. */
function isLabelled({ from, to }: LinkEnds, places: NodeLayout): boolean {
  const link = selectedLink.value;
  if (link) return link.from === from && link.to === to;
  const a = places.at.get(from);
  const b = places.at.get(to);
  if (a && b && Math.hypot(a.x - b.x, a.y - b.y) < CLOSE) return false;
  if (selectedNodeOrActor.value !== undefined && places.at.size > 3)
    return (
      (from === selectedNodeOrActor.value || to === selectedNodeOrActor.value) &&
      places.at.size <= SMALL_CLUSTER_MAX_NODES
    );
  return places.at.size <= 5;
}

function labelOf({ from, to }: LinkEnds, link: LinkTraffic | undefined): string[] {
  // Faults that affect all links are shown once, above the diagram.
  const linkFaults = faultsOnLink(faults.value, from, to).filter(
    (fault) => fault.from !== undefined || fault.to !== undefined,
  );
  // A partition cuts both directions, so one label covers both. The table has the details.
  if (isLinkCut(faults.value, from, to) && selectedLink.value === undefined) {
    if (byName(from, to) > 0) return [];
    const back = traffic.value.links.get(linkKey(to, from));
    const lost = (link?.lost ?? 0) + (back?.lost ?? 0);
    return [lost > 0 ? `partitioned · ${lost} lost` : 'partitioned'];
  }
  const numbers = [
    link && trafficText(link.sent, trafficWindow.value),
    link?.latencyMs !== undefined && formatDuration(link.latencyMs, trafficWindow.value.unit),
  ];
  const trouble = [
    isLinkCut(faults.value, from, to) && 'partitioned',
    link && link.lost > 0 && `${link.lost} lost`,
    link && link.twice > 0 && `${link.twice} duplicated`,
  ];
  const rows = [numbers, trouble, [linkFaults.length > 0 && faultsLabel(linkFaults)]];
  return rows.map((row) => row.filter(Boolean).join(' · ')).filter((row) => row !== '');
}

function classOf({ from, to }: LinkEnds, link: LinkTraffic | undefined): string {
  const latency = latencyClass(link?.latencyMs);
  const isSelected = selectedLink.value?.from === from && selectedLink.value.to === to;
  const node = selectedNodeOrActor.value;
  const classes = [
    'topology-link',
    latency === undefined ? 'silent' : `latency-${latency}`,
    isLinkCut(faults.value, from, to) && 'cut',
    link && link.lost > 0 && 'lossy',
    faultsOnLink(faults.value, from, to).length > 0 && 'disturbed',
    isSelected && 'selected',
    !hasTooManyNodesForAllLinks.value && node !== undefined && from !== node && to !== node && !isSelected && 'aside',
  ];
  return classes.filter(Boolean).join(' ');
}
