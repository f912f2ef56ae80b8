import type { RandomStream } from '@synod/protocol/internal/values';
import { injectNodeFault, type Repair } from '../faults.ts';
import { STOPS } from '../world.ts';
import type { Deployment } from './deployment.ts';
import { drawLinks, type Fault } from './plan.ts';

/** Injects random faults into a deployment. */
export class Nemesis {
  readonly #deployment: Deployment;
  readonly #random: RandomStream;

  constructor(deployment: Deployment) {
    this.#deployment = deployment;
    this.#random = deployment.world.random('nemesis');
  }

  /** Injects overlapping faults of the plan. Resolves when all have ended. */
  async storm(): Promise<void> {
    const { world, plan } = this.#deployment;
    const random = this.#random;
    const faults: Promise<unknown>[] = [];
    for (let left = random.pick([1, 2, 4, 8]); left > 0; left--) {
      const longest = random.pick(plan.replicas.length > 0 ? [1, 5, 20] : [1, 10, 60, 150]);
      const forMs = random.between(0, longest * plan.periodMs);
      const repair = this.#inject(random.pick(plan.faults), random.pick(plan.nodes), forMs);
      faults.push(world.sleep(forMs).then(repair));
      await world.sleep(random.between(0, 5 * plan.periodMs));
    }
    await Promise.all(faults);
  }

  /** Stops or cuts off a minority while `check` runs with the other nodes. One of these may have a full disk. */
  async outage(check: (majority: readonly string[]) => Promise<void>): Promise<void> {
    const { world, plan } = this.#deployment;
    const random = this.#random;
    const majority = random.shuffle(plan.nodes);
    const minority = majority.splice(0, random.integer(1, Math.floor((majority.length - 1) / 2)));
    world.count('outage of a minority');
    const repairs: (Repair | undefined)[] = [random.chance(0.5) ? this.#restart(minority) : this.#partition(minority)];
    if (plan.faults.includes('full disk') && random.chance(0.5))
      repairs.push(this.#inject('full disk', random.pick(majority), Number.POSITIVE_INFINITY));
    await check(majority);
    await Promise.all(repairs.map((repair) => repair?.()));
  }

  #inject(fault: Fault, node: string, forMs: number): Repair | undefined {
    const { world, plan, running } = this.#deployment;
    const random = this.#random;
    const { network } = world;
    const other = random.pick(plan.nodes.filter((each) => each !== node));
    world.count(fault);
    world.note(`fault: ${fault} (${node}, ${other}) for ${Math.round(forMs)} ms`);
    switch (fault) {
      case 'restart of one node':
        return this.#restart([node]);
      case 'restart of the seeds':
        return this.#restart(plan.seeds);
      case 'restart of all nodes':
        return this.#restart(this.#deployment.nodes);
      case 'partition':
        return this.#partition(plan.nodes.filter((each) => each === node || (each !== other && random.chance(0.3))));
      case 'slow link':
        if (network.qualities.has(node)) return;
        network.qualities.set(node, drawLinks(random));
        return () => network.qualities.delete(node);
      default:
        return injectNodeFault(world, random, fault, { node, other, process: running.get(node)?.process, forMs });
    }
  }

  #restart(nodes: readonly string[]): Repair {
    const deployment = this.#deployment;
    const random = this.#random;
    const { world, plan } = deployment;
    const how = random.pick(STOPS);
    const spreadMs = random.pick([0, 3 * plan.periodMs]);
    const stops = nodes.map((node) => deployment.stop(node, how));
    const start = async (node: string, index: number) => {
      if (!(await stops[index])) return;
      await world.sleep(random.between(0, spreadMs));
      if (random.chance(0.3)) {
        world.count('new address');
        world.note(`${node} moves`);
        world.network.move(node);
      }
      if (plan.replicas.length === 0 && random.chance(0.5)) world.erase(node);
      await deployment.start(node);
    };
    return () => Promise.all(nodes.map(start));
  }

  #partition(side: readonly string[]): Repair {
    const { world } = this.#deployment;
    world.note(`cut off: ${side.join(', ')}`);
    return world.network.cut((from, to) => side.includes(from) !== side.includes(to));
  }
}
