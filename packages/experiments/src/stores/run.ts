import { type HistoryEvent, type Operation, operationsOf } from '@synod/checker/history';
import {
  CLIENT_TIMEOUT_MS,
  type ComparedStore,
  client,
  NODES,
  type Workload,
} from '@synod/machines/internal/store-comparison';
import {
  type Address,
  address,
  assert,
  defineSpecification,
  type Member,
  nodeOf,
  type OperationEvent,
} from '@synod/protocol';
import { type Schedule, simulate } from '@synod/simulator';

/** The one-way latency between any two nodes. Most messages are near the minimum; the mean is 24 ms. */
export const LATENCY = { minMs: 10, maxMs: 80, tail: 4 };
const KEYS = [...'abcdefgh'];

/** The time at which the clients start, late enough for Raft to have a leader. */
export const START_MS = 2_000;

/** The workload and faults that all stores of an experiment get. */
export interface Scenario extends Pick<Workload, 'intervalMs' | 'operations'> {
  /**
   * The time of the final reads, which check that all replicas agree on each key. Must be long after the last
   * operation.
   */
  readonly settledMs: number;
  /** The faults, given all nodes of the store. */
  schedule(nodes: readonly string[]): Schedule;
}

/**
 * Simulates a store with one client per node, named after that node, and returns the history. `reads` is the fraction
 * of reads, from 0 to 1.
 */
export function runStore(store: ComparedStore, scenario: Scenario, seed: number, reads: number): readonly Operation[] {
  const { intervalMs, operations, settledMs } = scenario;
  const { members, entries } = store.deploy(NODES);
  const clients = entries.flatMap((to, index): Member[] => {
    const member = (name: string, startMs: number, plan: object) => ({
      ...{ address: address(name, nodeOf(to)), role: 'client' },
      input: { plan, startMs: startMs + index, patienceMs: CLIENT_TIMEOUT_MS },
    });
    return [
      member('client', START_MS, { to, keys: KEYS, reads, intervalMs, operations }),
      member('auditor', settledMs, { script: KEYS.map((key) => ({ to, request: { type: 'Read', key } })) }),
    ];
  });
  const specification = defineSpecification({
    name: 'stores',
    roles: { ...store.roles, client },
    simulations: [{ name: 'workload', configure: () => ({ members: [...members, ...clients], properties: [] }) }],
  });
  const events: HistoryEvent[] = [];
  const { violations } = simulate(specification, {
    seed,
    seconds: (settledMs + KEYS.length * CLIENT_TIMEOUT_MS) / 1_000,
    schedule: scenario.schedule([...new Set(members.map((member) => nodeOf(member.address)))]),
    network: { latency: LATENCY },
    coverage: false,
    onEmit: (actor, event, atMs) => {
      if (event.type.startsWith('operation.')) events.push({ client: actor, atMs, event: event as OperationEvent });
    },
  });
  assert(violations.length === 0, `${store.name}, seed ${seed}: ${violations[0]?.message}`);
  // The reads at the end continue the session of their node's client.
  return operationsOf(events).map((each, operation) => ({
    ...each,
    operation,
    client: nodeOf(each.client as Address),
  }));
}
