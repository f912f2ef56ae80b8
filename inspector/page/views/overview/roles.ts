import { computed, signal } from '@preact/signals';
import type { Chart } from '@synod/protocol';
import { isStatusChart } from '@synod/protocol/internal/observer';
import { type ChartOutline, outlinesOf } from '../../../src/model/chart/outline.ts';
import type { TracedActor } from '../../../src/model/system/state.ts';
import { nodeNames, system } from '../../state/store.ts';
import { chartKey } from '../charts/layouts.ts';

/** One of the actors in a `MachineRole`. */
export interface RoleMember {
  readonly node: string;
  /** The node's name, or the actor's address if the node has several actors in this role. */
  readonly name: string;
  readonly actor: TracedActor;
  readonly up: boolean;
}

/** All actors that run the same machine. */
export interface MachineRole {
  /** A unique id, since roles may share a name. */
  readonly key: number;
  readonly chart: Chart;
  readonly outlines: readonly ChartOutline[];
  readonly members: readonly RoleMember[];
}

/** Roles with more actors than this hide the stopped ones. */
const MAX_WITH_STOPPED = 24;

const known = new Map<string, Omit<MachineRole, 'members'>>();
const byChart = new WeakMap<Chart, Omit<MachineRole, 'members'>>();

function roleOf(chart: Chart): Omit<MachineRole, 'members'> {
  const seen = byChart.get(chart);
  if (seen) return seen;
  const role = known.get(chartKey(chart)) ?? { key: known.size, chart, outlines: outlinesOf(chart) };
  known.set(chartKey(chart), role);
  byChart.set(chart, role);
  return role;
}

/** The roles at the cursor, the one with the most actors first. */
export const roles = computed((): readonly MachineRole[] => {
  const found = new Map<Omit<MachineRole, 'members'>, RoleMember[]>();
  for (const node of nodeNames.value) {
    const { actors = {}, up = false } = system.value[node] ?? {};
    const charted = Object.values(actors).filter(({ chart }) => !isStatusChart(chart));
    // If a node's protocol declares `health`, hide its machines that have no states. They are only helpers.
    const hasHealth = charted.some(({ chart }) => chart.view?.health !== undefined);
    const machines = charted.filter(({ chart }) => !hasHealth || chart.root.states.length > 0);
    const counts = new Map<object, number>();
    for (const { chart } of machines) counts.set(roleOf(chart), (counts.get(roleOf(chart)) ?? 0) + 1);
    for (const actor of machines) {
      const role = roleOf(actor.chart);
      const members = found.get(role) ?? [];
      members.push({ node, name: counts.get(role) === 1 ? node : actor.address, actor, up });
      found.set(role, members);
    }
  }
  const all = [...found].map(([role, members]) => ({
    ...role,
    members: members.filter(({ actor }) => actor.phase !== 'stopped' || members.length <= MAX_WITH_STOPPED),
  }));
  return all.sort((a, b) => b.members.length - a.members.length || a.key - b.key);
});

/** The address of the selected chip's actor. */
export const selectedChip = signal<string | undefined>(undefined);

/** The state whose details are shown. */
export const openedState = signal<{ readonly role: number; readonly state: string } | undefined>(undefined);
