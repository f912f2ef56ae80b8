import { type EntityStore, entities } from '@synod/entities';
import { Fleet, type Instance } from '../entities/fleet.ts';
import type { Incarnation, Stop } from '../world.ts';
import { DEADLINE_MS, kindsOf, type OutsideCalls, unitsPerDollar } from './machines.ts';

/** The time in which an app may close its kinds, in milliseconds. */
const CLOSING_MS = 40_000;

/** The processes of the bank, and the outside bank that they call. */
export class BankFleet extends Fleet {
  /** The dollars that the outside bank has got for each transfer. The first call decides, and 0 forbids a payment. */
  readonly ledger = new Map<string, number>();
  /** New processes lack the migrations from the versions before this one. */
  firstMigration = 1;
  readonly #random = this.world.random('outside bank');
  readonly #stops = this.world.random('stops');

  /** In half of the graceful stops, the app first closes its kinds one after the other. */
  override async stop(incarnation: Incarnation, how: Stop): Promise<void> {
    const instance = this.instances.get(incarnation.node);
    const isOpen = instance?.process === incarnation.process && instance.phase === 'open';
    if (isOpen && how === 'graceful stop' && this.#stops.chance(0.5)) {
      instance.phase = 'stopping';
      this.world.count('kinds closed in turn');
      const closed = instance.process.sleep(0).then(async () => {
        for (const kind of instance.kinds.values()) await kind.close();
      });
      await Promise.race([closed, this.world.sleep(CLOSING_MS)]);
    }
    await super.stop(incarnation, how);
  }

  protected override async open(instance: Instance): Promise<void> {
    const { system, version, process, kinds } = instance;
    const { open } = this.storeCalls.wrap(this.database.storeFor(process), instance);
    const store: EntityStore = { open: (kind) => process.sleep(this.#random.pick([0, 2_000])).then(() => open(kind)) };
    const own = kindsOf(version, this.firstMigration, this.plan.seed % 3 > 0, this.#callsOf(instance));
    for (const kind of this.#random.shuffle(own))
      kinds.set(kind.name, await entities({ ...this.plan.options, ...kind, system, store, version }));
    if (instance.phase === 'starting') instance.phase = 'open';
  }

  #callsOf({ node, process, version, kinds }: Instance): OutsideCalls {
    const { world, database, ledger } = this;
    const random = this.#random;
    const succeeded = new Set<string>();
    const now = () => world.time.now() + process.wallOffsetMs;
    const travel = async (carrier: Pick<typeof world, 'sleep'>) => {
      await carrier.sleep(random.between(0, random.pick([20, 200, 4_000])));
      if (random.chance(0.2)) throw new Error('simulated failure of the outside bank');
    };
    const book = async (id: string, dollars: number) => {
      await travel(world);
      if (!ledger.has(id)) ledger.set(id, dollars);
      await travel(process);
      return ledger.get(id) !== 0;
    };
    return {
      stamp: () => ({ at: now(), timeline: database.timeline }),
      settle: (id) => book(id, 0),
      async pay({ id, amount, at, timeline }) {
        if (process.isDead) return;
        const text = `${node} pays for ${id}`;
        const run = `${id} ${timeline}`;
        world.check('work waits until the kinds are open', kinds.size < 2 && text);
        world.check('no promise starts after its deadline', now() > at + DEADLINE_MS + 1 && text);
        if (timeline === database.timeline) world.check('a success is not repeated', succeeded.has(run) && text);
        if (!(await book(id, amount / unitsPerDollar(version)))) throw new Error('simulated refusal of a late payment');
        succeeded.add(run);
      },
    };
  }
}
