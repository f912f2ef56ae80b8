import type { RandomStream } from '@synod/protocol/internal';
import type { Resource } from '@synod/transactions';
import type { Incarnation, SimulatedWorld } from '../world.ts';
import type { Decision, TransactionOracle } from './oracle.ts';
import type { TransactionPlan } from './plan.ts';

export const RESOURCES = ['stock', 'ledger'] as const;

export interface Operation {
  readonly request: number;
  readonly address: string;
  readonly isRefused: boolean;
  readonly padding: string;
}

interface ResourceFault {
  readonly node: string;
  readonly kind: 'slow resources' | 'failing resources';
  readonly share: number;
}

/** The databases behind the resources. Their locks outlast the processes of the nodes. */
export class SimulatedResources {
  readonly faults = new Set<ResourceFault>();
  /** These functions are called when a call for a transaction begins. */
  readonly onCall = new Set<(id: string) => void>();
  /** The number of calls that may still take effect. */
  underWay = 0;
  readonly #world: SimulatedWorld;
  readonly #oracle: TransactionOracle;
  readonly #random: RandomStream;
  readonly #listsLocks: boolean;

  constructor(world: SimulatedWorld, plan: TransactionPlan, oracle: TransactionOracle) {
    this.#world = world;
    this.#oracle = oracle;
    this.#random = world.random('resources');
    this.#listsLocks = plan.features.includes('listed locks');
  }

  connect(incarnation: Incarnation, name: string): Resource<Operation> {
    const [world, oracle, { node, process }] = [this.#world, this.#oracle, incarnation];
    const address = `${name}@${node}`;
    const running = new Set<string>();
    const alone = async <T>(method: string, id: string, call: () => Promise<T>): Promise<T> => {
      if (process.isDead) return new Promise(() => {});
      world.note(`${address}: ${method} ${id}`);
      world.check('calls do not overlap', running.has(id) && `${address} gets ${method} of ${id} during another call`);
      running.add(id);
      const result = call();
      for (const listener of this.onCall) listener(id);
      return result.finally(() => running.delete(id));
    };
    const finish = (decision: Decision) => (id: string, operation: Operation | undefined) =>
      alone(decision, id, async () => {
        const transaction = oracle.told(id, address, decision);
        if (decision === 'commit')
          world.check('commit gets its operation', operation?.address !== address && `${address} does not for ${id}`);
        await this.#call(incarnation, () => {
          if (transaction.locked.delete(address)) transaction.unlockedAt = world.time.now();
        });
      });
    const prepare: Resource<Operation>['prepare'] = (id, { request, isRefused }, { signal }) =>
      alone('prepare', id, async () => {
        const transaction = oracle.asked(id, address, request);
        await this.#call(incarnation, () => {
          if (isRefused) return world.count('refusal');
          // Only `prepared` lets the host find a lock that a dead process has taken after the abort.
          if (process.isDead && !this.#listsLocks) return;
          transaction.locked.add(address);
          if (!transaction.told.has(address)) return;
          transaction.hasLateLock = true;
          world.count('lock taken after its abort');
        });
        if (signal.aborted) world.count('late prepare');
        if (!isRefused) transaction.agreed.add(address);
        return !isRefused;
      });
    const prepared = async () => {
      let ids: string[] = [];
      await this.#call(incarnation, () => {
        ids = oracle.holders.filter(({ locked }) => locked.has(address)).map(({ id }) => id);
      });
      return ids;
    };
    return { prepare, commit: finish('commit'), abort: finish('abort'), ...(this.#listsLocks && { prepared }) };
  }

  /** A call takes effect even if its process has died. A call that fails may have taken effect. */
  async #call({ node, process }: Incarnation, effect: () => void): Promise<void> {
    const [world, random] = [this.#world, this.#random];
    const has = (kind: ResourceFault['kind']) =>
      [...this.faults].some((fault) => fault.node === node && fault.kind === kind && random.chance(fault.share));
    const delay = () => random.between(0, has('slow resources') ? random.pick([1_000, 8_000, 30_000]) : 20);
    const fails = has('failing resources');
    this.underWay++;
    await world.sleep(delay());
    this.underWay--;
    if (!fails || random.chance(0.5)) effect();
    await process.sleep(delay());
    if (fails) throw new Error('simulated failure of a resource');
  }
}
