import type { RandomStream } from '@synod/protocol/internal/values';
import type { Incarnation, SimulatedWorld } from '../world.ts';

/** The name of the database that has the shared decisions. */
export const STORE = 'store';

export interface CallFault {
  readonly nodes: readonly string[];
  readonly databases: readonly string[];
  readonly kind: 'slow' | 'failing' | 'refused' | 'hung';
  readonly share: number;
}

export const isSimulated = (error: unknown): boolean => String(error).includes('simulated failure');

/** Carries the calls of processes to their databases. */
export class DatabaseCalls {
  readonly faults = new Set<CallFault>();
  /** The number of calls that may still take effect. */
  underWay = 0;
  readonly #world: SimulatedWorld;
  readonly #random: RandomStream;

  constructor(world: SimulatedWorld) {
    this.#world = world;
    this.#random = world.random('resources');
  }

  /** A call takes effect even if its process has died. A call that fails may take effect, in the store even later. */
  async make<T>({ node, process }: Incarnation, database: string, effect: () => T): Promise<Awaited<T>> {
    if (process.isDead) return new Promise<never>(() => {});
    const world = this.#world;
    const random = this.#random;
    const applies = ({ nodes, databases }: CallFault) => nodes.includes(node) && databases.includes(database);
    const has = (kind: CallFault['kind']) =>
      [...this.faults].some((fault) => fault.kind === kind && applies(fault) && random.chance(fault.share));
    const delay = (isSlow = has('slow')) => random.between(0, isSlow ? random.pick([1_000, 8_000, 30_000]) : 20);
    const arrive = async (afterMs: number) => {
      this.underWay++;
      await world.sleep(afterMs);
      while (has('hung')) await world.sleep(500);
      this.underWay--;
      return effect();
    };
    const isRefused = has('refused');
    if (!isRefused && !has('failing')) {
      const result = await arrive(delay());
      await process.sleep(delay());
      return result;
    }
    if (isRefused || random.chance(0.5)) await world.sleep(delay());
    else if (database !== STORE || random.chance(0.5)) await arrive(delay());
    else world.background(() => arrive(delay(true)).then(() => world.count('late effect of a failed call')));
    await process.sleep(delay());
    throw new Error(`simulated failure of ${database}`);
  }
}
