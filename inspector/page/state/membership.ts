import { computed, type ReadonlySignal, signal } from '@preact/signals';
import { faults } from './faults.ts';
import { type MembershipReporter, membershipMatrixOf, observerNames, observersOf, summarizeMembers } from './matrix.ts';
import { controls, recording, system } from './store.ts';

/** With more nodes than this, the node list uses one line per node to save space. */
export const COMPACT_NODE_LIST_THRESHOLD = 12;

const chosenName = signal<string | undefined>(undefined);

/** Nodes that the user has selected for a bulk action. */
export const markedNodes = signal<readonly string[]>([]);

/** The matrix cell under the pointer. A header cell has only `member` or only `observer`. */
export const hoveredCell = signal<{ readonly observer?: string; readonly member?: string } | undefined>(undefined);

/** The node whose view of the selected member is drawn as a chart. */
export const chosenObserver = signal<string | undefined>(undefined);

/** The names of the actors that report membership. Each has its own matrix. */
export const membershipActorNames = stableList(() => observerNames(system.value), Object.is);

/** The actor name whose matrix is shown. */
export const shownMembershipActorName = computed(() => {
  const [first] = membershipActorNames.value;
  return chosenName.value !== undefined && membershipActorNames.value.includes(chosenName.value)
    ? chosenName.value
    : first;
});

export const selectMatrix = (next: string): void => {
  chosenName.value = next;
};

const observers = stableList<MembershipReporter>(
  () => (shownMembershipActorName.value === undefined ? [] : observersOf(system.value, shownMembershipActorName.value)),
  (a, b) => a.node === b.node && a.up === b.up && a.seen === b.seen,
);

export const membershipMatrix = computed(() => membershipMatrixOf(observers.value));

export const memberSummaries = computed(() => summarizeMembers(membershipMatrix.value, faults.value.paused));

/** Whether nodes can be selected for bulk actions, which requires the partition control. */
export const canMarkNodes = computed(() => !recording.value && controls.value.includes('partition'));

export function toggleNodeMark(node: string): void {
  markedNodes.value = markedNodes.value.includes(node)
    ? markedNodes.value.filter((other) => other !== node)
    : [...markedNodes.value, node];
}

/** The letter of a node's partition group: A for the first group, and so on. */
export function partitionLetter(node: string): string | undefined {
  const at = faults.value.groups.findIndex((group) => group.includes(node));
  return at < 0 ? undefined : String.fromCharCode(65 + (at % 26));
}

/**
 * A computed list that keeps its identity while its items are equal.
 * Records are frequent and membership changes rare, so this avoids most renders.
 */
function stableList<T>(compute: () => readonly T[], isSame: (a: T, b: T) => boolean): ReadonlySignal<readonly T[]> {
  let before: readonly T[] = [];
  return computed(() => {
    const now = compute();
    const isKept = before.length === now.length && now.every((item, at) => isSame(item, before[at] as T));
    if (!isKept) before = now;
    return before;
  });
}
