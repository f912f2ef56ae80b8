import { swim } from '@synod/machines/swim';
import { clusterOf } from '../cluster/workloads/membership.ts';
import { type Incarnation, type SimulatedWorld, STOPS } from '../world.ts';

const NODES = ['n1', 'n2', 'n3', 'n4', 'n5'];
const SEEDS = NODES.slice(0, 3);

/**
 * The time within which a restarted node must be a member again, in milliseconds.
 * It is shorter than it takes to find a member dead.
 */
const REPLACEMENT_MS = 6_000;

const MERGE_MS = 120_000;

/** Five members with a split-brain strategy restart at new addresses, one at a time and behind a partition. */
export async function runMembers(world: SimulatedWorld): Promise<void> {
  const random = world.random('members');
  const running = new Map<string, Incarnation>();
  const joined = new Set<string>();
  let mayStop: readonly string[] = [];

  async function start(node: string): Promise<void> {
    const seeds = SEEDS.map((seed) => ({ node: seed, url: world.network.hostNameOf(seed) }));
    const incarnation = await world.start(node, {
      membership: swim({ seeds }),
      splitBrain: { strategy: 'keep-majority' },
    });
    const isCurrent = () => running.get(node) === incarnation;
    running.set(node, incarnation);
    joined.delete(node);
    const hasJoined = () => isCurrent() && joined.add(node);
    clusterOf(incarnation)
      .joined()
      .then(hasJoined, () => {});
    void incarnation.system.closed.then((error) => {
      if (isCurrent()) world.check('no healthy member stops', !mayStop.includes(node) && `${node} stops: ${error}`);
    });
  }

  async function restart(node: string): Promise<void> {
    const incarnation = running.get(node) as Incarnation;
    running.delete(node);
    await world.stop(incarnation, random.pick(STOPS), 5_000);
    world.network.move(node);
    await start(node);
  }

  const checkMerged = () =>
    world.within(MERGE_MS, 'there is one cluster', () => {
      const isWhole = (each: Incarnation) =>
        clusterOf(each).members.filter(({ status }) => status === 'alive').length === NODES.length;
      const other = [...running.values()].find((each) => !isWhole(each));
      return other && `${other.node} lacks members`;
    });

  for (const node of NODES) await start(node);
  await checkMerged();
  for (const node of random.shuffle(NODES)) {
    await world.sleep(random.between(0, 20_000));
    await restart(node);
    await world.within(
      REPLACEMENT_MS,
      'a restarted node is replaced at once',
      () => !joined.has(node) && `${node} has not joined`,
    );
    await checkMerged();
  }
  await world.sleep(30_000);
  const side = [random.pick(SEEDS), random.pick(NODES.slice(SEEDS.length))];
  mayStop = side;
  const heal = world.network.cut((from, to) => side.includes(from) !== side.includes(to));
  await world.sleep(70_000);
  for (const node of side) await restart(node);
  await world.sleep(30_000);
  world.check(
    'only a member admits a joiner',
    side.some((node) => joined.has(node)) && `${side} have formed a cluster`,
  );
  heal();
  await checkMerged();
  for (const { process } of running.values()) process.isDead = true;
}
