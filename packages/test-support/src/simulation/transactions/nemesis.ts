import type { RandomStream } from '@synod/protocol/internal/values';
import { disturbMessages, injectNodeFault, type Repair } from '../faults.ts';
import { STOPS } from '../world.ts';
import { type CallFault, STORE } from './calls.ts';
import type { Fleet } from './fleet.ts';
import type { Fault } from './plan.ts';
import { nodeOf, resourcesOf } from './resources.ts';

/** The largest error of a wrong clock, in milliseconds. */
export const CLOCK_ERROR_MS = 10_000_000;

/** The longest delay of a late message, in milliseconds. */
export const LATE_MS = 40_000;

/** Injects faults into a fleet. */
export class TransactionNemesis {
  readonly #fleet: Fleet;
  readonly #random: RandomStream;

  constructor(fleet: Fleet) {
    this.#fleet = fleet;
    this.#random = fleet.world.random('nemesis');
  }

  /** Injects overlapping faults of the plan. Resolves when all have ended. */
  async storm(): Promise<void> {
    const { world, plan, nodes } = this.#fleet;
    const random = this.#random;
    const faults: Promise<unknown>[] = [];
    for (let left = random.pick([3, 6, 12]); left > 0; left--) {
      await world.sleep(random.between(0, 3_000));
      const forMs = random.between(0, random.pick([2_000, 8_000, 20_000]));
      const repair = this.inject(random.pick(plan.faults), random.pick(nodes), forMs);
      faults.push(world.sleep(forMs).then(repair));
    }
    await Promise.all(faults);
  }

  /** Starts a fault. Only a pause ends by itself, after `forMs`. */
  inject(fault: Fault, node: string, forMs: number): Repair | undefined {
    const fleet = this.#fleet;
    const random = this.#random;
    const { world, plan, nodes, instances, resources } = fleet;
    const other = random.pick(nodes.filter((each) => each !== node));
    const share = random.pick([0.1, 0.4, 1]);
    world.count(fault);
    world.note(`fault: ${fault} (${node}, ${other}) for ${Math.round(forMs)} ms`);
    switch (fault) {
      case 'restart of one node':
        return fleet.hold(node, random.pick(STOPS));
      case 'restart of all nodes': {
        const how = random.pick(STOPS);
        const starts = nodes.map((each) => fleet.hold(each, how));
        return () => Promise.all(starts.map((start) => start()));
      }
      case 'crash near a call': {
        const listener = (id: string) => random.chance(0.15) && world.background(() => this.#crashNear(id));
        resources.onCall.add(listener);
        return () => resources.onCall.delete(listener);
      }
      case 'partition': {
        const side = random.chance(0.5) ? [node] : [node, other];
        return world.network.cut((from, to) => side.includes(from) !== side.includes(to));
      }
      case 'slow link':
        world.network.qualities.set(node, { megabits: 1, roundTripMs: random.pick([300, 1_500, 4_000]) });
        return () => world.network.qualities.delete(node);
      case 'duplicated messages':
      case 'lost and late messages':
        return disturbMessages(instances, random, {
          fault,
          share: share / 3,
          delaysMs: [0, 50, 1_000, 6_000, LATE_MS],
        });
      case 'wrong clock': {
        const errorMs = random.between(-1, 1) * random.pick([5_000, CLOCK_ERROR_MS]);
        fleet.moveClock(node, errorMs);
        return () => fleet.moveClock(node, -errorMs);
      }
      case 'failing disk':
        return world.disk(node).failWrites(() => {
          if (!random.chance(share)) return;
          world.count('failed write');
          return random.pick(['lost', 'stored'] as const);
        });
      case 'slow resources':
      case 'failing resources':
      case 'slow store':
      case 'failing store': {
        const databases = fault.endsWith('store') ? [STORE] : resourcesOf(plan);
        const hit = plan.isShared && random.chance(0.3) ? nodes : [random.pick(plan.nodes)];
        return this.#disturb({ nodes: hit, databases, kind: fault.startsWith('slow') ? 'slow' : 'failing', share });
      }
      case 'store down':
        return this.#cut(nodes, STORE);
      case 'cut from store':
        return this.#cut([node], STORE);
      case 'cut from resource':
        return this.#cut([node], random.pick(resourcesOf(plan)));
      default:
        return injectNodeFault(world, random, fault, { node, other, process: instances.get(node)?.process, forMs });
    }
  }

  #cut(nodes: readonly string[], database: string): Repair {
    const kind = this.#random.pick(['refused', 'hung'] as const);
    return this.#disturb({ nodes, databases: [database], kind, share: 1 });
  }

  #disturb(fault: CallFault): Repair {
    this.#fleet.calls.faults.add(fault);
    return () => this.#fleet.calls.faults.delete(fault);
  }

  /** Kills a node of a transaction within the next few steps of its protocol. */
  async #crashNear(id: string): Promise<void> {
    const { world, plan, oracle } = this.#fleet;
    const random = this.#random;
    const request = oracle.transactions.get(id)?.request;
    if (!request) return;
    const node = random.chance(0.5)
      ? request.node
      : (nodeOf(random.pick(request.addresses)) ?? random.pick(plan.nodes));
    await world.sleep(random.between(0, random.pick([1, 40 + 2 * plan.links.roundTripMs + 4 * plan.syncMs])));
    await this.#fleet.hold(node, 'crash')();
  }
}
