import { recoverStore } from '@synod/entities/replicated';
import type { RandomStream } from '@synod/protocol/internal/values';
import type { Incarnation, SimulatedWorld } from '../world.ts';
import { ANSWER_MS, type Callers } from './callers.ts';
import type { Fleet } from './fleet.ts';
import { eventOf, type JournalInput, type Task } from './machine.ts';
import type { EntityNemesis } from './nemesis.ts';
import type { Drill, EntityFault } from './plan.ts';
import { LASTING, type Traffic } from './traffic.ts';

/** The parts of a run. */
export interface Stage {
  readonly world: SimulatedWorld;
  readonly random: RandomStream;
  readonly fleet: Fleet;
  readonly callers: Callers;
  readonly traffic: Traffic;
  readonly nemesis: EntityNemesis;
}

/** The time within which an entity that harms its processes is parked, in milliseconds. */
const PARKED_MS = 600_000;

/** The time within which a request is answered if it has nothing to wait for, in milliseconds. */
const AT_ONCE_MS = 2_000;

/** The most promises that a backlog of timers may start at once. */
const MAX_BACKLOG = 100;

/** The warnings of an instance that gives up its shards. Logs omit repeats, so one from an earlier fault counts too. */
const REASONS = ['ENTITY_STORE_UNAVAILABLE', 'ENTITY_UNREACHABLE', 'ENTITY_REPLICA_BEHIND'];

/** Checks that each of `nodes` can write to each lasting entity. */
export async function checkService(
  { callers, fleet }: Stage,
  property: string,
  nodes = fleet.plan.nodes,
): Promise<void> {
  await Promise.all(nodes.flatMap((node) => LASTING.map((id) => callers.succeeds(property, callers.send(id), [node]))));
}

async function createSome({ callers }: Stage, prefix: string, count: number, input?: Partial<JournalInput>) {
  const ids = Array.from({ length: count }, () => callers.name(prefix));
  await Promise.all(ids.map((id) => callers.succeeds('an entity is created', callers.getOrCreate(id, input))));
  return ids as [string, ...string[]];
}

const send = ({ callers }: Stage, id: string, task: Partial<Task> = {}) =>
  callers.succeeds('an event is accepted', callers.send(id, { note: callers.name(), ...task }));

/** Checks that the list for `query` has all `ids` within `ms`. */
async function checkListed({ callers, world }: Stage, property: string, query: object, ids: string[], ms = ANSWER_MS) {
  for (const end = world.time.now() + ms; ; await world.sleep(2_000)) {
    const listed = await callers.list(query, ms);
    const missing = ids.find((id) => !listed.some((each) => each.id === id));
    if (!missing || world.time.now() > end)
      return world.check(property, missing && `the list of ${JSON.stringify(query)} lacks ${missing}`);
  }
}

async function outage(stage: Stage): Promise<void> {
  const { fleet, random, nemesis, world } = stage;
  const [node, ...others] = random.shuffle(fleet.plan.nodes) as [string, ...string[]];
  const faults: EntityFault[] = fleet.plan.store === 'database' ? ['node without store'] : ['full disk', 'hung disk'];
  // Of two instances that cannot reach each other, either may keep the shards.
  if (others.length > 1) faults.push('unreachable node');
  const fault = random.pick<EntityFault>([...faults, 'restart of one node', 'failing reads']);
  const { kinds, logged } = await fleet.pick([node]);
  const hasShards = () => [...kinds.values()].some((kind) => kind.status().shards > 0);
  const hadShards = hasShards();
  const repair = nemesis.inject(fault, node);
  await world.sleep(random.between(0, 10_000));
  const property = 'entities answer while one node is faulty';
  await checkService(stage, property, others);
  await Promise.all(LASTING.map((id) => stage.callers.succeeds(property, stage.callers.read(id), others)));
  if (fault !== 'restart of one node' && hadShards && !hasShards())
    await world.within(
      ANSWER_MS,
      'an instance logs why it gives up its shards',
      () => !REASONS.some((code) => logged.has(code)) && `${node} is silent`,
    );
  await repair?.();
}

async function handOver(stage: Stage): Promise<void> {
  const { fleet, callers, random, world } = stage;
  const jobs = (await createSome(stage, 'payment', 6)).map((id) => ({
    id,
    job: { note: callers.name('job'), ms: random.between(500, 3_000) },
  }));
  await Promise.all(jobs.map(({ id, job }) => send(stage, id, { job })));
  await fleet.restart([random.pick(fleet.plan.nodes)], 'graceful stop');
  await world.sleep(3_000);
  for (const { id, job } of jobs) {
    await send(stage, id);
    const starts = fleet.app.starts.get(job.note);
    world.check('a hand-over lets promises finish', starts !== 1 && `that of ${id} started ${starts} times`);
  }
}

async function deploy({ fleet, random, world }: Stage, version: number): Promise<void> {
  fleet.version = version;
  for (const node of random.shuffle(fleet.nodes)) {
    await fleet.restart([node], random.chance(0.8) ? 'graceful stop' : 'crash');
    await world.sleep(random.between(0, 3_000));
  }
}

async function newVersion(stage: Stage): Promise<void> {
  const { callers, random, world, nemesis } = stage;
  const sleepers = await createSome(stage, 'sleeper', 4, { sleeps: true });
  const [unchanged] = await createSome(stage, 'unchanged', 1);
  const isStormy = random.chance(0.3);
  // If the only instance of the new version fails, that is a rollback.
  if (isStormy) callers.drillMayPark = (id) => id !== unchanged;
  await Promise.all([deploy(stage, 2), isStormy && nemesis.storm()]);
  await callers.succeeds('a read succeeds', callers.read(unchanged));
  if (random.chance(0.5)) await rollBack(stage, unchanged);
  await checkService(stage, 'entities answer after a deployment');
  for (const name of stage.fleet.app.kinds) {
    const result = await callers.succeeds('migrateAll succeeds', (instance) =>
      callers.call(instance, async () => instance.kinds.get(name)?.migrateAll()),
    );
    world.note(`migrateAll of ${name}: ${JSON.stringify(result)}`);
  }
  await checkListed(stage, 'migrateAll moves the timers of sleeping entities', { state: 'awake' }, sleepers);
}

async function rollBack(stage: Stage, unchanged: string): Promise<void> {
  const { callers, world, fleet } = stage;
  const [kept] = await createSome(stage, 'stranded', 1);
  const [deleted] = await createSome(stage, 'stranded', 1);
  callers.drillMayPark = (id) => id !== unchanged;
  await deploy(stage, 1);
  await callers.succeeds('a read does not prevent a rollback', callers.send(unchanged));
  for (const attempt of [callers.send(kept), callers.read(kept)])
    await callers.succeeds('a stranded entity fails at once', async (instance) => {
      const end = world.time.now() + AT_ONCE_MS;
      const { error = { code: 'no error', message: kept, definite: false } } = await attempt(instance);
      return error.code === 'ENTITY_PARKED' && world.time.now() < end ? {} : { error };
    });
  await checkListed(stage, 'a stranded entity is listed', { status: 'parked' }, [kept]);
  await callers.succeeds('a stranded entity can be deleted', callers.delete(deleted), fleet.plan.nodes);
  await deploy(stage, 2);
  await callers.succeeds('a stranded entity goes on with its version', callers.send(kept));
}

async function harmfulEntity(stage: Stage): Promise<void> {
  const { callers, fleet, random, world } = stage;
  const [id, ...neighbours] = await createSome(stage, 'worker', 5);
  const crashAfter = (ms: number, incarnation: Incarnation) =>
    world.background(() => world.sleep(ms).then(() => fleet.stop(incarnation, 'crash')));
  const harms = {
    'entity that keeps throwing'() {
      throw new Error('simulated failure of every start');
    },
    'entity that kills its process': (incarnation: Incarnation) => crashAfter(random.pick([0, 300]), incarnation),
    'entity that blocks its process'(incarnation: Incarnation) {
      incarnation.process.pause(10_000);
      // A liveness probe ends the process.
      crashAfter(9_000, incarnation);
    },
  };
  const [name, harm] = random.pick(Object.entries(harms));
  const job = () => ({ job: { note: callers.name('job'), ms: 4_000 } });
  world.count(name);
  world.note(`${id} is an ${name}`);
  await Promise.all(neighbours.map((each) => send(stage, each, job())));
  callers.drillMayPark = (each) => each === id;
  const isThrowing = harm === harms['entity that keeps throwing'];
  // A callback that throws in the step of an event would only refuse that event.
  const task = {
    timer: { ms: 500, task: { note: callers.name('timer'), ...(isThrowing ? { listens: true } : job()) } },
  };
  fleet.app.harms.set(id, harm);
  await send(stage, id, task);
  await checkListed(stage, 'a harmful entity is parked', { status: 'parked' }, [id], PARKED_MS);
  await checkService(stage, 'the neighbours of a harmful entity go on');
  await send(stage, random.pick(neighbours), { messages: [{ to: id, task: { note: callers.name('message') } }] });
  fleet.app.harms.delete(id);
  await callers.succeeds('a parked entity can be resumed', callers.resume(id));
}

/** Many entities send through one relay, whose messages together are larger than a row. */
async function congestion(stage: Stage): Promise<void> {
  const { callers, random, nemesis, fleet, world } = stage;
  const [source] = await createSome(stage, 'source', 1);
  const relay = callers.name('relay');
  const sink = callers.name('sink');
  const message = (to: string, task: Partial<Task>) => ({
    to,
    creates: true,
    task: { note: callers.name('message'), ...task },
  });
  const branch = () =>
    message(callers.name('branch'), { messages: [message(relay, { messages: [message(sink, { bytes: 100_000 })] })] });
  const repair = nemesis.inject(random.pick(fleet.plan.faults), random.pick(fleet.plan.nodes), 5_000);
  await Promise.all([
    send(stage, source, { messages: Array.from({ length: 16 }, branch) }),
    world.sleep(5_000).then(repair),
  ]);
}

async function backlog(stage: Stage): Promise<void> {
  const { callers, fleet, world } = stage;
  // The last letter of an id decides its kind, and each kind has its own limit.
  const jobs = Array.from({ length: MAX_BACKLOG + 10 }, () => ({
    id: `${callers.name('bill')}a`,
    job: { note: callers.name('job'), ms: 1_000 },
  }));
  await Promise.all(
    jobs.map(async ({ id, job }) => {
      await callers.succeeds('an entity is created', callers.getOrCreate(id));
      await send(stage, id, { timer: { ms: 5_000, task: { note: callers.name('timer'), job } } });
    }),
  );
  const start = fleet.hold('a', 'crash');
  await world.sleep(20_000);
  await start();
  const started = () => jobs.filter(({ job }) => fleet.app.starts.has(job.note)).length;
  await world.within(ANSWER_MS, 'overdue timers fire', () => started() === 0 && 'none has');
  await world.sleep(500);
  world.check('a backlog starts a limited number of promises', started() > MAX_BACKLOG && `${started()} run at once`);
}

async function noSpace(stage: Stage): Promise<void> {
  const { callers, nemesis, world } = stage;
  const [id] = await createSome(stage, 'transient-reminder', 1);
  await send(stage, id, {
    timer: {
      ms: 1_000,
      task: {
        note: callers.name('timer'),
        messages: [{ to: id, task: { note: callers.name('message'), bytes: 2_000 } }],
      },
    },
  });
  const repair = nemesis.inject('full disk', 'a');
  await world.sleep(5_000);
  await Promise.all([id, ...LASTING].map((each) => callers.succeeds('a full disk allows reads', callers.read(each))));
  await callers.succeeds('a full disk allows a delete', callers.delete(id));
  repair?.();
}

/** One or two of three nodes lose their disks. After two, the store is recovered as the manual says. */
async function emptyDisks({ callers, fleet, random, world }: Stage): Promise<void> {
  const [survivor, ...peers] = random.shuffle(fleet.plan.nodes) as [string, ...string[]];
  const lost = peers.slice(random.integer(0, 1));
  const erase = (node: string) => {
    const start = fleet.hold(node, 'power failure');
    world.erase(node);
    return start;
  };
  // All nodes must have become voters, and have received all steps.
  // A copy of the table that has met a full disk pauses for a minute.
  await world.sleep(fleet.instances.get(survivor)?.logged.has('ENTITY_REPLICA_BEHIND') ? 65_000 : 5_000);
  for (const start of lost.map(erase)) await start();
  await world.sleep(8_000);
  if (lost.length === 1) return;
  await Promise.all(LASTING.map(async (id) => callers.read(id)(await fleet.pick())));
  const starts = [fleet.hold(survivor, 'crash'), ...lost.map(erase)];
  const script = await world.start(survivor, { hasTransport: false });
  for (const name of fleet.app.kinds) await recoverStore({ system: script.system, name, peers });
  await world.stop(script, 'graceful stop', ANSWER_MS);
  world.count('recovery from one node');
  for (const start of starts) await start();
  await world.sleep(8_000);
}

async function lockedRow(stage: Stage): Promise<void> {
  const { callers, fleet, world } = stage;
  const [id, ...others] = await createSome(stage, 'cart', 7);
  const end = world.time.now() + 25_000;
  fleet.database.locked.add(id);
  const use = async (each: string) => {
    let waitedMs = 0;
    while (world.time.now() < end) {
      const begun = world.time.now();
      await callers.send(each)(await fleet.pick());
      if (world.time.now() - begun > AT_ONCE_MS) waitedMs += world.time.now() - begun;
      await world.sleep(2_000 - (world.time.now() % 2_000) + 1);
    }
    if (each !== id)
      world.check(
        'a locked row delays only its entity',
        waitedMs > 10_000 && `${each} waited for ${Math.round(waitedMs)} ms`,
      );
  };
  await Promise.all([id, ...others].map(use));
  fleet.database.locked.delete(id);
  await send(stage, id);
}

async function unreadableRow(stage: Stage): Promise<void> {
  const { callers, fleet } = stage;
  const [id] = await createSome(stage, 'transient-damaged', 1);
  await send(stage, id, { job: { note: callers.name('job'), ms: 3_600_000 } });
  callers.drillMayPark = (each) => each === id;
  const restarted = fleet.restart(fleet.plan.nodes, 'crash');
  await stage.world.sleep(40);
  fleet.database.damage(id);
  await restarted;
  await checkService(stage, 'an unreadable row affects only its entity');
  await checkListed(stage, 'an unreadable row is listed', { status: 'parked' }, [id]);
  await callers.succeeds('an unreadable row can be deleted', callers.delete(id));
  await callers.succeeds('an entity is created', callers.getOrCreate(id));
}

/** The database loses a step, and the app repeats its request. The oracle does not see the first answer. */
async function restoredBackup(stage: Stage): Promise<void> {
  const { callers, fleet, world, random } = stage;
  const [id] = await createSome(stage, 'invoice', 1);
  const task = { note: callers.name() };
  const repeat = callers.send(id, task);
  const restore = fleet.database.backUp();
  await callers.succeeds('an event is accepted', (instance) =>
    callers.call(instance, () => fleet.entity(instance, id).send(eventOf(task, 1), { key: task.note })),
  );
  restore();
  await world.sleep(random.pick([0, 3_000]));
  await callers.succeeds('an event is accepted', repeat);
  await fleet.restart(fleet.plan.nodes, 'crash');
  await callers.succeeds('a read succeeds', callers.read(id));
}

const withTraffic = (meanMs: number, round: (stage: Stage) => Promise<void>) => (stage: Stage) =>
  stage.traffic.during(meanMs, () => round(stage));

export const ROUNDS: Record<Drill | 'storm', (stage: Stage) => Promise<void>> = {
  storm: withTraffic(200, ({ nemesis }) => nemesis.storm()),
  'outage of one node': withTraffic(700, outage),
  'hand-over': withTraffic(500, handOver),
  'new version': withTraffic(600, newVersion),
  'harmful entity': withTraffic(3_000, harmfulEntity),
  congestion,
  'backlog of timers': backlog,
  'no space': withTraffic(700, noSpace),
  'empty disks': emptyDisks,
  'locked row': lockedRow,
  'unreadable row': withTraffic(700, unreadableRow),
  'restored backup': restoredBackup,
};
