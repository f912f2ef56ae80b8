import { type RunResult, SimulatedWorld, STOPS, type WorldOptions } from '../world.ts';
import { Callers } from './callers.ts';
import { Fleet } from './fleet.ts';
import { CLOCK_ERROR_MS, LATE_MS, TransactionNemesis } from './nemesis.ts';
import { FAULTS, PROTOCOLS, ROUNDS, type TransactionPlan } from './plan.ts';
import { abortOrphans, heldLock, RECOVERY_MS, SCENARIOS, type Stage } from './rounds.ts';

/** The events that a series of seeds must contain. */
export const REQUIRED: readonly string[] = [
  ...FAULTS,
  ...STOPS,
  ...ROUNDS.map((round) => `round: ${round}`),
  ...[...PROTOCOLS, 'shared', 'repeated', 'status', 'takeover after'].flatMap((kind) => [
    `${kind} commit`,
    `${kind} abort`,
  ]),
  'refusal',
  'late prepare',
  'failed write',
  'definite error',
  'indefinite error',
  'answer with pending resources',
  'key answered on the same node',
  'key answered on another node',
  'blocked transaction',
  'decision of an operator',
  'three-phase commit loses its coordinator',
  'three-phase commit loses a participant',
  'ordered transactions do not deadlock',
  'ordered transactions commit on hot rows',
  'deadlock of parallel transactions',
  'cancelled wait for a row',
  'takeover after no decision',
  'overruled commit',
  'late effect of a failed call',
  'lock taken after its abort',
  'no lock waits for a lost instance',
  'a shutdown logs what it leaves',
  'status knows a commit',
];

/** The longest time of a round, in milliseconds. */
const ROUND_MS = 1_200_000;

/** Runs the app of a plan through its rounds, until the first violation. */
export async function runPlan(plan: TransactionPlan, print?: WorldOptions['print']): Promise<RunResult> {
  const world = new SimulatedWorld({ seed: plan.seed, links: plan.links, print });
  const fleet = new Fleet(world, plan);
  const callers = new Callers(fleet);
  const nemesis = new TransactionNemesis(fleet);
  const stage = { world, fleet, callers, nemesis, random: world.random('rounds') };
  await world.run(async () => {
    fleet.start();
    world.background(() => watchLists(fleet));
    watchStatus(stage);
    await checkRecovery(stage);
    for (const round of plan.rounds) {
      const timer = world.time.setTimer(() => world.fail('a round ends', `"${round}" does not`), ROUND_MS);
      world.note(`round: ${round}`);
      world.count(`round: ${round}`);
      await SCENARIOS[round](stage);
      world.note('the faults have ended');
      await checkRecovery(stage);
      timer.cancel();
    }
    await checkErasure(stage);
  });
  const { result } = world;
  for (const instance of fleet.instances.values()) world.kill(instance);
  return result;
}

/** An operator may copy a decision from one node's list to another node, so each listed decision must be final. */
async function watchLists(fleet: Fleet): Promise<never> {
  for (; ; await fleet.world.sleep(200))
    for (const node of fleet.nodes)
      for (const { id, decision } of fleet.host(node)?.inDoubt() ?? [])
        if (decision) fleet.oracle.decided(id, decision, `the list of ${node}`);
}

/** Asks any node for the decisions of some transactions, while they run and afterwards. */
function watchStatus({ world, fleet, callers }: Stage): void {
  const random = world.random('status');
  fleet.resources.onCall.add((id) => {
    const ask = () => world.background(() => callers.status(random.pick(fleet.nodes), id));
    if (random.chance(0.15)) world.time.setTimer(ask, random.between(0, random.pick([100, 3_000, 40_000])));
  });
}

async function checkRecovery({ world, fleet, callers, random }: Stage): Promise<void> {
  const { nodes, oracle } = fleet;
  const eventually = async (property: string, subject: string, succeeds: () => Promise<unknown>) => {
    for (const end = world.time.now() + RECOVERY_MS; !(await succeeds()); await world.sleep(3_000))
      if (world.time.now() > end) world.fail(property, `${subject} does not`);
    world.count(property);
  };
  await world.within(RECOVERY_MS, 'each node starts', () => nodes.find((node) => !fleet.host(node)));
  // This check comes first, because a request could wake a transaction that has failed to resume by itself.
  await checkRest(fleet);
  const addresses = callers.addresses.filter((address) => address.startsWith('stock'));
  await Promise.all([
    ...nodes.map((node) =>
      eventually('each node commits', node, async () => (await callers.run(node, { addresses })) === 'commit'),
    ),
    ...[...callers.unanswered].map((order) =>
      eventually('a repeated key gets an answer', `${order.key}`, () => callers.run(random.pick(nodes), order)),
    ),
  ]);
  callers.unanswered.clear();
  const commits = [...oracle.transactions.values()].filter(({ outcome }) => outcome?.decision === 'commit');
  const { id } = random.pick(commits);
  const node = random.pick(nodes);
  const isKnown = await callers.status(node, id);
  if (!oracle.keys.mayHaveExpired(id)) world.check('status knows a commit', !isKnown && `${node} does not know ${id}`);
  await checkRest(fleet);
}

async function checkRest(fleet: Fleet): Promise<void> {
  const { world, nodes, calls } = fleet;
  let isAtRest = false;
  // The end of one orphan lets the next dead waiter take its row.
  const operate = async () => {
    for (; !isAtRest; await world.sleep(500)) await abortOrphans(fleet);
  };
  const operator = world.time.setTimer(() => world.background(operate), 0.8 * RECOVERY_MS);
  await world.within(RECOVERY_MS, 'no lock stays', () => heldLock(fleet) ?? (calls.underWay > 0 && 'calls go on'));
  operator.cancel();
  isAtRest = true;
  await world.within(RECOVERY_MS, 'nothing stays in doubt', () => {
    const listed = nodes.flatMap(
      (node) =>
        fleet
          .host(node)
          ?.inDoubt()
          .map((each) => ({ node, ...each })) ?? [],
    );
    return listed.length > 0 && JSON.stringify(listed.slice(0, 4));
  });
}

/** After `keyTtlMs`, a disk may keep one row for itself, and two for each start of a process. The store keeps none. */
async function checkErasure({ world, fleet }: Stage): Promise<void> {
  const { nodes, plan, oracle, store } = fleet;
  // A late message may still create a row, which then has its own `keyTtlMs`.
  await world.sleep(LATE_MS);
  for (const node of nodes) fleet.moveClock(node, 3 * plan.keyTtlMs + 12 * CLOCK_ERROR_MS);
  // After a takeover or a failed write, a record lasts a day.
  store.clockErrorMs = Math.max(plan.keyTtlMs, 86_400_000);
  await world.within(5 * RECOVERY_MS, 'rows are erased', () => {
    if (store.rows.size > 0) return `the store has ${[...store.rows.keys()]}`;
    const ids = [...oracle.transactions.keys(), 'order#'];
    for (const node of nodes) {
      const rows = world.disk(node).rows();
      if (rows.length > 1 + 2 * fleet.starts || rows.some((row) => ids.some((id) => row.includes(id))))
        return `${node} has ${rows.length} rows: ${rows.slice(0, 20).join(', ')}`;
    }
    return undefined;
  });
  await checkRest(fleet);
}
