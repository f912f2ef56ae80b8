import { type Address, inRole, type Member, type NodeView, type Property, upTo } from '@synod/protocol';
import type { Simulation } from '@synod/protocol/internal/verify';
import { laterRequests } from '../../two-phase-commit/verify/app-requests.ts';
import type { ParticipantContext } from '../context.ts';
import { atomicCommitment, nonblocking, recordsKept } from './properties.ts';

/** Simulated milliseconds between the beginnings of two transactions of one client. */
const EVERY_MS = 500;
/** Transactions of one client. */
const TRANSACTIONS = 30;

interface Variant {
  readonly coordinator: string;
  readonly participant: string;
  /** More requests of the app for each transaction. */
  readonly later?: typeof laterRequests;
  readonly votesByNode?: true;
  /** Default: `EVERY_MS`. */
  readonly everyMs?: number;
}

/** From one to six participants, which may share nodes with each other and with the coordinator. */
const scattered = (number: number, nodes: number): readonly Address[] =>
  upTo((number % 6) + 1).map(
    (place): Address => `participant-${number}-${place}@n${((place * Math.ceil(number / 6)) % nodes) + 1}`,
  );

/**
 * Each client's transactions are coordinated on one node after the other.
 * Without `votesByNode`, all other nodes take part.
 */
function transactions(nodes: number, clients: number, variant: Variant) {
  const { everyMs = EVERY_MS } = variant;
  const numbers = upTo(clients * TRANSACTIONS);
  const each = numbers.map((number) => {
    const home = (number % nodes) + 1;
    const coordinator: Address = `coordinator-${number}@n${home}`;
    const voting = variant.votesByNode && { votesByNode: true };
    const order = voting && { ordered: number % 7 < 3 };
    const participants = voting
      ? scattered(number, nodes)
      : upTo(nodes)
          .filter((node) => node !== home)
          .map((node): Address => `participant-${number}@n${node}`);
    const atMs = Math.ceil(number / clients) * everyMs + (number % clients);
    // Every fifth transaction fails at one participant, shortly before or after the vote request.
    const failing = number % 5 === 0 ? [participants[number % participants.length] as Address] : [];
    return {
      members: [
        { address: coordinator, role: variant.coordinator, input: { participants, ...voting, ...order } },
        ...participants.map((address) => ({
          address,
          role: variant.participant,
          input: { ...waiting(participants, coordinator, everyMs), ...voting },
        })),
      ] satisfies Member[],
      requests: [
        { to: coordinator, atMs, event: { type: 'coordinator.commit' } },
        ...failing.map((to) => ({ to, atMs: atMs + (number % 3), event: { type: 'participant.abort' } })),
        ...(variant.later?.(coordinator, participants, atMs) ?? []),
      ],
    };
  });
  return { members: each.flatMap(({ members }) => members), requests: each.flatMap(({ requests }) => requests) };
}

/** A participant's input. Its VoteRequest timeout lasts beyond the start of the last transaction. */
const waiting = (participants: readonly Address[], coordinator: Address, everyMs: number) => ({
  participants,
  coordinator,
  voteRequestTimeoutMs: (TRANSACTIONS + 5) * everyMs,
});

const areAllDecided = (role: string) => (nodes: readonly NodeView[]) =>
  inRole<ParticipantContext>(nodes, role).every(({ context }) => context.decision !== null || !context.voted);

const simulation = (name: string, about: string, variant: Variant, properties: readonly Property[]): Simulation => ({
  name,
  about,
  nodes: { default: 4, min: 2, max: 7 },
  clients: { default: 1, min: 1, max: 4 },
  configure: ({ nodes, clients }) => ({
    ...transactions(nodes, clients, variant),
    properties,
    progress: {
      about: 'every participant that has voted yes has its decision',
      withinMs: 30_000,
      holds: areAllDecided(variant.participant),
    },
  }),
});

export const commitSimulations: readonly Simulation[] = [
  simulation(
    'quorums',
    'A series of transactions with quorums. They tolerate all faults.',
    { coordinator: 'quorumCoordinator', participant: 'quorumParticipant' },
    atomicCommitment,
  ),
  simulation(
    'crashes',
    'A series of transactions without quorums. By design they tolerate only crashes (`--faults crash`), not partitions or late messages.',
    { coordinator: 'coordinator', participant: 'participant' },
    [...atomicCommitment, ...nonblocking],
  ),
  simulation(
    'requests',
    'Transactions with quorums, whose app also repeats its requests to commit, and asks all processes to forget.',
    { coordinator: 'quorumCoordinator', participant: 'quorumParticipant', later: laterRequests },
    [...atomicCommitment, recordsKept],
  ),
  simulation(
    'nodes',
    'Transactions with a vote for each node, in many placements. Some ask for their votes in order.',
    { coordinator: 'quorumCoordinator', participant: 'quorumParticipant', votesByNode: true },
    atomicCommitment,
  ),
  {
    ...simulation(
      'slow',
      'Like quorums, but with a transaction every five seconds, to watch with `synod run`.',
      { coordinator: 'quorumCoordinator', participant: 'quorumParticipant', everyMs: 5_000 },
      atomicCommitment,
    ),
    live: true,
  },
];
