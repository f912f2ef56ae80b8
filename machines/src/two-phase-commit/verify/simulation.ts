import { type Address, type Member, type NodeView, upTo } from '@synod/protocol';
import type { Simulation } from '@synod/protocol/internal/verify';
import { laterRequests } from './app-requests.ts';
import { areAllTransactionsDone, balancesConserved, commitProperties, recordsKept } from './properties.ts';

/** Simulated milliseconds between the beginnings of two transactions of one client. */
const EVERY_MS = 500;
/** Transactions of one client. */
const TRANSACTIONS = 30;
const ACCOUNTS = 4;
const BALANCE = 100;

const resourceAt = (node: number): Address => `resource@n${node}`;

/**
 * Generates transfers between two nodes, each coordinated by a third. Transfers share accounts, which causes lock
 * conflicts.
 */
function transfers(nodes: number, clients: number, everyMs: number) {
  return upTo(clients * TRANSACTIONS).map((number) => {
    const [home, from, to] = [0, 1, 2].map((offset) => ((number + offset) % nodes) + 1) as [number, number, number];
    const coordinator: Address = `coordinator-${number}@n${home}`;
    const parties = [from, to];
    const participants = parties.map((node): Address => `participant-${number}@n${node}`);
    const account = `account-${number % ACCOUNTS}`;
    const amount = 1 + (number % 70);
    const members: Member[] = [
      { address: coordinator, role: 'coordinator', input: { participants } },
      ...participants.map((address, index) => ({
        address,
        role: 'participant',
        input: {
          participants,
          coordinator,
          resource: resourceAt(parties[index] as number),
          operations: { [account]: index === 0 ? -amount : amount },
          // Long enough for the transaction to have started, if it ever does.
          prepareTimeoutMs: (TRANSACTIONS + 10) * everyMs,
        },
      })),
    ];
    const atMs = Math.ceil(number / clients) * everyMs + (number % clients) * 2;
    return {
      members,
      request: { to: coordinator, atMs, event: { type: 'coordinator.commit' } },
      later: laterRequests(coordinator, participants, atMs),
    };
  });
}

const bankWith = (everyMs: number): Simulation => ({
  name: 'bank',
  about:
    'Transfers between accounts on different nodes. No money is lost under any faults, and all locks are finally released.',
  nodes: { default: 4, min: 3, max: 7 },
  clients: { default: 3, min: 1, max: 8 },
  configure: ({ nodes, clients }) => {
    const all = transfers(nodes, clients, everyMs);
    const accounts = upTo(ACCOUNTS).map((number) => [`account-${number - 1}`, BALANCE] as const);
    return {
      members: [
        ...upTo(nodes).map((node) => ({
          address: resourceAt(node),
          role: 'resource',
          input: { balances: Object.fromEntries(accounts) },
        })),
        ...all.flatMap(({ members }) => members),
      ],
      requests: all.map(({ request }) => request),
      properties: [...commitProperties, balancesConserved(nodes * ACCOUNTS * BALANCE)],
      progress: {
        about: 'nobody is in doubt, and no account is locked',
        withinMs: 30_000,
        holds: (now: readonly NodeView[]) => areAllTransactionsDone(now),
      },
    };
  },
});

const bank = bankWith(EVERY_MS);

const requests: Simulation = {
  ...bank,
  name: 'requests',
  about: 'The bank, whose app also repeats its requests to commit, and asks all processes to forget.',
  clients: { ...bank.clients, default: 1 },
  configure: (parameters) => {
    const { properties, ...rest } = bank.configure(parameters);
    const all = transfers(parameters.nodes, parameters.clients, EVERY_MS);
    return {
      ...rest,
      requests: all.flatMap(({ request, later }) => [request, ...later]),
      properties: [...properties, recordsKept],
    };
  },
};

const slow: Simulation = {
  ...bankWith(5_000),
  name: 'slow',
  about: 'The bank, with a transfer every five seconds, to watch with `synod run`.',
  clients: { ...bank.clients, default: 1 },
  live: true,
};

export const commitSimulations: readonly Simulation[] = [bank, requests, slow];
