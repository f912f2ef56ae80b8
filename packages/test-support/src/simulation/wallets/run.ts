import type { RandomStream } from '@synod/protocol/internal/values';
import { judgeWallets, WALLET_OPERATIONS, type WalletCoverage } from '@synod/torture/wallets/judge';
import type { WalletHoldings } from '@synod/torture/wallets/records';
import { type TellerSurroundings, Tellers } from '@synod/torture/wallets/tellers';
import { readWallets, WALLET } from '@synod/torture/wallets/wallet';
import { EntityNemesis } from '../entities/nemesis.ts';
import type { Repair } from '../faults.ts';
import { type RunResult, SimulatedWorld, STOPS, type WorldOptions } from '../world.ts';
import { hasStoredResult, WalletFleet } from './fleet.ts';
import { INCIDENTS, type Incident, type WalletPlan } from './plan.ts';
import { TransientError } from './tables.ts';

export const COVERING_RUNS = 15;
export const REQUIRED = [
  ...Object.values(WALLET_OPERATIONS),
  ...INCIDENTS.map((incident) => `incident: ${incident}`),
  ...STOPS,
  'failover that loses commits',
  'refused commit of SQL',
  'commit of SQL without an answer',
  'commit of SQL after its failure',
];

/** The time within which all work ends after a round's incidents, in milliseconds. */
const SETTLE_MS = 300_000;

export async function runPlan(plan: WalletPlan, print?: WorldOptions['print']): Promise<RunResult> {
  const world = new SimulatedWorld({ seed: plan.seed, links: plan.links, print });
  const fleet = new WalletFleet(world, plan);
  const random = world.random('rounds');
  const nemesis = new EntityNemesis(fleet);
  const tellers = new Tellers(surroundingsOf(fleet), plan.seed);
  await fleet.run(async () => {
    await fleet.pick();
    for (const incidents of plan.incidents) {
      const hasEnded = Promise.all(incidents.map((each) => cause(each, fleet, nemesis, random))).then(() => true);
      const orders: Promise<void>[] = [];
      do orders.push(tellers.order());
      while (!(await Promise.race([hasEnded, world.sleep(random.between(1, 400 + 30 * orders.length))])));
      await Promise.all(orders);
      await world.within(SETTLE_MS, 'all work ends', () => unfinishedWork(fleet));
    }
    await judge(fleet, tellers);
  });
  return world.result;
}

/** The app has its own connection to the database, and needs no host. */
function surroundingsOf(fleet: WalletFleet): TellerSurroundings {
  const { world, tables, plan } = fleet;
  const travel = () => world.sleep(plan.links.roundTripMs);
  return {
    sleep: (ms) => world.sleep(ms),
    request: (id, event) => fleet.attempt(WALLET, (wallets) => wallets.get(id).send(event)),
    async transact(work) {
      const { execute, commit } = tables.begin();
      try {
        if (!(await work({ query: (text, values) => travel().then(() => execute(text, values)) })))
          return 'rolled back';
        commit();
        return 'committed';
      } catch (error) {
        if (error instanceof TransientError) return 'rolled back';
        throw error;
      }
    },
  };
}

/** This check wakes no wallet, so the hosts must finish their work unprompted. */
function unfinishedWork({ database, tables, openTransactions }: WalletFleet): string | undefined {
  const busy = database.rows.find(({ states }) => states.includes('paying'));
  if (busy) return `${busy.id} is ${busy.status} in "paying"`;
  if (tables.inbox[0]) return `${tables.inbox.length} rows stay in the inbox, the first for ${tables.inbox[0].id}`;
  const host = [...openTransactions.values()].find(({ process }) => !process.isDead);
  return host && `${host.node} keeps a transaction open`;
}

async function judge(fleet: WalletFleet, { transactions, payouts }: Tellers): Promise<void> {
  const { world, database, tables } = fleet;
  const storedResults = database.rows.filter(hasStoredResult).length;
  const reads: WalletHoldings[] = [];
  world.background(async () => {
    while (!(await fleet.attempt(WALLET, async (kind) => reads.push(await readWallets(kind)))))
      await world.sleep(1_000);
  });
  await world.within(SETTLE_MS, 'the wallets can be read', () => reads.length === 0 && 'each read has failed');
  const { problems, covered } = judgeWallets({
    ...(reads[0] as WalletHoldings),
    transactions,
    payouts,
    ledger: tables.ledger,
    inboxRows: tables.inbox.length,
    storedResults,
    isLossy: database.timeline > 0,
  });
  for (const [key, name] of Object.entries(WALLET_OPERATIONS))
    world.counts[name] = covered[key as keyof WalletCoverage];
  for (const { rule, text } of problems) {
    world.note(`problem: ${text}`);
    world.fail(rule, text);
  }
}

function obscureCommits({ storeCalls }: WalletFleet, random: RandomStream): Repair {
  const lateNodes = new Set<string>();
  return storeCalls.inject((node, method) => {
    // A late commit of SQL races with its host's next write.
    if (method === 'commit' && lateNodes.delete(node)) return random.pick(['slow', 'late'] as const);
    if (method === 'updateOwnership' || !random.chance(method === 'sql commit' ? 0.7 : 0.03)) return false;
    const fault = random.pick(['lost', 'late', 'late', 'slow'] as const);
    if (method === 'sql commit' && fault === 'late') lateNodes.add(node);
    return fault;
  });
}

async function cause(incident: Incident, fleet: WalletFleet, nemesis: EntityNemesis, random: RandomStream) {
  const { world, database, nodes } = fleet;
  const wait = (mostMs: number) => world.sleep(random.between(0, mostMs));
  const repeat = async (fault: (node: string) => unknown) => {
    for (let left = 4; left > 0; left--) await wait(5_000).then(() => fault(random.pick(nodes)));
  };
  const noticeMs = () => random.between(0, 1_000);
  await world.sleep(2_000);
  world.count(`incident: ${incident}`);
  world.note(`incident: ${incident}`);
  switch (incident) {
    case 'storm':
      return nemesis.storm();
    case 'kills':
      return repeat((node) => fleet.restart([node], random.pick(STOPS)));
    case 'pauses':
      return repeat((node) => nemesis.inject('pause', node, random.between(0, 12_000)));
    case 'unclear commits':
      return world.sleep(15_000).then(obscureCommits(fleet, random));
    case 'database restarts':
      return repeat(async (node) => {
        await database.failOver(0, noticeMs);
        await wait(random.pick([0, 3_000])).then(nemesis.inject('store outage', node));
      });
    case 'failovers':
      return repeat(() => database.failOver(random.pick([50, 500, 2_000, 6_000]), noticeMs));
    case 'downtime':
      return wait(20_000).then(nemesis.inject('restart of all nodes', ''));
  }
}
