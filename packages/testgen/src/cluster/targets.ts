import type { ActorStep } from '@synod/checker/internal';
import type { Protocol } from '@synod/protocol';
import { leafPathsOf } from '@synod/statechart/internal/host';
import { chartIndexOf, relativeStateName, restingLeaves } from '../targets/chart-index.ts';
import type { ClusterUnderTest } from './cluster.ts';

/** The kinds of coverage for cluster tests. */
export const CLUSTER_TARGET_KINDS = ['transitions', 'messages', 'restarts', 'sometimes'] as const;

/**
 * - `transitions`: each transition of each role's chart is taken
 * - `messages`: each message of a role arrives in each of the role's states
 * - `restarts`: each role restarts after a crash, and each durable field recovers a value other than its initial one
 * - `sometimes`: each `sometimes` property holds at least once
 */
export type ClusterTargetKind = (typeof CLUSTER_TARGET_KINDS)[number];

export interface ClusterTarget {
  /** A unique, stable id, shown in tests and reports. */
  readonly id: string;
  readonly kind: ClusterTargetKind;
  /** Absent for `sometimes` targets. */
  readonly role?: string;
  /** The message type or, for a transition target, the type of the triggering event. */
  readonly event?: string;
}

const transitionId = (role: string, ref: string): string => `${role} ${ref}`;
const messageId = (role: string, type: string, state: string): string => `${role} ${type} in ${state}`;
export const sometimesTargetId = (name: string): string => `sometimes ${name}`;

const restartId = (role: string, field?: string): string =>
  field === undefined ? `${role} starts again` : `${role} starts again with ${field}`;

/**
 * Returns the targets of a cluster: those of its roles, a restart of each role that can crash,
 * and the `sometimes` properties.
 */
export function clusterTargets({ configuration, roles }: ClusterUnderTest): readonly ClusterTarget[] {
  const { faults, members, properties } = configuration;
  const names = [...new Set(members.map(({ role }) => role))];
  const crashes = (faults?.crashes ?? 0) > 0 && faults?.restarts !== false && !configuration.crashStop;
  const crashing = names.filter((role) => crashes && members.some((member) => member.role === role && !member.stable));
  const sometimes = properties.filter(({ kind }) => kind === 'sometimes');
  return [
    ...names.flatMap((role) => roleTargets(role, roles[role] as Protocol)),
    ...crashing.map((role): ClusterTarget => ({ id: restartId(role), kind: 'restarts', role })),
    ...sometimes.map(({ name }): ClusterTarget => ({ id: sometimesTargetId(name), kind: 'sometimes' })),
  ];
}

/** Returns a role's targets: its transitions, its pairs of message and state, and its durable fields. */
function roleTargets(role: string, { machine, messages, durable }: Protocol): readonly ClusterTarget[] {
  const { root, transitions } = chartIndexOf(machine);
  // No message arrives in a top-level final state. States of parallel regions count individually.
  const leaves = restingLeaves(root)
    .filter(({ state, parent }) => state.kind !== 'final' || parent !== root)
    .map((at) => (at === root ? root.state.id : `${root.state.id}.${relativeStateName(at)}`));
  return [
    ...[...transitions.values()].map(({ transition: { ref, kind, event } }): ClusterTarget => {
      const target = { id: transitionId(role, ref), kind: 'transitions', role } as const;
      return kind === 'event' && !event.includes('*') ? { ...target, event } : target;
    }),
    ...Object.keys(messages).flatMap((event) =>
      leaves.map((state): ClusterTarget => ({ id: messageId(role, event, state), kind: 'messages', role, event })),
    ),
    ...durable.map((field): ClusterTarget => ({ id: restartId(role, field), kind: 'restarts', role })),
  ];
}

/** The targets that one step of an actor covers. */
export function targetsCoveredBy(step: ActorStep, protocol: Protocol): readonly string[] {
  const { role, before, event, message, survived, transitions } = step;
  const ids = transitions.map((ref) => transitionId(role, ref));
  if (survived) ids.push(restartId(role), ...survived.map((field) => restartId(role, field)));
  const type = message?.type ?? event?.type;
  if (type === undefined || !(type in protocol.messages) || !before.up) return [...new Set(ids)];
  const leaves = leafPathsOf(before.value).map((path) => `${protocol.machine.id}.${path}`);
  for (const leaf of leaves.length > 0 ? leaves : [protocol.machine.id]) ids.push(messageId(role, type, leaf));
  return [...new Set(ids)];
}
