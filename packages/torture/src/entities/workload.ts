import { setTimeout } from 'node:timers/promises';
import type { EntityListQuery } from '@synod/entities';
import { SeededRandom } from '../draw.ts';
import { sleep } from '../nemesis.ts';
import type { PayEvent } from './account.ts';
import type { InstanceFleet } from './fleet.ts';
import type { InstanceProcess } from './instance.ts';
import { AccountJournal, hashWithEntry, type Payment } from './journal.ts';
import { type EntityHistory, type FinalAccount, judgeEntities, type RecordedPayment } from './judge.ts';
import { ACCOUNT_OPTIONS, type InstanceRequest, type InstanceResponse } from './messages.ts';
import { poll } from './poll.ts';
import { entriesOf } from './stored-history.ts';

const ACCOUNTS = Array.from({ length: 40 }, (_, at) => `account-${at + 1}`);
/**
 * These accounts get half of all payments, so that their requests and messages overlap. The others are often evicted.
 */
const HOT_ACCOUNTS = ACCOUNTS.slice(0, 3);
/** The payments take these forms in turn, so that a short run has each. */
const FORMS = [
  'dormant',
  'now',
  'promise',
  'burst',
  'timer',
  'now',
  'burst',
  'promise',
  'now',
  'timer',
  'burst',
  'now',
] as const;
/** The delay of a dormant account's timer leaves enough time for the account to be evicted first. */
const DELAYS_MS = {
  now: [0, 0],
  burst: [0, 0],
  promise: [0, 400],
  timer: [50, 5_000],
  dormant: [4_000, 6_000],
} as const;
/** An action throws on the first attempt of one in so many payments. The number is prime, so that it hits each form. */
const THROW_EVERY = 11;
const ALL_ENTRIES = Number.MAX_SAFE_INTEGER;
const MAX_ATTEMPTS = 4;
const MAX_IN_FLIGHT = 500;
const EXPECTED_ERRORS = [
  'ENTITY_TIMEOUT',
  'ENTITY_BUSY',
  'ENTITY_STORE_UNAVAILABLE',
  'SYSTEM_STOPPED',
  'NODE_DOWN',
  'ENTITY_ANSWER_LOST',
];

/** Calls `work` for each item, 16 at a time. A call that returns false ends its share of the work. */
async function forEach<T>(items: IterableIterator<T>, work: (item: T) => Promise<boolean>): Promise<void> {
  const next = async () => {
    for (const item of items) if (!(await work(item))) return;
  };
  await Promise.all(Array.from({ length: 16 }, next));
}

/** The clients: they order payments at random instances, and collect the journals from the responses. */
export class PaymentWorkload {
  readonly payments: RecordedPayment[] = [];
  /** The number of error responses, by code. */
  readonly errors: Record<string, number> = {};
  acknowledged = 0;
  /** The size of the largest context, as JSON. */
  largestBytes = 0;
  readonly #fleet: InstanceFleet;
  readonly #problem: (text: string) => void;
  /** Whether failovers may lose commits. All payments then have keys, and the journals come from stored histories. */
  readonly #isLossy: boolean;
  readonly #draw: SeededRandom;
  readonly #routes: SeededRandom;
  readonly #journals = new Map<string, AccountJournal>();
  /** The accounts and error codes with a reported problem, which later responses would repeat. */
  readonly #reported = new Set<string>();

  constructor(fleet: InstanceFleet, seed: number, problem: (text: string) => void, isLossy: boolean) {
    this.#isLossy = isLossy;
    this.#fleet = fleet;
    this.#problem = problem;
    this.#draw = new SeededRandom(seed, 'payments');
    this.#routes = new SeededRandom(seed, 'routes');
  }

  /** Creates the accounts, and returns whether that succeeded. */
  async open(signal: AbortSignal): Promise<boolean> {
    const responses = await Promise.all(ACCOUNTS.map((account) => this.#retry({ type: 'open', account }, signal)));
    return responses.every(({ context }) => context);
  }

  /** Orders about `rate` payments a second until the signal is aborted, then waits for their responses. */
  async run(rate: number, signal: AbortSignal): Promise<void> {
    const draw = this.#draw;
    const inFlight = new Set<Promise<void>>();
    const anyAccount = () => draw.one(draw.one([ACCOUNTS, HOT_ACCOUNTS]));
    for (let turn = 0, id = 0; !signal.aborted; turn++) {
      const form = FORMS[turn % FORMS.length] as (typeof FORMS)[number];
      const isDormant = form === 'dormant';
      const mode = isDormant ? 'timer' : form === 'burst' ? 'now' : form;
      const from = isDormant ? `dormant-${turn}` : anyAccount();
      const to = anyAccount();
      const [least, most] = DELAYS_MS[form];
      const size = form === 'burst' ? 3 : 1;
      for (let at = 0; at < size; at++) {
        const payment = {
          id: ++id,
          mode,
          from,
          to,
          amount: draw.whole(1, 100),
          delayMs: draw.whole(least, most),
        } as const;
        const hasKey = draw.one([true, false]) || this.#isLossy;
        if (inFlight.size >= MAX_IN_FLIGHT) continue;
        const paid: Promise<void> = this.#pay(payment, hasKey, isDormant).finally(() => inFlight.delete(paid));
        inFlight.add(paid);
      }
      await sleep((size * 1_000) / rate, signal);
    }
    await Promise.all(inFlight);
  }

  /**
   * Returns the history to judge.
   * If failovers may lose commits, it must be correct before and after all payments are repeated.
   */
  async finish(): Promise<EntityHistory | undefined> {
    const history = await this.#settle();
    if (!this.#isLossy || !history || judgeEntities(history).problems.length > 0) return history;
    await forEach(this.payments.values(), (payment) => this.#repeat(payment));
    return this.#settle();
  }

  async #repeat(recorded: RecordedPayment): Promise<boolean> {
    const { id, mode, from, to, amount, attempts } = recorded;
    if (recorded.isDormant) await this.#retry({ type: 'open', account: from });
    // An account runs one promise at a time, and may have lost many.
    const payment = { id, mode, from, to, amount, delayMs: mode === 'promise' ? 0 : recorded.delayMs };
    const event = { type: 'PAY', payment, attempt: attempts.length, throws: false, collected: ALL_ENTRIES } as const;
    const { error } = await this.#retry({ type: 'pay', account: from, event, key: `payment-${id}`, mayDiffer: true });
    recorded.isRepeated = !error;
    return !error;
  }

  /** Waits until the healed instances are idle, and reads all accounts. Returns undefined if one is unreadable. */
  async #settle(): Promise<EntityHistory | undefined> {
    const list = async (query: EntityListQuery) => (await this.#retry({ type: 'list', query })).ids ?? [];
    // Poll with `list`, which loads no entity. A read would restart timers and promises, and hide a failure to resume
    // them unprompted.
    const stuck = await poll(
      () => list({ state: 'busy', status: 'active' }),
      (ids) => ids.length === 0,
    );
    const problem = await poll(
      () => this.#idleProblem(),
      (text) => !text,
    );
    if (problem) this.#problem(problem);
    const read = async () => {
      const accounts = await this.#readAccounts();
      const parked = await list({ status: 'parked' });
      const { version } = this.#fleet;
      return accounts && { payments: this.payments, accounts, version, parked, stuck, isLossy: this.#isLossy };
    };
    // The reads are not atomic, and a message may still be in transit.
    // Journals only grow, so reading again hides no violation.
    return poll(read, (history) => !history || judgeEntities(history).problems.length === 0);
  }

  async #idleProblem(): Promise<string | undefined> {
    const responses = await Promise.all(this.#fleet.ready.map((instance) => instance.request({ type: 'status' })));
    const total = (field: 'shards' | 'active') =>
      responses.reduce((sum, { status }) => sum + (status?.[field] ?? 0), 0);
    if (total('shards') !== ACCOUNT_OPTIONS.shards)
      return `the instances serve ${total('shards')} of ${ACCOUNT_OPTIONS.shards} shards`;
    return total('active') > 0 ? `${total('active')} entities stay in memory without requests` : undefined;
  }

  async #readAccounts(): Promise<FinalAccount[] | undefined> {
    const accounts: FinalAccount[] = [];
    await forEach(this.#journals.entries(), async ([id, journal]) => {
      const { context, error } = await this.#retry({ type: 'read', account: id });
      if (error) return false;
      if (!context && this.#mayBeLost(id)) return this.#journals.delete(id);
      if (!context) this.#problem(`${id} was created, but is lost`);
      const { records } = await this.#retry({ type: 'history', account: id });
      if (!context || !records) return false;
      const length = context.offset + context.entries.length;
      const entries = this.#isLossy ? entriesOf(records).slice(0, length) : journal.entries;
      if (this.#isLossy && entries.reduce(hashWithEntry, 0) !== context.hash)
        this.#reportOnce(id, `${id} has a state that its stored history does not lead to`);
      accounts.push({ id, balance: context.balance, version: context.version, entries, records });
      return true;
    });
    return accounts.length === this.#journals.size ? accounts : undefined;
  }

  /**
   * A payment with a key is repeated at another instance after each error, and sometimes after a success.
   * Its event stays the same once it may have taken effect, because a used key refuses any other.
   */
  async #pay(payment: Payment, hasKey: boolean, isDormant: boolean): Promise<void> {
    const account = payment.from;
    if (isDormant && (await this.#request({ type: 'open', account })).error) return;
    const attempts: RecordedPayment['attempts'] = [];
    const recorded: RecordedPayment = { ...payment, at: Date.now(), hasKey, isDormant, attempts };
    this.payments.push(recorded);
    const key = hasKey ? `payment-${payment.id}` : undefined;
    let event: PayEvent | undefined;
    for (let instance = this.#pick(); instance; instance = this.#pick(instance)) {
      const attempt = attempts.length;
      const throws = attempt === 0 && payment.id % THROW_EVERY === 0;
      if (!event || attempts.every((outcome) => outcome === 'failed'))
        event = { type: 'PAY', payment, attempt, throws, collected: this.#collected(account) };
      const { error, context } = await this.#request({ type: 'pay', account, event, key }, instance);
      const journal = this.#journals.get(account);
      if (attempt === 0 && context && journal && !this.#isLossy)
        recorded.snapshot = journal.compareWithStep(context, payment);
      attempts.push(error ? (error.definite ? 'failed' : 'unknown') : 'ok');
      const repeats = error !== undefined || (!isDormant && this.#routes.between(0, 1) < 0.2);
      if (!hasKey || !repeats || attempts.length === MAX_ATTEMPTS) break;
      await setTimeout(this.#routes.between(0, 1_500));
    }
    if (attempts.includes('ok')) this.acknowledged++;
  }

  #pick(previous?: InstanceProcess): InstanceProcess | undefined {
    const { ready } = this.#fleet;
    return this.#routes.one(ready.length > 1 ? ready.filter((each) => each !== previous) : ready);
  }

  #collected(account: string): number {
    return this.#isLossy ? ALL_ENTRIES : (this.#journals.get(account)?.entries.length ?? 0);
  }

  /** A failover can lose the creation of a dormant account. */
  #mayBeLost(account: string): boolean {
    return this.#isLossy && !ACCOUNTS.includes(account);
  }

  /** Repeats a request while no fault is active, so it must succeed in the end. */
  async #retry(request: InstanceRequest, signal?: AbortSignal): Promise<InstanceResponse> {
    const isHopeless = () => signal?.aborted || this.#fleet.ready.length === 0;
    const response = await poll(
      () => this.#request(request),
      ({ error }) => !error || isHopeless(),
    );
    if (response.error && !signal?.aborted)
      this.#problem(`"${request.type}" fails without any fault: ${response.error.message}`);
    return response;
  }

  async #request(request: InstanceRequest, instance = this.#pick()): Promise<InstanceResponse> {
    if (!instance) return { error: { code: 'NODE_DOWN', message: 'No instance is running.', definite: true } };
    const account = 'account' in request ? request.account : '';
    const collected = this.#collected(account);
    const response = await instance.request(request);
    const { error, context } = response;
    if (error) {
      this.errors[error.code] = (this.errors[error.code] ?? 0) + 1;
      const isPlanned = error.code === 'EVENT_REFUSED' && request.type === 'pay' && request.event.throws;
      // While no instance of the new version serves, the old ones cannot tell a deployment from a rollback.
      const isStranded =
        error.code === 'ENTITY_PARKED' &&
        error.message.includes('stored by version') &&
        instance.config.version < this.#fleet.version;
      const isLost = error.code === 'ENTITY_NOT_FOUND' && this.#mayBeLost(account);
      if (!isPlanned && !isStranded && !isLost && !EXPECTED_ERRORS.includes(error.code))
        this.#reportOnce(error.code, `a request failed with ${error.code}: ${error.message}`);
    }
    if (!context) return response;
    this.largestBytes = Math.max(this.largestBytes, JSON.stringify(context).length);
    const journal = this.#journals.get(account) ?? new AccountJournal();
    this.#journals.set(account, journal);
    const problem = !this.#isLossy && journal.add(context, collected);
    if (problem) this.#reportOnce(account, `${account} ${problem}`);
    return response;
  }

  #reportOnce(subject: string, problem: string): void {
    if (!this.#reported.has(subject)) this.#problem(problem);
    this.#reported.add(subject);
  }
}
