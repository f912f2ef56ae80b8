import type { Entities } from '@synod/entities';
import type { RandomStream } from '@synod/protocol/internal/values';
import { EntityNemesis } from '../entities/nemesis.ts';
import { type RunResult, SimulatedWorld, STOPS, type WorldOptions } from '../world.ts';
import { BillingFleet } from './fleet.ts';
import { CARD } from './machines.ts';
import { handleParked } from './parked.ts';
import type { Incident, SubscriptionPlan } from './plan.ts';
import { readOnOldInstances } from './readers.ts';
import { type Mistake, PERIOD_MS, type Shape, waitsOf } from './releases.ts';
import { Webhooks } from './webhooks.ts';

export const REQUIRED = [
  ...[
    'repeated charge',
    'hanging charge',
    'parked with a receipt',
    'webhook after the last period',
    'log: CONTEXT_DROPPED',
    'log: ENTITY_STRANDED',
    'an old instance refuses a read',
  ],
  ...[
    'a deadline stays in place',
    'a schedule stays in place',
    'a declared drop is erased',
    'a context fits its schema',
    'a context fits its shape',
  ],
  ...['a key with another event is refused', 'a joining host aborts no charge', 'a charge gets its whole time'],
];

/** The number of subscriptions that never end. */
const LASTING = 5;

/** The time within which the due periods are charged after a round's incidents, in milliseconds. */
const SETTLE_MS = 300_000;

interface Stage {
  readonly fleet: BillingFleet;
  readonly nemesis: EntityNemesis;
  readonly webhooks: Webhooks;
  readonly random: RandomStream;
}

export async function runPlan(plan: SubscriptionPlan, print?: WorldOptions['print']): Promise<RunResult> {
  const world = new SimulatedWorld({ seed: plan.seed, links: plan.links, print });
  const fleet = new BillingFleet(world, plan);
  const random = world.random('billing');
  const webhooks = new Webhooks(fleet);
  const stage = { fleet, random, webhooks, nemesis: new EntityNemesis(fleet) };
  await fleet.run(async () => {
    world.count(`seed with the store "${plan.store}"`);
    const all = [...plan.ending, ...Array<number>(LASTING).fill(Infinity)];
    for (const [at, periods] of all.entries()) {
      const terms = { id: `s${at}`, startsAt: Math.floor(fleet.now), periods };
      fleet.oracle.sign(terms);
      await webhooks.deliver(terms, 'signup');
      await world.sleep(random.between(0, PERIOD_MS / all.length));
    }
    if (fleet.plan.hasJob) await insist(fleet, (jobs) => jobs.get('job').getOrCreate(undefined), 'job');
    world.background(() => webhooks.run());
    for (const incidents of plan.incidents) {
      fleet.logged.clear();
      await Promise.all(incidents.map((incident) => cause(incident, stage)));
      await settle(stage);
    }
    await world.sleep(PERIOD_MS);
    await settle(stage);
  });
  if (!world.counts['charged period']) world.fail('a run checks something', 'no period was charged');
  return world.result;
}

/** Repeats a call until it succeeds. */
async function insist(
  fleet: BillingFleet,
  call: (kind: Entities) => Promise<unknown>,
  name = 'subscription',
): Promise<void> {
  const { world } = fleet;
  const timer = world.time.setTimer(() => world.fail('a request succeeds', `${call} does not`), SETTLE_MS);
  while (!(await fleet.attempt(name, call))) await world.sleep(1_000);
  timer.cancel();
}

async function idsOf(listed: AsyncIterable<{ id: string }>): Promise<string[]> {
  const ids = [];
  for await (const { id } of listed) ids.push(id);
  return ids;
}

/** Checks the subscriptions once all hosts run the last version, which is correct. */
async function settle({ fleet, random }: Stage): Promise<void> {
  const { world, oracle } = fleet;
  world.note('the incidents have ended');
  for (const node of fleet.nodes) await fleet.pick([node]);
  if (fleet.hasMistake)
    await insist(fleet, async (kind) => {
      for (const id of await idsOf(kind.list({ status: 'parked' }))) await kind.get(id).resume();
    });
  await checkEntities(fleet);
  if (random.chance(0.3)) await migrateAll(fleet);
  // A fixed delay never catches up, so it must only charge the next period.
  const now = fleet.now;
  const isFixed = fleet.releases.shapeOf().form === 'fixed';
  const charged = new Map(oracle.overdue(now).map(({ id, invoices }) => [id, invoices.length]));
  await world.within(SETTLE_MS, 'each due period is charged', () => {
    const late = oracle.overdue(now).find(({ id, invoices }) => !isFixed || charged.get(id) === invoices.length);
    return late && `${late.id} has paid only ${late.invoices.length}`;
  });
  await checkEntities(fleet);
  if (fleet.plan.hasJob) await checkJob(fleet);
  fleet.hasMistake = false;
}

async function migrateAll(fleet: BillingFleet): Promise<void> {
  const { world, plan, database, releases } = fleet;
  await insist(fleet, async (kind) => {
    const { failed } = await kind.migrateAll();
    world.check('a correct version is not refused', failed > 0 && `migrateAll fails for ${failed}`);
  });
  if (plan.store !== 'database' || releases.shapeOf().hasCard) return;
  const row = database.rows.find(({ data }) => Buffer.from(data).includes(CARD));
  world.check('a declared drop is erased', row && `the row ${row.id} has the card`);
}

/** Reads the job until it has made up for its downtime. */
async function checkJob(fleet: BillingFleet): Promise<void> {
  const { world, oracle, now } = fleet;
  let dueAt = 0;
  const read = async (jobs: Entities) => {
    const job = await jobs.get('job').getSnapshot();
    dueAt = job?.waiting.timers[0]?.dueAt ?? Infinity;
    oracle.checkJob(job?.context.times ?? [], dueAt);
  };
  for (; dueAt < now; await world.sleep(1_000)) {
    await insist(fleet, read, 'job');
    world.check('a schedule goes on', fleet.now - now > SETTLE_MS && `its run is ${fleet.now - dueAt} ms overdue`);
  }
}

async function checkEntities(fleet: BillingFleet): Promise<void> {
  const { world, oracle } = fleet;
  const shape = fleet.releases.shapeOf();
  for (const account of oracle.accounts.values())
    await insist(fleet, async (kind) => {
      const { id, invoices, periods } = account;
      const credits = [...account.credits];
      const snapshot = await kind.get(id).getSnapshot();
      if (snapshot?.status !== 'active') {
        world.check('a correct version is not refused', snapshot?.status === 'parked' && `${id}: ${snapshot.error}`);
        return world.check('no subscription ends early', invoices.length < periods && `${id} is ${snapshot?.status}`);
      }
      const { context, value, waiting, revision } = snapshot;
      oracle.checkData(account, credits, shape, context);
      const wait = waitsOf(shape).find(({ name }) => name === value);
      if (wait && shape.form !== 'fixed')
        oracle.checkTimer(context, wait.before, waiting.timers[0]?.dueAt ?? Infinity, fleet.now);
      const list = kind.list({ state: value });
      const isMissing = !(await idsOf(list)).includes(id);
      if (revision === (await kind.get(id).getSnapshot())?.revision)
        world.check('a query follows renamed states', isMissing && `"${value}" lacks ${id}`);
    });
}

/** Replaces the processes of `nodes` one at a time, and lets the version run for a while. */
async function deploy({ fleet, random }: Stage, version: number, nodes = fleet.nodes): Promise<void> {
  const { world, releases } = fleet;
  const { shape, migration } = releases.all[version - 1] ?? {};
  world.note(`version ${version} is ${JSON.stringify({ shape, migration })}`);
  world.count(`deployment with ${shape?.form} delays`);
  fleet.version = version;
  for (const node of nodes) await fleet.restart([node], random.pick(STOPS));
  await world.sleep(random.between(0, random.pick([3_000, PERIOD_MS])));
}

/** Adds a correct version with some of the plan's changes. */
function develop({ fleet: { world, plan, releases }, random }: Stage, fix?: Partial<Shape>): number {
  const changes = random.shuffle(plan.changes).slice(0, random.integer(1, 3));
  for (const change of changes) world.count(`change: ${change}`);
  return releases.add({ ...releases.changed(changes), ...fix });
}

async function cause(incident: Incident, stage: Stage): Promise<void> {
  const { fleet, nemesis, random } = stage;
  const { world, releases, version } = fleet;
  world.count(`incident: ${incident}`);
  world.note(`incident: ${incident}`);
  switch (incident) {
    case 'storm':
      return nemesis.storm();
    case 'downtime':
      await world.sleep(random.between(0, 20_000));
      await world.sleep(random.between(0, 3 * PERIOD_MS)).then(nemesis.inject('restart of all nodes', ''));
      return;
    case 'new versions':
      for (let left = random.integer(1, 3); left > 0; left--) await deploy(stage, develop(stage));
      return;
    case 'rollback to a higher version':
      await deploy(stage, develop(stage));
      return deploy(stage, releases.add(releases.shapeOf(version)));
    case 'rollback':
      return rollBack(stage);
    case 'canary':
      await deploy(stage, develop(stage), fleet.nodes.slice(0, 1));
      await readOnOldInstances(fleet, 2 * PERIOD_MS);
      return deploy(stage, fleet.version, fleet.nodes.slice(1));
    case 'bug in onDone':
      return deployBug(stage);
    case 'congestion':
    case 'joining host':
      return slowDown(stage, incident === 'joining host');
    default:
      return makeMistake(stage, incident);
  }
}

function expectLog({ world, logged }: BillingFleet, codes: readonly string[]): Promise<void> {
  const problem = () => !codes.some((code) => logged.has(code)) && `no log has ${codes.join(' or ')}`;
  return world.within(SETTLE_MS, 'whatever waits or is dropped is logged', problem);
}

/** The codes of which the log must have one after a mistake, if the machine has neither shapes nor a schema. */
const SIGNS: Record<Mistake, readonly string[]> = {
  'forgotten field': ['ENTITY_PARKED'],
  'dropped field': ['CONTEXT_DROPPED'],
  // The restore fails if it has to compute a changed delay from the remains.
  'partial context': ['CONTEXT_DROPPED', 'ENTITY_PARKED'],
};

/** A schema parks what a migration has spoilt. It only warns of a field that was never stored. */
const SIGNS_OF_SCHEMA: typeof SIGNS = {
  'forgotten field': ['MACHINE_CHANGED', 'ENTITY_PARKED'],
  'dropped field': ['ENTITY_PARKED'],
  'partial context': ['ENTITY_PARKED'],
};

/** Deploys a wrong migration, and then its repair. Some subscriptions may sleep through it. */
async function makeMistake(stage: Stage, mistake: Mistake): Promise<void> {
  const { fleet, random } = stage;
  const { hasShapes, hasSchema } = fleet.plan;
  const [wrong, repaired] = fleet.releases.addMistake(mistake);
  fleet.hasMistake = true;
  await deploy(stage, wrong);
  // A fixed delay does not read the forgotten field.
  const isRead = mistake !== 'forgotten field' || fleet.releases.shapeOf().form !== 'fixed';
  if ((hasShapes || hasSchema || isRead) && random.chance(0.7)) {
    await expectLog(fleet, hasShapes ? ['ENTITY_PARKED'] : (hasSchema ? SIGNS_OF_SCHEMA : SIGNS)[mistake]);
    await fleet.world.sleep(random.between(0, PERIOD_MS));
  }
  await deploy(stage, repaired);
}

/** Deploys a version that fails on each receipt, and then a fix whose receipts have another form. */
async function deployBug(stage: Stage): Promise<void> {
  const { fleet, random } = stage;
  const { world, releases } = fleet;
  const version = releases.add({ ...releases.shapeOf(), bug: random.pick(['assignment', 'custom action'] as const) });
  fleet.hasMistake = true;
  await deploy(stage, version);
  await world.sleep(random.between(PERIOD_MS, 2 * PERIOD_MS));
  await handleParked(fleet, random, version);
  await world.sleep(random.between(0, PERIOD_MS));
  await deploy(stage, develop(stage, { bug: undefined, receipt: `paid${version}` }));
}

/** Returns to the earlier version, which strands the subscriptions that the newer one has stored. */
async function rollBack(stage: Stage): Promise<void> {
  const { fleet, random, webhooks } = stage;
  const { oracle, version } = fleet;
  await deploy(stage, develop(stage), fleet.nodes.slice(0, random.pick([1, Infinity])));
  // The hosts must not need a request to notice.
  webhooks.isPaused = true;
  // A fault may have restarted further nodes with the newer version.
  const newer = fleet.nodes.filter((node) => fleet.instances.get(node)?.version !== version);
  await deploy(stage, version, newer);
  if ([...oracle.accounts.values()].some((each) => each.version > version && each.periods === Infinity))
    await expectLog(fleet, ['ENTITY_STRANDED']);
  webhooks.isPaused = false;
  await deploy(stage, random.chance(0.5) ? version + 1 : develop(stage));
}

/** Lets the provider be slow for over a period, within the limit of an attempt. */
async function slowDown({ fleet, random }: Stage, joins: boolean): Promise<void> {
  const { world, nodes } = fleet;
  const join = joins && nodes.length > 1 ? fleet.hold(random.pick(nodes), 'graceful stop') : undefined;
  fleet.isReliable = true;
  // The shards of earlier restarts must have stopped moving.
  await world.sleep(PERIOD_MS);
  fleet.drill = join ? 'a joining host aborts no charge' : 'a charge gets its whole time';
  await world.sleep(PERIOD_MS / 2).then(join);
  await world.sleep(PERIOD_MS);
  fleet.drill = undefined;
  while (fleet.slowCalls > 0) await world.sleep(1_000);
  fleet.isReliable = false;
}
