import { computed, signal } from '@preact/signals';
import type { SystemState, TracedActor } from '../../../src/model/system/state.ts';
import { shownAppActor } from '../../state/app-events.ts';
import { singleNode } from '../../state/single-node.ts';
import {
  mainActor,
  nodeNames,
  selectedActor,
  selectedNode,
  selectedRecord,
  storedRecordRange,
  system,
  trace,
} from '../../state/store.ts';

export type { TracedActor };

/** The address of the actor shown for comparison. */
export const comparedActor = signal<string | undefined>(undefined);

export function actorAt(from: SystemState, address: string | undefined): TracedActor | undefined {
  if (address === undefined) return undefined;
  const node = Object.values(from).find(({ actors }) => Object.hasOwn(actors, address));
  return node?.actors[address];
}

/** The node of the selected record. */
const nodeOfRecord = computed((): string | undefined => {
  const record = selectedRecord.value;
  const { first, length } = storedRecordRange.value;
  return record !== undefined && record >= first && record < length ? trace.value.node(record) : undefined;
});

/**
 * The actor that the State view shows: the selected actor, or else a node's main actor. That node is the selected
 * node, the selected record's node or the first node, in this order.
 */
export const inspectedActor = computed((): TracedActor | undefined => {
  if (shownAppActor.value) return shownAppActor.value;
  const node = selectedNode.value ?? nodeOfRecord.value ?? nodeNames.value[0];
  return actorAt(system.value, selectedActor.value) ?? (node === undefined ? undefined : mainActor(node));
});

/** The addresses of all actors, by node. */
export const actorAddresses = computed(() =>
  (singleNode.value === undefined ? nodeNames.value : [singleNode.value]).flatMap((node) =>
    Object.keys(system.value[node]?.actors ?? {}).map((address) => ({ node, address })),
  ),
);
