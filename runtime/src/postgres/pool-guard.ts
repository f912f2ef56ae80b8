// A rollback does not undo what a transaction's function has run on another connection. So each `connect` of a pool,
// which `pool.query` calls too, first looks whether its async context belongs to such a function. The check is in the
// driver's class, because an ORM may hide its pool.
import { AsyncLocalStorage } from 'node:async_hooks';
import { subscribe } from 'node:diagnostics_channel';
import { processWide, replaceProperty, SynodError } from '@synod/statechart/internal';

const shared = processWide('postgresPoolGuard', () => ({
  current: new AsyncLocalStorage<PoolGuard | undefined>(),
  /** The methods `connect` that have the check. */
  guarded: new WeakSet<object>(),
  watchesDrivers: false,
}));

/** Refuses all pools to the function of one transaction. */
export class PoolGuard {
  /** Set once the function has used a pool. The transaction must fail, even if the function has caught the error. */
  misuse: SynodError | undefined;
  readonly #owner: string;
  #isOver = false;
  #running = 0;

  constructor(owner: 'fromSql' | 'postgresResource') {
    this.#owner = owner;
  }

  /** Refuses the pools to all that `work` starts, until both `end` has been called and `work` has settled. */
  async follow<T>(work: () => T): Promise<Awaited<T>> {
    this.#running++;
    try {
      // A lazy query starts when it is awaited.
      return await shared.current.run(this, async () => await work());
    } finally {
      this.#running--;
    }
  }

  end(): void {
    this.#isOver = true;
  }

  /** Returns the error with which a request for a connection fails, if it must. */
  refuse(): SynodError | undefined {
    if (this.#isOver && this.#running === 0) return undefined;
    this.misuse ??= new SynodError(
      'POSTGRES_WORK_OUTSIDE',
      `The function of ${this.#owner} used a pool instead of its client, so that query did not run; run all statements on the client, also reads and those of an ORM. For another database, or a write that must outlast a rollback, use outsideTransaction(() => …).`,
    );
    return this.misuse;
  }
}

/** Runs Synod's own code, which a transaction's function may have called. */
export const unguarded = <T>(call: () => T): T => shared.current.run(undefined, call);

/**
 * Lets `work` use pools of `pg` within the function of `fromSql` or `postgresResource`, as for another database.
 * No rollback undoes these statements, and they run again whenever that function does.
 */
export const outsideTransaction = <T>(work: () => T | PromiseLike<T>): Promise<T> =>
  unguarded(async () => await work());

/** A proxy keeps the marks that a tracer has left on the method. */
function guardConnect(owner: object): void {
  const connect = Object.getOwnPropertyDescriptor(owner, 'connect')?.value;
  if (typeof connect !== 'function' || shared.guarded.has(connect)) return;
  const guarded = new Proxy(connect, {
    apply(_, pool, args) {
      const refusal = shared.current.getStore()?.refuse();
      if (!refusal) return Reflect.apply(connect, pool, args);
      // `pool.query` passes a callback.
      return typeof args[0] === 'function' ? process.nextTick(args[0], refusal) : Promise.reject(refusal);
    },
  });
  shared.guarded.add(guarded);
  replaceProperty(owner, 'connect', guarded);
}

function guardModule(id: string, exported: unknown): void {
  const prototype = /pg-pool/.test(id) && Object(exported).prototype;
  if (prototype?.newClient) guardConnect(prototype);
}

/** Guards each copy of the driver that Node has loaded or will load. An ORM may bring its own. */
function watchDrivers(): void {
  if (shared.watchesDrivers) return;
  shared.watchesDrivers = true;
  // A bundler would try to resolve an imported `createRequire`.
  const { cache = {} } = process.getBuiltinModule('node:module').createRequire(process.execPath);
  for (const [id, module] of Object.entries(cache)) guardModule(id, module?.exports);
  subscribe('tracing:module.require:end', (message) => guardModule(Object(message).id, Object(message).result));
}

/** Puts the check into all pools. `pool` leads to a driver that is bundled with the app, or to a wrapper's class. */
export function guardPools(pool: object): void {
  watchDrivers();
  for (let owner = pool; owner; owner = Object.getPrototypeOf(owner)) guardConnect(owner);
}
