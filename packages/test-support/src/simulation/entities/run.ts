import { type RunResult, SimulatedWorld, type WorldOptions } from '../world.ts';
import { ANSWER_MS, type Attempt, Callers } from './callers.ts';
import { checkService, ROUNDS, type Stage } from './drills.ts';
import { Fleet, READER, SCRIPT } from './fleet.ts';
import { checkStoredHistory } from './histories.ts';
import type { Task } from './machine.ts';
import { EntityNemesis } from './nemesis.ts';
import type { EntityPlan } from './plan.ts';
import { LASTING, TRAFFIC_IDS, Traffic } from './traffic.ts';

/** The time within which timers, promises and messages take effect after the faults have ended, in milliseconds. */
const WORK_MS = 120_000;

/** The longest time of a round, in milliseconds. */
const ROUND_MS = 1_200_000;

/** Runs the app of a plan through its rounds, until the first violation. */
export async function runPlan(plan: EntityPlan, print?: WorldOptions['print']): Promise<RunResult> {
  const world = new SimulatedWorld({ seed: plan.seed, links: plan.links, print });
  const fleet = new Fleet(world, plan);
  const callers = new Callers(fleet);
  const traffic = new Traffic(callers);
  const nemesis = new EntityNemesis(fleet);
  await fleet.run(() => runRounds({ world, fleet, callers, traffic, nemesis, random: world.random('rounds') }));
  if (!world.counts['a request takes effect once']) world.fail('a run checks something', 'no event took effect');
  return world.result;
}

async function runRounds(stage: Stage): Promise<void> {
  const { world, fleet, callers } = stage;
  const { store, features, rounds } = fleet.plan;
  for (const each of [`the store "${store}"`, ...features]) world.count(`seed with ${each}`);
  await Promise.all(LASTING.map((id) => callers.succeeds('an entity is created', callers.getOrCreate(id))));
  fleet.app.onHalt = (id) => world.background(() => resumeSoon(stage, id));
  for (const round of rounds) {
    const timer = world.time.setTimer(() => world.fail('a round ends', `"${round}" does not`), ROUND_MS);
    for (const node of fleet.nodes) await fleet.pick([node]);
    world.note(`round: ${round}`);
    world.count(`round: ${round}`);
    if (round === 'storm' && fleet.app.has('days between rounds')) fleet.skipDays(5);
    await ROUNDS[round](stage);
    world.note('the faults have ended');
    await checkRecovery(stage);
    callers.drillMayPark = () => false;
    fleet.app.halted.clear();
    timer.cancel();
  }
  if (!fleet.app.has('dead letters')) return;
  fleet.skipDays(100);
  await world.sleep(WORK_MS);
  await checkLetters(stage, 'a dead letter stays');
}

/** Waits until each stored step that has sent a message in vain has one dead letter. Nobody drops any. */
async function checkLetters({ world, fleet, callers }: Stage, property: string): Promise<void> {
  const expected = fleet.app.oracle.letters;
  for (const end = world.time.now() + WORK_MS; ; await world.sleep(1_000)) {
    const kept = await callers.letters();
    // The dead letter shows that its step is stored, so the oracle fails if that step is refused or lost.
    for (const note of kept) fleet.app.oracle.hadEffect(note);
    const wrong = expected.find((note) => kept.filter((each) => each === note).length !== 1);
    if (!wrong) return void (expected.length > 0 && world.count(property));
    if (world.time.now() > end) world.fail(property, `${wrong} does not have exactly one`);
  }
}

/** An operator resumes an entity that the error of an action has parked. */
async function resumeSoon({ world, callers }: Stage, id: string): Promise<void> {
  const nodes = callers.fleet.plan.nodes;
  await world.sleep(2_000);
  const resume = callers.resume(id);
  const attempt: Attempt = async (instance) => {
    const outcome = await resume(instance);
    return outcome.error?.code === 'ENTITY_NOT_FOUND' ? {} : outcome;
  };
  await callers.succeeds('an entity is resumed after the error of an action', attempt, nodes, ROUND_MS);
}

/** During faults, a crash may skip the action, or the undo of its step. */
async function checkFailedAction(stage: Stage): Promise<void> {
  const { world, callers, fleet } = stage;
  const { app } = fleet;
  const { onHalt } = app;
  const id = callers.name('halting');
  const task: Task = { note: callers.name('timer'), throws: 'action' };
  app.onHalt = (each) => each === id || onHalt(each);
  await callers.succeeds('an entity is created', callers.getOrCreate(id), fleet.plan.nodes);
  const send = callers.send(id, { note: callers.name(), timer: { ms: 10, task } }, true);
  await callers.succeeds('an entity takes an event', send, fleet.plan.nodes);
  await world.sleep(10_000);
  const runs = app.actions.get(task.note) ?? 0;
  world.check('an action is not repeated without resume', runs > 1 && `that of ${task.note} has run ${runs} times`);
  app.onHalt = onHalt;
  await resumeSoon(stage, id);
}

async function checkRecovery(stage: Stage): Promise<void> {
  const { world, fleet, callers, traffic } = stage;
  await checkWork(stage);
  await checkService(
    stage,
    'entities answer after the faults',
    fleet.nodes.filter((node) => node !== READER),
  );
  if (fleet.app.has('throwing actions')) await checkFailedAction(stage);
  await checkWork(stage);
  await traffic.watchers.finish();
  const statuses = (node: string) =>
    [...(fleet.instances.get(node)?.kinds.values() ?? [])].map((kind) => kind.status());
  await world.within(ANSWER_MS, 'no request stays pending', () => {
    const busy = fleet.nodes.find((node) => statuses(node).some(({ pending }) => pending > 0));
    return busy && `${busy} has some`;
  });
  for (const { shards, active } of [SCRIPT, READER].flatMap(statuses))
    world.check('a script hosts nothing', shards + active > 0 && `it has ${shards} shards and ${active} entities`);
  const readAll = () =>
    Promise.all(TRAFFIC_IDS.map((id) => callers.succeeds('a read succeeds', callers.read(id), fleet.nodes)));
  const before = await readAll();
  const listed = await callers.list();
  const after = await readAll();
  for (const [at, id] of TRAFFIC_IDS.entries()) {
    const row = listed.find((each) => each.id === id);
    const snapshot = after[at];
    const notes = fleet.app.has('history') ? snapshot?.context.notes.length : undefined;
    const read = `${[snapshot?.status, notes]}`;
    const shown = `${[row?.status, row?.fields?.notes]}`;
    if (before[at]?.revision === snapshot?.revision)
      world.check('a list agrees with reads', shown !== read && `${id} is ${read}, and listed as ${shown}`);
  }
  if (fleet.app.has('history')) await Promise.all(TRAFFIC_IDS.map((id) => checkStoredHistory(callers, id)));
  if (fleet.app.has('dead letters')) await checkLetters(stage, 'a message that is not taken becomes a dead letter');
  fleet.app.oracle.checkHistory();
}

/** Waits for the steps that follow from stored ones. A read would wake an entity, so it comes after the step. */
async function checkWork({ world, fleet, callers }: Stage): Promise<void> {
  const { oracle } = fleet.app;
  const property = 'timers, promises and messages take effect';
  for (const end = world.time.now() + 2 * WORK_MS; ; await world.sleep(500)) {
    await world.within(WORK_MS, property, () => oracle.missing('computedAt')[0]?.text);
    const missing = oracle.missing('place');
    if (!missing[0]) return;
    if (world.time.now() > end) world.fail(property, missing[0].text);
    const ids = new Set(missing.map(({ id }) => id));
    await Promise.all([...ids].map((id) => callers.succeeds('a read succeeds', callers.read(id))));
  }
}
