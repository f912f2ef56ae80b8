import type { Resource } from '@synod/transactions';
import type { Incarnation, SimulatedWorld } from '../world.ts';
import type { DatabaseCalls } from './calls.ts';
import { HotRows } from './hot-rows.ts';
import type { Decision, TransactionOracle } from './oracle.ts';
import type { TransactionPlan } from './plan.ts';

/** The names of a node's resources. */
export const resourcesOf = ({ isShared }: TransactionPlan): string[] => [
  'stock',
  'ledger',
  ...(isShared ? ['orders'] : []),
];

/** A shared resource has no node. */
export const nodeOf = (address: string): string | undefined => address.split('@')[1];

export interface Operation {
  readonly request: number;
  readonly address: string;
  readonly isRefused: boolean;
  readonly padding: string;
  /** Whether `prepare` locks the hot row. */
  readonly isHot: boolean;
  /** The time for which `prepare` works before it locks. */
  readonly workMs: number;
}

/** The databases behind the resources. Their locks outlast the processes of the nodes. */
export class SimulatedResources {
  /** These functions are called when a call for a transaction begins. */
  readonly onCall = new Set<(id: string) => void>();
  readonly #world: SimulatedWorld;
  readonly #oracle: TransactionOracle;
  readonly #calls: DatabaseCalls;
  readonly #rows: HotRows;
  readonly #isShared: boolean;
  readonly #listsLocks: boolean;

  constructor(world: SimulatedWorld, plan: TransactionPlan, oracle: TransactionOracle, calls: DatabaseCalls) {
    this.#world = world;
    this.#oracle = oracle;
    this.#calls = calls;
    this.#rows = new HotRows(world, plan.preparation === 'ordered');
    this.#isShared = plan.isShared;
    this.#listsLocks = plan.isShared || plan.features.includes('listed locks');
  }

  connect(incarnation: Incarnation, name: string): Resource<Operation> {
    const world = this.#world;
    const oracle = this.#oracle;
    const { node, process } = incarnation;
    const address = this.#isShared ? name : `${name}@${node}`;
    const running = new Set<string>();
    const alone = async <T>(method: string, id: string, call: () => Promise<T>): Promise<T> => {
      if (process.isDead) return new Promise(() => {});
      world.note(`${name}@${node}: ${method} ${id}`);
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
        await this.#calls.make(incarnation, name, () => {
          if (transaction.locked.delete(address)) transaction.unlockedAt = world.time.now();
          this.#rows.unlock(id, address);
        });
      });
    const prepare: Resource<Operation>['prepare'] = (id, { request, isRefused, isHot, workMs }, { signal }) =>
      alone('prepare', id, async () => {
        const transaction = oracle.asked(id, address, request);
        let agrees = false;
        if (workMs > 0) await process.sleep(workMs);
        await this.#calls.make(incarnation, name, async () => {
          if (isRefused) return world.count('refusal');
          if (isHot && !(await this.#rows.lock(id, address, signal))) return world.count('cancelled wait for a row');
          // Only `prepared` lets the host find a lock that a dead process has taken after the abort.
          if (process.isDead && !this.#listsLocks) return this.#rows.unlock(id, address);
          agrees = true;
          transaction.locked.set(address, incarnation);
          if (!transaction.told.has(address)) return;
          transaction.hasLateLock = true;
          world.count('lock taken after its abort');
        });
        if (signal.aborted) world.count('late prepare');
        if (agrees) transaction.agreed.add(address);
        return agrees;
      });
    const prepared = () =>
      this.#calls.make(incarnation, name, () =>
        oracle.holders.filter(({ locked }) => locked.has(address)).map(({ id }) => id),
      );
    return { prepare, commit: finish('commit'), abort: finish('abort'), ...(this.#listsLocks && { prepared }) };
  }
}
