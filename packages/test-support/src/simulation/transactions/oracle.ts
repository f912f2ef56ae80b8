import type { Incarnation, SimulatedWorld } from '../world.ts';
import { KeyOracle } from './key-oracle.ts';
import type { Protocol, TransactionPlan } from './plan.ts';

export type Decision = 'commit' | 'abort';

/** One call of `run`. Its operations carry its number. */
export interface Request {
  readonly node: string;
  readonly protocol: Protocol;
  readonly addresses: readonly string[];
  readonly key: string | undefined;
  id?: string;
  /** The answer that forbids a commit of this request. */
  ban?: string;
}

/** The facts about one id. The sets contain addresses of resources. */
export interface Transaction {
  readonly id: string;
  readonly firstSeenAt: number;
  readonly asked: Set<string>;
  readonly agreed: Set<string>;
  readonly told: Set<string>;
  /** The process that has taken the lock, for each address. */
  readonly locked: Map<string, Incarnation>;
  unlockedAt: number;
  /** Whether a resource has taken a lock after a call of `abort`. */
  hasLateLock?: boolean;
  request?: Request;
  outcome?: { readonly decision: Decision; readonly witness: string };
}

interface Result {
  readonly id: string;
  readonly decision: Decision;
  readonly pending: readonly string[];
}

/** Judges the host by the calls of resources and the answers to callers. It reads no message and no row. */
export class TransactionOracle {
  readonly transactions = new Map<string, Transaction>();
  readonly keys: KeyOracle;
  readonly #requests: Request[] = [];
  readonly #world: SimulatedWorld;
  readonly #isShared: boolean;

  constructor(world: SimulatedWorld, { keyTtlMs, isShared }: TransactionPlan) {
    this.#isShared = isShared;
    this.#world = world;
    this.keys = new KeyOracle(world, keyTtlMs);
  }

  /** The transactions that hold a lock. */
  get holders(): Transaction[] {
    return [...this.transactions.values()].filter(({ locked }) => locked.size > 0);
  }

  /** Returns the number of the request. */
  requested(request: Request): number {
    if (request.key) this.keys.used(request.key);
    return this.#requests.push(request) - 1;
  }

  /** Records a call of `prepare`. */
  asked(id: string, address: string, number: number): Transaction {
    const world = this.#world;
    const transaction = this.#of(id);
    const request = this.#requests[number] as Request;
    transaction.request ??= request;
    request.id ??= id;
    // The record of a transaction lasts as long as a key.
    this.keys.used(id);
    world.check('an id is not reused', transaction.request !== request && `${id} names two requests`);
    world.check('a request has one id', request.id !== id && `request ${number} is ${request.id} and ${id}`);
    // A stalled instance may prepare after another has aborted.
    const isRepeated = transaction.asked.has(address) || (!this.#isShared && transaction.told.has(address));
    world.check('prepare is the first call', isRepeated && `${address} prepares ${id} after another call`);
    transaction.asked.add(address);
    return transaction;
  }

  /** Records a call of `commit` or `abort`. */
  told(id: string, address: string, decision: Decision): Transaction {
    const transaction = this.decided(id, decision, address);
    if (transaction.told.has(address)) this.#world.count(`repeated ${decision}`);
    transaction.told.add(address);
    return transaction;
  }

  decided(id: string, decision: Decision, witness: string): Transaction {
    const world = this.#world;
    const transaction = this.#of(id);
    const { outcome, request, agreed } = transaction;
    if (outcome) {
      const text = `${id} is ${outcome.decision} for ${outcome.witness}, and ${decision} for ${witness}`;
      world.check('no decision is split', outcome.decision !== decision && text);
      return transaction;
    }
    transaction.outcome = { decision, witness };
    if (request) world.count(`${this.#isShared ? 'shared' : request.protocol} ${decision}`);
    if (decision === 'abort') return transaction;
    const missing = request ? request.addresses.find((address) => !agreed.has(address)) : 'any resource';
    world.check('a commit needs every vote', missing && `${id} commits without the vote of ${missing}`);
    if (request?.ban) world.fail('an answer is true', `${id} commits, but ${request.ban}`);
    if (request?.key) this.keys.committed(request.key, transaction);
    return transaction;
  }

  answered(request: Request, { id, decision, pending }: Result, isRefused: boolean): void {
    const world = this.#world;
    const transaction = this.decided(id, decision, `a caller on ${request.node}`);
    const { locked, agreed, hasLateLock, request: first = request } = transaction;
    if (transaction.request && request.key)
      world.check(
        'a key is refused exactly for other operations',
        isRefused !== (first !== request) && `${request.key} is ${isRefused ? 'refused' : 'answered'} with ${id}`,
      );
    if (first !== request) {
      world.count(`key answered on ${first.node === request.node ? 'the same' : 'another'} node`);
      if (!request.key || request.key !== first.key) world.fail('an answer is true', `${id} is another request`);
    }
    if (decision === 'abort' || first !== request) this.ban(request, `run returned ${decision} of ${id}`);
    if (request.key) this.keys.answered(request.key, decision);
    if (pending.length > 0) world.count('answer with pending resources');
    // A repeated key is answered from the record, which cannot know of a stalled instance's late lock.
    if (this.#isShared && hasLateLock && first !== request) return;
    const hidden = [...locked.keys()].find((address) => agreed.has(address) && !pending.includes(address));
    world.check('a decision is applied or pending', hidden && `${hidden} has not applied the ${decision} of ${id}`);
  }

  /** Records the end of a shutdown. Its warning names at most 20 parts, and counts the others. */
  shutDown(incarnation: Incarnation, warning = ''): void {
    for (const { id } of this.lockedBy(incarnation)) {
      const isLogged = warning.includes(`${id} (`) || / and \d+ more/.test(warning);
      this.#world.check('a shutdown logs what it leaves', !isLogged && `${incarnation.node} leaves ${id} in silence`);
    }
  }

  lockedBy(incarnation: Incarnation): Transaction[] {
    return this.holders.filter(({ locked }) => [...locked.values()].includes(incarnation));
  }

  /** Records that a request has not committed, and never may. */
  ban(request: Request, reason: string): void {
    const hasCommitted = this.transactions.get(request.id ?? '')?.outcome?.decision === 'commit';
    request.ban = reason;
    this.#world.check('an answer is true', hasCommitted && `${request.id} has committed, but ${reason}`);
  }

  #of(id: string): Transaction {
    const transaction: Transaction = this.transactions.get(id) ?? {
      id,
      firstSeenAt: this.#world.time.now(),
      asked: new Set(),
      agreed: new Set(),
      told: new Set(),
      locked: new Map(),
      unlockedAt: 0,
    };
    this.transactions.set(id, transaction);
    return transaction;
  }
}
