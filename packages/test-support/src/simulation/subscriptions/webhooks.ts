import type { Entities } from '@synod/entities';
import type { BillingFleet } from './fleet.ts';
import type { Terms } from './machines.ts';

/** The provider's webhooks. It repeats each until it is acknowledged, and some of them much later. */
export class Webhooks {
  isPaused = false;
  readonly #fleet: BillingFleet;
  readonly #acknowledged: { readonly terms: Terms; readonly key: string }[] = [];

  constructor(fleet: BillingFleet) {
    this.#fleet = fleet;
  }

  /** Delivers a new webhook. The first one of a subscription creates it. */
  async deliver(terms: Terms, key: string): Promise<void> {
    const fleet = this.#fleet;
    let tries = 0;
    const send = async (subscriptions: Entities) => {
      const isFirst = tries++ === 0;
      const isRepeated = await handle(subscriptions, terms, 'CREDIT', key);
      if (isFirst) fleet.world.check('only a repeated key is marked', isRepeated && `${key} of ${terms.id} is new`);
    };
    while (this.isPaused || !(await fleet.attempt('subscription', send))) await fleet.world.sleep(2_000);
    fleet.oracle.accounts.get(terms.id)?.credits.add(key);
    this.#acknowledged.push({ terms, key });
  }

  async run(): Promise<never> {
    const { world } = this.#fleet;
    const random = world.random('webhooks');
    for (let count = 0; ; count++) {
      await world.sleep(random.between(0, 12_000));
      if (this.isPaused) continue;
      const { terms, key } = random.pick(this.#acknowledged);
      const type = random.chance(0.2) ? 'REFUND' : 'CREDIT';
      const isNew = terms.periods === Infinity && random.chance(0.5);
      world.background(() => (isNew ? this.deliver(terms, `credit ${count}`) : this.#repeat(terms, type, key)));
    }
  }

  /** Uses the key of an acknowledged credit again. */
  #repeat(terms: Terms, type: string, key: string): Promise<boolean> {
    const { world, oracle } = this.#fleet;
    const account = oracle.accounts.get(terms.id);
    if (account?.invoices.length === terms.periods) world.count('webhook after the last period');
    return this.#fleet.attempt('subscription', async (subscriptions) => {
      if (type === 'CREDIT') {
        const isRepeated = await handle(subscriptions, terms, type, key);
        return world.check('a repeated key is marked', !isRepeated && `${key} of ${terms.id} is not`);
      }
      const isRefused = await handle(subscriptions, terms, type, key).then(
        () => false,
        (error) => error.code === 'KEY_REUSED' || Promise.reject(error),
      );
      world.check('a key with another event is refused', !isRefused && `${key} of ${terms.id} is not`);
    });
  }
}

/** The app's handler of a webhook. Returns whether the outcome marks its key as repeated. */
async function handle(subscriptions: Entities, terms: Terms, type: string, key: string): Promise<boolean> {
  const subscription = subscriptions.get(terms.id);
  await subscription.getOrCreate(terms);
  return (await subscription.send({ type, key }, { key })).outcome.repeated === true;
}
