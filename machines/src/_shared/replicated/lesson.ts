import { type Address, type Lesson, type NodeView, type Protocol, upTo } from '@synod/protocol';
import type { ExerciseStep, PlayedCluster } from '@synod/protocol/internal/verify';
import type { Map as ImmutableMap } from 'immutable';
import { areIn, inState } from '../lesson.ts';
import { contextAt, GLANCE_MS, LATENCY_MS } from '../lesson-agreement.ts';
import type { ReplicatedState } from './sessions.ts';
import { type WriterContext, writer } from './writer.ts';

// The cluster and the steps that the lessons of replicated logs share.

/** Three servers of a role on n1 to n3, and a client on c. */
export function replicatedLog(name: string, role: string, settings: object): Lesson {
  const servers = upTo(3).map((node): Address => `${name}@n${node}`);
  const peersOf = (self: Address) => servers.filter((peer) => peer !== self);
  return {
    roles: { writer: writer as unknown as Protocol },
    members: [
      ...servers.map((address) => ({ address, role, input: { peers: peersOf(address), ...settings } })),
      { address: 'client@c', role: 'writer', input: { servers, patienceMs: 8 * LATENCY_MS } },
    ],
    requests: upTo(9).map((value) => ({
      to: 'client@c',
      label: 'Write',
      editable: 'value',
      event: { type: 'client.write', value },
      ...(value === 9 && { times: 'always' }),
    })),
    latencyMs: LATENCY_MS,
  };
}

export const isClientReady = (cluster: PlayedCluster): boolean => areIn(cluster, 'ready', ['c']);

/** The last value whose write the client knows to have succeeded. */
export const writtenValue = (cluster: PlayedCluster) => contextAt<WriterContext>(cluster, 'c').written;

function storedValue({ context }: NodeView): number | undefined {
  const { state } = (context as { readonly replicated: ReplicatedState }).replicated;
  return (state as ImmutableMap<string, number>).get('x');
}

/** Whether the client has its answer, and every running server has applied the write. */
export const isWrittenEverywhere = (cluster: PlayedCluster, value: number): boolean =>
  writtenValue(cluster) === value &&
  cluster.nodes.every((each) => each.node === 'c' || !each.up || storedValue(each) === value);

export const firstWrite: ExerciseStep = {
  text: 'Wait until there is a leader and c is ready, then press Write at c.',
  when: isClientReady,
  act: ({ request }) => request('Write', 'c'),
};

/** Writes a value and kills the leader, which is the server in `state`. */
export const writeAndKillLeader = (state: string): readonly ExerciseStep[] => [
  firstWrite,
  { text: 'Wait until c has its answer.', when: (cluster) => writtenValue(cluster) === 1 },
  {
    text: 'Kill the leader.',
    afterMs: GLANCE_MS,
    when: (cluster) => inState(cluster, state).length === 1,
    act: (cluster) => cluster.kill((inState(cluster, state)[0] as NodeView).node),
  },
];
