import type { RandomStream } from '@synod/protocol/internal/values';
import { disturbMessages, injectNodeFault, type Repair } from '../faults.ts';
import { STOPS } from '../world.ts';
import type { Fleet } from './fleet.ts';
import type { EntityFault } from './plan.ts';
import type { CallFault } from './store-calls.ts';

/** Injects faults into a fleet. */
export class EntityNemesis {
  readonly #fleet: Fleet;
  readonly #random: RandomStream;

  constructor(fleet: Fleet) {
    this.#fleet = fleet;
    this.#random = fleet.world.random('nemesis');
  }

  /** Injects overlapping faults of the plan. Resolves when all have ended. */
  async storm(): Promise<void> {
    const { world, plan } = this.#fleet;
    const random = this.#random;
    const faults: Promise<unknown>[] = [];
    for (let left = random.pick([2, 4, 8]); left > 0; left--) {
      await world.sleep(random.between(0, 4_000));
      const forMs = random.between(0, random.pick([2_000, 10_000, 25_000]));
      const repair = this.inject(random.pick(plan.faults), random.pick(plan.nodes), forMs);
      faults.push(world.sleep(forMs).then(repair));
    }
    await Promise.all(faults);
  }

  /** Starts a fault. Only a pause ends by itself, after `forMs`. */
  inject(fault: EntityFault, node: string, forMs = Infinity): Repair | undefined {
    const fleet = this.#fleet;
    const random = this.#random;
    const { world, plan, storeCalls, instances } = fleet;
    const other = random.shuffle(plan.nodes).find((each) => each !== node) ?? node;
    const share = random.pick([0.05, 0.3]);
    const sometimes = (kind: CallFault) => storeCalls.inject(() => random.chance(share) && kind);
    const failure = random.pick(['refused', 'hanging'] as const);
    world.count(fault);
    world.note(`fault: ${fault} (${node}, ${other}) for ${Math.round(forMs)} ms`);
    switch (fault) {
      case 'restart of one node':
        return fleet.hold(node, random.pick(STOPS));
      case 'restart of all nodes': {
        const how = random.pick(STOPS);
        const starts = fleet.nodes.map((each) => fleet.hold(each, how));
        return () => Promise.all(starts.map((start) => start()));
      }
      case 'unreachable node':
        return world.network.cut((from, to) => from === node || to === node);
      case 'duplicated messages':
      case 'lost and late messages':
        return disturbMessages(instances, random, { fault, share, delaysMs: [0, 50, 1_000, 4_000] });
      case 'wrong clock': {
        const trustClocks = fleet.app.oracle.distrustClocks();
        fleet.setClockError(node, random.between(-1, 1) * random.pick([5_000, 500_000, 10_000_000]));
        return () => {
          trustClocks();
          fleet.setClockError(node, 0);
        };
      }
      case 'slow store':
        return storeCalls.inject(() => 'slow');
      case 'refused calls':
        return sometimes('refused');
      case 'lost answers':
        return sometimes('lost');
      case 'late calls':
        return sometimes('late');
      case 'hanging calls':
        return sometimes('hanging');
      case 'failing reads':
        return storeCalls.inject((at, method) => at === node && ['load', 'due', 'list'].includes(method) && failure);
      case 'node without store':
        return storeCalls.inject((at) => at === node && failure);
      case 'store outage':
        return storeCalls.inject(() => failure);
      default:
        return injectNodeFault(world, random, fault, { node, other, process: instances.get(node)?.process, forMs });
    }
  }
}
