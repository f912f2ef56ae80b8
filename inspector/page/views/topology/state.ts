import { computed, effect, signal } from '@preact/signals';
import { byName } from '../../../src/model/system/by-name.ts';
import { actorTree } from '../../state/actor-tree.ts';
import { requestControl } from '../../state/connection.ts';
import { faults, isShowingLive } from '../../state/faults.ts';
import { markedNodes } from '../../state/membership.ts';
import { showsActorsAsNodes, singleNode } from '../../state/single-node.ts';
import {
  controls,
  cursor,
  nodeNames,
  recording,
  selectActor,
  selectedActor,
  selectedNode,
  selectNode,
  system,
  trace,
} from '../../state/store.ts';
import { throttle } from '../../state/throttle.ts';
import type { DiagramPoint } from './geometry.ts';
import { faultsOnLink, isLinkCut, type TrafficWindow } from './link-text.ts';
import { tokenPathOf } from './token-path.ts';
import { linkKey, noTraffic, type Traffic, trafficOf } from './traffic.ts';

// State of the Topology view.

/** Minimum time between traffic counts. */
const COUNT_MS = 200;
/** With more nodes than this, idle links are not drawn, and selecting a node does not label its links. */
export const SMALL_CLUSTER_MAX_NODES = 9;

/** Maximum number of actors drawn. */
const MAX_ACTORS = 60;

/** The actors to draw in a single-node run. */
const actors = computed((): readonly string[] => {
  const all = showsActorsAsNodes.value
    ? actorTree(Object.values(system.value[singleNode.value ?? '']?.actors ?? {}))
    : [];
  return all.map(({ actor }) => actor.address);
});

/** The vertices of the topology diagram: node names, or actor addresses in a single-node run. */
export const drawnNodes = computed((): readonly string[] =>
  showsActorsAsNodes.value ? actors.value.slice(0, MAX_ACTORS) : nodeNames.value,
);

/** The number of actors omitted for lack of space. */
export const omittedActorCount = computed(() =>
  showsActorsAsNodes.value ? actors.value.length - drawnNodes.value.length : 0,
);

/** The selected node or actor. */
export const selectedNodeOrActor = computed(() =>
  showsActorsAsNodes.value ? selectedActor.value : selectedNode.value,
);

/** The selectable lengths of the time window, in milliseconds or steps. */
export const TRAFFIC_WINDOWS = { ms: [1_000, 10_000, 60_000], step: [10, 100, 1_000] } as const;

export const trafficWindowUnit = computed(() => recording.value?.unit ?? 'ms');
const chosenWindow = signal(1);
export const trafficWindowLength = computed(
  (): number => TRAFFIC_WINDOWS[trafficWindowUnit.value][chosenWindow.value] ?? TRAFFIC_WINDOWS.ms[1],
);

export function chooseTrafficWindow(at: number): void {
  chosenWindow.value = at;
}

export const traffic = signal<Traffic>(noTraffic);
export const trafficWindow = computed(
  (): TrafficWindow => ({ ms: traffic.value.spanMs, unit: trafficWindowUnit.value }),
);

/** Keeps `traffic` up to date, throttled, until the returned function is called. */
export function watchTraffic(): () => void {
  const count = throttle(() => {
    traffic.value = trafficOf(
      trace.peek(),
      cursor.peek(),
      trafficWindowLength.peek(),
      showsActorsAsNodes.peek() ? 'actor' : 'node',
    );
  }, COUNT_MS);
  const stop = effect(() => {
    void [cursor.value, trace.value, trafficWindowLength.value, showsActorsAsNodes.value];
    count.request();
  });
  return () => {
    stop();
    count.cancel();
  };
}

/** The path of the token, if a protocol declares one. */
export const tokenPath = computed(() => tokenPathOf(system.value, trace.value, cursor.value));

/** The diagram vertex for an actor: its address if actors are drawn, otherwise its node's name. */
export const diagramNameOf = (address: string): string =>
  showsActorsAsNodes.value ? address : address.slice(address.lastIndexOf('@') + 1);

/** A link from one node, or actor, to another. */
export interface LinkEnds {
  readonly from: string;
  readonly to: string;
}

export const selectedLink = signal<LinkEnds | undefined>(undefined);

/** Toggles the selection of a link. */
export function toggleLinkSelection({ from, to }: LinkEnds): void {
  const isSame = selectedLink.value?.from === from && selectedLink.value.to === to;
  selectedLink.value = isSame ? undefined : { from, to };
}

/** Toggles the selection of a node or actor. */
export function toggleSelection(name: string): void {
  selectedLink.value = undefined;
  if (selectedNodeOrActor.value === name) selectNode(undefined);
  else if (showsActorsAsNodes.value) selectActor(name);
  else selectNode(name);
}

/** The node or link under the pointer. */
export const hoveredItem = signal<LinkEnds | { readonly node: string } | undefined>(undefined);

/** Whether the user is drawing a partition. */
const drawing = signal(false);
export const isDrawingPartition = computed(() => drawing.value && canPartition.value);
export const partitionStroke = signal<readonly DiagramPoint[] | undefined>(undefined);

export const canPartition = computed(() => isShowingLive.value && controls.value.includes('partition'));

/** Whether the user can add link faults. */
export const canAddLinkFaults = computed(
  () => isShowingLive.value && (['drop', 'delay', 'duplicate'] as const).some((each) => controls.value.includes(each)),
);

export function beginDrawingPartition(): void {
  drawing.value = true;
  partitionStroke.value = undefined;
}

export function endDrawingPartition(): void {
  drawing.value = false;
  partitionStroke.value = undefined;
}

/** Requests a partition into these groups. */
export function requestPartition(groups: readonly (readonly string[])[]): void {
  endDrawingPartition();
  requestControl({ control: 'partition', groups });
}

/** The selected and unselected nodes; undefined if either group is empty. */
export const partitionOfMarkedNodes = computed(() => {
  const left = nodeNames.value.filter((node) => markedNodes.value.includes(node));
  const right = nodeNames.value.filter((node) => !markedNodes.value.includes(node));
  return left.length > 0 && right.length > 0 ? ([left, right] as const) : undefined;
});

/** With more nodes than this, only one node's links are drawn, since all together would be a grey disc. */
const MAX_WITH_LINKS = 20;
export const hasTooManyNodesForAllLinks = computed(() => drawnNodes.value.length > MAX_WITH_LINKS);

/** The last hovered node. Its links stay visible, so that the pointer can reach them. */
export const hoveredNode = signal<string | undefined>(undefined);

export function isLinkShown({ from, to }: LinkEnds): boolean {
  const node = hoveredNode.value ?? selectedNodeOrActor.value ?? selectedLink.value?.from;
  return !hasTooManyNodesForAllLinks.value || from === node || to === node;
}

/** The links to draw: those with traffic and, in small clusters, those with faults. */
export const shownLinks = computed((): readonly LinkEnds[] => {
  const nodes = drawnNodes.value;
  const { links } = traffic.value;
  const known = new Set(nodes);
  const busy = [...links.values()].filter(({ from, to }) => known.has(from) && known.has(to));
  // Keep the DOM order stable: a link that is reordered while pressed loses the click.
  busy.sort((a, b) => byName(a.from, b.from) || byName(a.to, b.to));
  if (nodes.length > SMALL_CLUSTER_MAX_NODES) return busy.filter(isLinkShown);
  const { groups, links: linkFaults } = faults.value;
  if (groups.length === 0 && linkFaults.length === 0 && selectedLink.value === undefined) return busy;
  const all = nodes.flatMap((from) => nodes.flatMap((to) => (from === to ? [] : { from, to })));
  return all.filter((ends) => links.has(linkKey(ends.from, ends.to)) || isMarked(ends));
});

function isMarked({ from, to }: LinkEnds): boolean {
  const isSelected = selectedLink.value?.from === from && selectedLink.value.to === to;
  return isSelected || isLinkCut(faults.value, from, to) || faultsOnLink(faults.value, from, to).length > 0;
}
