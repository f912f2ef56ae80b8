import { heartProtocol } from '@synod/machines/heartbeat-detector';
import type { PhiContext } from '@synod/machines/internal/phi-accrual';
import { phiProtocol } from '@synod/machines/phi-accrual';
import { specification as raft } from '@synod/machines/raft';
import {
  type Address,
  address,
  defineSpecification,
  type Member,
  type Message,
  nodeOf,
  type Protocol,
  replacing,
  rulesFor,
  type TraceRecord,
} from '@synod/protocol';
import { simulate } from '@synod/simulator';
import { BUSIEST } from '@synod/simulator/internal';
import { max, mean, quantileSorted } from 'simple-statistics';
import * as v from 'valibot';
import type { EventObject } from 'xstate';
import { JSON_OPTION, parseArgumentsOrExit } from './arguments.ts';

// Fail-over time of Raft with and without a failure detector: from the crash of a leader to the election of the next.
// Simulated, so the same seeds give the same results. Run: npm run bench -- failover [--json]

const SEEDS = 200;
const SERVERS = ['n1', 'n2', 'n3', 'n4', 'n5'];
const CRASH_MS = 10_000;
const SECONDS = 15;

/** The timing of `synod run kv`. */
const TIMING = { electionTimeoutMs: [500, 1_000], heartbeatIntervalMs: 100 };
/** Threshold 8 means one false suspicion in 10⁸. Heartbeats are as frequent as those of the leader. */
const DETECTOR = { threshold: 8, minDeviationMs: 20, firstEstimateMs: 100 };
const HEARTBEAT_MS = 100;

const { act } = rulesFor<{ context: PhiContext; event: EventObject; input: never; message: Message; emitted: never }>();
const { suspect } = phiProtocol.machine.implementations.actions as unknown as {
  readonly suspect: { readonly rule: (context: PhiContext, event: EventObject) => object };
};

/** The φ detector of a node. It also reports suspicions to the server on that node. */
const listening = (node: string): Protocol =>
  replacing({
    suspect: act((context, event) => {
      const message = { type: 'detector.suspected', node: nodeOf(context.watched) };
      return { ...suspect.rule(context, event), send: { to: address('raft', node), message } };
    }),
  })(phiProtocol as unknown as Protocol);

/** Lets the server accept a suspicion as a message. Normally only the host application may report one. */
const heeding = (server: Protocol): Protocol => ({
  ...server,
  messages: {
    ...server.messages,
    'detector.suspected': v.strictObject({ type: v.literal('detector.suspected'), node: v.string() }),
  },
});

const others = (node: string) => SERVERS.filter((other) => other !== node);

/** Each node sends heartbeats to all others and watches them. */
const detection = (node: string): Member[] => [
  {
    address: address('heart', node),
    role: 'heart',
    input: { watchers: others(node).map((other) => address(`watch-${node}`, other)), intervalMs: HEARTBEAT_MS },
  },
  ...others(node).map((other) => ({
    address: address(`watch-${other}`, node),
    role: `detector-${node}`,
    input: { watched: address('heart', other), ...DETECTOR },
  })),
];

const cluster = (listens: boolean) =>
  defineSpecification({
    name: 'failover',
    title: 'Fail-over',
    roles: {
      ...raft.roles,
      server: heeding(raft.roles.server as Protocol),
      heart: heartProtocol as unknown as Protocol,
      ...Object.fromEntries(SERVERS.map((node) => [`detector-${node}`, listening(node)])),
    },
    models: [],
    mutants: [],
    simulations: [
      {
        name: 'failover',
        about: 'Five servers under load; the leader crashes',
        nodes: { default: SERVERS.length, min: SERVERS.length, max: SERVERS.length },
        clients: { default: 3, min: 1, max: 16 },
        configure: (size) => {
          const store = raft.simulations.find(({ name }) => name === 'store');
          if (!store) throw new Error('Raft has no simulation "store"');
          const { members, properties } = store.configure(size);
          const timed = members.map((member) =>
            member.role === 'server' ? { ...member, input: { ...member.input, ...TIMING } } : member,
          );
          return { members: [...timed, ...(listens ? SERVERS.flatMap(detection) : [])], properties };
        },
      },
    ],
  });

interface Run {
  /** From the crash until another server knows that it is the leader, in milliseconds. */
  readonly failoverMs: number;
  /** Number of elections before the crash: 1, unless there was a false suspicion. */
  readonly elections: number;
}

const isElected = (record: TraceRecord): boolean =>
  record.type === 'emit' &&
  record.event.type === 'leaderChanged' &&
  (record.event as unknown as { leader: Address | null }).leader === record.actor;

function run(listens: boolean, seed: number): Run {
  let crashedAt = Number.POSITIVE_INFINITY;
  let elections = 0;
  let electedAt: number | undefined;
  const { violations } = simulate(cluster(listens), {
    seed,
    seconds: SECONDS,
    coverage: false,
    schedule: [{ kind: 'crash', nodes: [BUSIEST], atMs: CRASH_MS, forMs: 1_000 * SECONDS }],
    trace: (record) => {
      if (record.type === 'crash') crashedAt = record.at;
      else if (!isElected(record)) return;
      else if (record.at < crashedAt) elections++;
      else electedAt ??= record.at;
    },
  });
  if (violations[0]) throw new Error(`seed ${seed}: ${violations[0].message}`);
  if (electedAt === undefined) throw new Error(`seed ${seed}: no leader was elected after the crash`);
  return { failoverMs: electedAt - crashedAt, elections };
}

function measure(listens: boolean) {
  const runs = Array.from({ length: SEEDS }, (_, at) => run(listens, at + 1));
  const sorted = runs.map(({ failoverMs }) => failoverMs).sort((a, b) => a - b);
  return {
    detector: listens ? 'φ = 8' : 'none',
    medianMs: quantileSorted(sorted, 0.5),
    p99Ms: quantileSorted(sorted, 0.99),
    meanMs: mean(sorted),
    mostMs: max(sorted),
    needlessElections: runs.reduce((sum, { elections }) => sum + elections - 1, 0),
  };
}

const { json } = parseArgumentsOrExit({
  name: 'failover',
  about:
    'Measures the time from the crash of a Raft leader to the election of the next one, with and without a failure detector. Simulated.',
  options: { json: JSON_OPTION },
});
const rows = [measure(false), measure(true)];
if (json) process.stdout.write(`${JSON.stringify({ seeds: SEEDS, rows })}\n`);
else {
  const line = (cells: readonly string[]) =>
    `${cells.map((cell, at) => (at === 0 ? cell.padEnd(12) : cell.padStart(14))).join('')}\n`;
  process.stdout.write(
    `Raft, 5 servers, election timeout 500–1,000 ms: time from the crash of the leader to the next election, seeds 1..${SEEDS}\n`,
  );
  process.stdout.write(line(['detector', 'median ms', 'p99 ms', 'mean ms', 'max ms', 'unnecessary']));
  for (const row of rows)
    process.stdout.write(
      line([
        row.detector,
        ...[row.medianMs, row.p99Ms, row.meanMs, row.mostMs].map((ms) => ms.toFixed(0)),
        String(row.needlessElections),
      ]),
    );
}
