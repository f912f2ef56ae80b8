import type { EntityStore } from '@synod/entities';
import type { RandomStream } from '@synod/protocol/internal/values';
import type { Repair } from '../faults.ts';
import type { Incarnation, SimulatedWorld } from '../world.ts';

const METHODS = ['updateOwnership', 'load', 'commit', 'due', 'list', 'history'] as const;
/** `sql` is a call of the inbox, or a statement of `fromSql`. */
type Method = (typeof METHODS)[number] | 'sql' | 'sql commit';

/**
 * `lost`: the call takes effect, and then fails. `late`: it fails, and takes effect later.
 * `hanging`: it fails after 20 s.
 */
export type CallFault = 'slow' | 'refused' | 'lost' | 'late' | 'hanging';

/** More calls than this within one virtual second are a loop, in which time might never advance. */
const MAX_CALLS_PER_SECOND = 20_000;

type Rule = (node: string, method: Method) => CallFault | false;

/** Carries the calls of all instances to their stores, with the faults that the contract of a store allows. */
export class StoreCalls {
  readonly #world: SimulatedWorld;
  readonly #random: RandomStream;
  readonly #roundTripMs: number;
  readonly #rules = new Set<Rule>();
  #recent = { since: 0, calls: 0 };

  /** `roundTripMs` is 0 for a store that runs in the instance's process. */
  constructor(world: SimulatedWorld, roundTripMs: number) {
    this.#world = world;
    this.#random = world.random('store calls');
    this.#roundTripMs = roundTripMs;
  }

  inject(rule: Rule): Repair {
    this.#rules.add(rule);
    return () => this.#rules.delete(rule);
  }

  wrap(store: EntityStore, caller: Incarnation): EntityStore {
    return {
      ...store,
      open: async (options) => {
        const table = await store.open(options);
        const methods = METHODS.map((method) => [
          method,
          (...args: unknown[]) =>
            this.call(caller, method, () => Reflect.apply(table[method] as () => Promise<unknown>, table, args)),
        ]);
        return { ...table, ...Object.fromEntries(methods) };
      },
    };
  }

  async call<T>({ node, process }: Incarnation, method: Method, perform: () => Promise<T>): Promise<T> {
    const world = this.#world;
    const random = this.#random;
    if (world.time.now() > this.#recent.since + 1_000) this.#recent = { since: world.time.now(), calls: 0 };
    if (++this.#recent.calls > MAX_CALLS_PER_SECOND) world.fail('no busy loop', `${node} keeps calling ${method}`);
    if (process.isDead || world.violation) return new Promise(() => {});
    const fault = [...this.#rules].map((rule) => rule(node, method)).find(Boolean);
    if (!fault && this.#roundTripMs === 0) return perform();
    if (fault) world.count(`${fault} call of the store`);
    if (fault && method === 'commit') world.note(`${fault} commit of ${node}`);
    // A call that is on its way to a database outlasts its process.
    const carrier = this.#roundTripMs > 0 ? world : process;
    const longestMs = fault === 'slow' ? random.pick([50, 500, 3_000]) : this.#roundTripMs;
    try {
      await carrier.sleep(fault === 'hanging' ? 20_000 : random.between(0, longestMs));
      if (!fault || fault === 'slow') return await perform();
      if (fault === 'lost') await perform();
      if (fault === 'late')
        carrier
          .sleep(random.between(0, random.pick([100, 1_000, 8_000])))
          .then(perform)
          .catch(() => {});
      throw new Error(`simulated ${fault} call`);
    } finally {
      await process.sleep(random.between(0, longestMs));
    }
  }
}
