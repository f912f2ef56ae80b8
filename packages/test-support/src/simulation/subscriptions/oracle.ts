import type { SimulatedWorld } from '../world.ts';
import { CARD, customerOf, type Receipt, type Subscription, type Terms } from './machines.ts';
import { PERIOD_MS, type Shape } from './releases.ts';

// The oracle judges by the terms that the customers have signed, and uses no code of the entities.

interface Account extends Terms {
  /** The idempotency key of each charged period. */
  readonly invoices: string[];
  /** The keys of the webhooks that were acknowledged. */
  readonly credits: Set<string>;
  /** The highest version that has made a charged invoice, and so has stored the subscription. */
  version: number;
}

/** The books of the payment provider. */
export class BillingOracle {
  readonly accounts = new Map<string, Account>();
  readonly #versions = new Map<string, number>();
  /** The version that was seen to fail on the receipt of an invoice. */
  readonly #failedOn = new Map<string, number>();
  readonly #world: SimulatedWorld;
  readonly #skewMs: number;

  constructor(world: SimulatedWorld, skewMs: number) {
    this.#world = world;
    this.#skewMs = skewMs;
  }

  sign(terms: Terms): void {
    this.accounts.set(terms.id, { ...terms, invoices: [], credits: new Set(), version: 0 });
  }

  /** Returns a new idempotency key for a step of `version`. */
  newInvoice(version: number): string {
    const invoice = `invoice ${this.#versions.size + 1}`;
    this.#versions.set(invoice, version);
    return invoice;
  }

  /** Call it when `version` is seen parked by the receipt of an invoice, before any later version runs. */
  receiptArrived(invoice: string, version: number): void {
    this.#world.count('parked with a receipt');
    this.#failedOn.set(invoice, version);
  }

  /** Checks a call that `version` begins. A former owner of the failed version may still repeat its own. */
  checkCall({ id, invoice }: Subscription, version: number): void {
    const isRepeated = version > (this.#failedOn.get(invoice) ?? Infinity);
    this.#world.check('a result that has arrived is not asked for again', isRepeated && `${id} repeats ${invoice}`);
  }

  /** Books a charge that arrives at the true time `now`. Throws if the request is incomplete. */
  charge({ id, paid, invoice }: Subscription, now: number): Receipt {
    const world = this.#world;
    const account = this.accounts.get(id);
    if (!account) throw new Error('simulated refusal of an incomplete charge');
    const { invoices, startsAt, periods } = account;
    const text = `period ${paid + 1} of ${id}`;
    const earlyMs = startsAt + (paid + 1) * PERIOD_MS - now;
    const first = invoices[paid] ?? invoice;
    world.check('a period is charged once', first !== invoice && `${text} has ${first} and ${invoice}`);
    world.check('a period is not charged early', earlyMs > this.#skewMs + 1 && `${text} ends in ${earlyMs} ms`);
    world.check('periods are charged in order', !(paid <= invoices.length && paid < periods) && `${text} is not next`);
    world.count(invoices[paid] ? 'repeated charge' : 'charged period');
    invoices[paid] = invoice;
    account.version = Math.max(account.version, this.#versions.get(invoice) ?? 0);
    return { paid: paid + 1, isLast: paid + 1 === periods };
  }

  /** The accounts that lack the charge of a period which has ended by `time`. */
  overdue(time: number): Account[] {
    return [...this.accounts.values()].filter(
      ({ invoices: { length }, startsAt, periods }) => length < periods && startsAt + (length + 1) * PERIOD_MS <= time,
    );
  }

  /** Checks the context of a correct version. `credits` were acknowledged before it was read. */
  checkData({ id, startsAt, periods }: Terms, credits: readonly string[], shape: Shape, context: Subscription): void {
    const lengths = Object.fromEntries(shape.lengths.map((name) => [name, PERIOD_MS]));
    const card = shape.hasCard ? CARD : undefined;
    const expected = Object.entries({ id, startsAt, periods, card, [shape.customer]: customerOf(id), ...lengths });
    const lost = expected.find(([name, value]) => context[name] !== value)?.[0];
    const missing = lost ?? credits.find((key) => !context.credits.includes(key));
    this.#world.check('no data is lost', missing && `${id} lacks ${missing}: ${JSON.stringify(context)}`);
    const twice = context.credits?.find((key, at, all) => all.indexOf(key) < at);
    this.#world.check('a webhook takes effect once', twice && `${id} has ${twice} twice`);
  }

  /** Checks that a timer which should end `before` periods ahead of the end of a period has not become late. */
  checkTimer({ id, startsAt, paid }: Subscription, before: number, dueAt: number, now: number): void {
    const lateMs = dueAt - Math.max(now, startsAt + (paid + 1 - before) * PERIOD_MS);
    this.#world.check('a deadline stays in place', !(lateMs <= 2 * this.#skewMs + 1) && `${id} is ${lateMs} ms late`);
  }

  /** Checks the times of a job that runs each minute, and the time of its next run. */
  checkJob(times: readonly number[], dueAt: number): void {
    const minutes = times.map((time) => Math.floor(time / 60_000));
    const twice = minutes.find((minute, at) => minute <= (minutes[at - 1] ?? 0));
    this.#world.check('a schedule runs once in a minute', twice !== undefined && `it ran at ${times}`);
    const lateMs = dueAt - (Math.max(...minutes) + 1) * 60_000;
    this.#world.check('a schedule stays in place', !(Math.abs(lateMs) <= 1) && `its next run is ${lateMs} ms late`);
  }
}
