import type { Entities } from '@synod/entities';
import type { RandomStream } from '@synod/protocol/internal/values';
import { EntityNemesis } from '../entities/nemesis.ts';
import { type RunResult, SimulatedWorld, STOPS, type WorldOptions } from '../world.ts';
import { BankFleet } from './fleet.ts';
import { DEADLINE_MS, OPENING_BALANCE } from './machines.ts';
import { countMoney } from './oracle.ts';
import type { BankPlan, Incident } from './plan.ts';

export const REQUIRED = ['completed transfer', 'refunded transfer', 'resent message', 'failover that loses commits'];

const ACCOUNTS = ['ann', 'bob', 'cy', 'di', 'ed', 'flo', 'gus', 'hal'];
const AT_REST = ['open', 'completed', 'refunded', undefined];

/** The time within which all transfers end after a round's incidents, in milliseconds. */
const SETTLE_MS = 600_000;

export async function runPlan(plan: BankPlan, print?: WorldOptions['print']): Promise<RunResult> {
  const world = new SimulatedWorld({ seed: plan.seed, links: plan.links, print });
  const fleet = new BankFleet(world, plan);
  const random = world.random('bank');
  const nemesis = new EntityNemesis(fleet);
  const begin = (incident: Incident) => world.sleep(3_000).then(() => cause(incident, fleet, nemesis, random));
  await fleet.run(async () => {
    await Promise.all(ACCOUNTS.map((id) => insist(fleet, (accounts) => accounts.get(id).getOrCreate(undefined))));
    world.background(async () => {
      for (; ; await world.sleep(500)) checkSum(fleet, false);
    });
    for (const name of ['account', 'transfer']) world.background(() => operate(fleet, name));
    for (const incidents of plan.incidents) await runRound(fleet, random, Promise.all(incidents.map(begin)));
  });
  const ended = fleet.database.rows.filter(({ status }) => status === 'done');
  for (const { states } of ended) world.count(`${states} transfer`);
  if (ended.length === 0) world.fail('a run checks something', 'no transfer has ended');
  return world.result;
}

function checkSum({ world, database, ledger }: BankFleet, isSettled: boolean): void {
  const money = countMoney(database.rows, ledger, isSettled);
  const excess = Object.values(money).reduce((sum, each) => sum + each) - ACCOUNTS.length * OPENING_BALANCE;
  for (const [place, dollars] of Object.entries(money)) if (dollars > 0) world.count(`sum with money in ${place}`);
  world.check('the sum stays the same', excess !== 0 && `it is off by ${excess}: ${JSON.stringify(money)}`);
}

async function insist(fleet: BankFleet, call: (accounts: Entities) => Promise<unknown>): Promise<void> {
  while (!(await fleet.attempt('account', call))) await fleet.world.sleep(1_000);
}

async function operate(fleet: BankFleet, name: string): Promise<void> {
  const count = () => fleet.world.count('resent message');
  for (; ; await fleet.world.sleep(5_000))
    await fleet.attempt(name, async (kind) => {
      for await (const { key } of kind.keptMessages.list()) await kind.keptMessages.resend(key).then(count);
      for await (const { id } of kind.list({ status: 'parked' })) await kind.get(id).resume();
    });
}

/** Orders transfers at a falling rate until `incidents` have ended, and then waits for the end of each. */
async function runRound(fleet: BankFleet, random: RandomStream, incidents: Promise<unknown>): Promise<void> {
  const { world, database } = fleet;
  const orders = new Set<(accounts: Entities) => Promise<unknown>>();
  const hasEnded = incidents.then(() => true);
  do {
    // Each version uses other accounts, so that some sleep through it.
    const active = ACCOUNTS.filter((_, at) => at % 3 !== fleet.version % 3);
    const id = `t${world.time.now().toFixed(0)}`;
    const from = random.pick(active);
    const to = random.pick([...active, 'nobody']);
    const event = { type: 'TRANSFER', id, ref: id, from, to, dollars: random.integer(2, 99) };
    const order = (accounts: Entities) => accounts.get(from).send(event, { key: id });
    orders.add(order);
    if (random.chance(0.2)) void fleet.attempt('account', (accounts) => accounts.get(from).send({ type: 'FREEZE' }));
    void fleet.attempt('account', order);
  } while (!(await Promise.race([hasEnded, world.sleep(random.between(1, 800 + 100 * orders.size))])));
  await incidents;
  // The outside bank may have got the fee of an order that a failover has lost.
  for (const order of orders) world.background(() => insist(fleet, order).then(() => orders.delete(order)));
  await world.within(SETTLE_MS, 'each transfer ends', () => {
    const busy = database.rows.find(({ states, wakeAt }) => wakeAt === 0 || !AT_REST.includes(states[0]));
    return busy ? `${busy.id} is ${busy.status} in "${busy.states}"` : orders.size > 0 && `${orders.size} orders fail`;
  });
  checkSum(fleet, true);
}

async function cause(incident: Incident, fleet: BankFleet, nemesis: EntityNemesis, random: RandomStream) {
  const { world, database, version, nodes } = fleet;
  const deploy = async (next: number, firstMigration = 1, some = nodes) => {
    Object.assign(fleet, { version: next, firstMigration });
    for (const node of some) await fleet.restart([node], random.pick(STOPS));
    await world.sleep(3_000);
  };
  world.count(`incident: ${incident}`);
  world.note(`incident: ${incident}`);
  switch (incident) {
    case 'storm':
      return nemesis.storm();
    case 'failovers':
      for (let left = 5; left > 0; left--) {
        await world.sleep(random.between(0, 3_000));
        await database.failOver(random.pick([0, 50, 500, 2_000, 6_000]), () => random.between(0, 1_000));
      }
      return;
    case 'downtime':
      return world.sleep(random.between(0, 2 * DEADLINE_MS)).then(nemesis.inject('restart of all nodes', ''));
    case 'new version':
      return deploy(version + 1);
    case 'rollback':
      await deploy(version + 1, 1, nodes.slice(0, 1));
      await deploy(version, 1, nodes.slice(0, 1));
      return deploy(version + 2);
    case 'forgotten migration':
      await deploy(version + 1);
      await deploy(version + 2, version + 1);
      return deploy(version + 2);
  }
}
