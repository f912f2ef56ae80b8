import type { EventEmitter } from 'node:events';
import { processWide } from '@synod/statechart/internal';
import { AbandonedSessions } from './abandoned.ts';
import { guardPools, unguarded } from './pool-guard.ts';
import { isLockTimeout, type PostgresQuery, postgresFailedError } from './query.ts';
import type { PostgresSettings } from './settings.ts';
import type { PostgresClient, PostgresPool } from './types.ts';

type PoolOptions = Record<string, unknown>;

/** The further members of a real `pg.Pool`. An app's wrapper may lack them. */
interface DriverPool extends EventEmitter, Pick<PostgresPool, 'connect' | 'totalCount'> {
  readonly options: PoolOptions;
  readonly idleCount: number;
  readonly waitingCount: number;
  readonly ending: boolean;
  readonly Client: unknown;
  readonly _pendingQueue?: object[];
  newClient(request: object): void;
  end(): Promise<void>;
}

type PoolClass = new (options: PoolOptions) => DriverPool;

export type Purpose = 'lease' | 'rows' | 'scan' | 'decision' | 'sessions' | 'listener' | `node ${string}`;

/** Each purpose has a spare pool with these settings. It has two connections, because one may hang. */
const SPARE = { max: 2, min: 0, idleTimeoutMillis: 5_000, allowExitOnIdle: true };

/** A call waits this many milliseconds for the app's pool before it opens a spare connection. */
const PATIENCE_MS = 25;

/** Synod joins the queue of the app's pool no more while it has this many places there. */
const MAX_QUEUED = 256;

/**
 * An `error` event without a listener would end the process. The pool discards the connection, and its query rejects.
 */
const ignore = (): void => {};

function ignoreErrors(client: PostgresClient): void {
  client.off('error', ignore);
  client.on('error', ignore);
}

/** A `pg.Client` also has `connect`. */
export const isPool = (pool: { connect?: unknown; totalCount?: unknown } | undefined): boolean =>
  typeof pool?.connect === 'function' && typeof pool.totalCount === 'number';

/** The driver's own class, since the constructor of an app's subclass may take other arguments. */
function driverClassOf(pool: object): PoolClass | undefined {
  const prototype = Object.getPrototypeOf(pool);
  if (!prototype) return undefined;
  return Object.hasOwn(prototype, 'newClient') ? prototype.constructor : driverClassOf(prototype);
}

/** The pool hides the password from a spread. */
const copyOf = (options: PoolOptions): PoolOptions => ({ ...options, password: options.password });

/** The pool reads its time limit during the call. So the limit applies to no request of the app. */
function withTimeout<T>(options: PoolOptions, timeoutMs: number | undefined, call: () => T): T {
  const given = options.connectionTimeoutMillis;
  options.connectionTimeoutMillis ||= timeoutMs;
  try {
    return call();
  } finally {
    options.connectionTimeoutMillis = given;
  }
}

/** Gets connections from the app's pool, or from spare pools with the same settings while the app's is full. */
export class PostgresConnections {
  readonly pool: PostgresPool;
  readonly #pool: DriverPool;
  readonly #Pool: PoolClass | undefined;
  readonly #spares = new Map<Purpose, DriverPool>();
  readonly #users = new Set<object>();
  #queued = 0;
  /** The real pool, also behind a wrapper. */
  #driver: DriverPool | undefined;
  /** The time limits of Synod's requests in the driver's queue. */
  readonly #timeouts = new WeakMap<object, number>();
  readonly abandoned = new AbandonedSessions((ms) => this.fromSpare('sessions', ms) ?? this.connect('sessions', ms));

  constructor(pool: PostgresPool) {
    this.pool = pool;
    this.#pool = pool as unknown as DriverPool;
    this.#Pool = driverClassOf(pool);
    guardPools(pool);
    pool.on('error', ignore);
    // An error can arrive before the promise of `connect` resolves.
    this.#pool.on('acquire', ignoreErrors);
    const adopt = (driver: DriverPool) => this.#adopt(driver);
    // The events of a wrapper come from the real pool.
    this.#pool.on('acquire', function (this: DriverPool) {
      adopt(this);
    });
    adopt(this.#pool);
  }

  /** The most connections of the app's pool. A wrapper may hide it. */
  get size(): number | undefined {
    return Number((this.#driver ?? this.#pool).options?.max) || undefined;
  }

  get hasSpares(): boolean {
    return this.#Pool !== undefined;
  }

  /** A request that leaves the queue may open a connection. If that hangs, it would occupy its slot forever. */
  #adopt(driver: DriverPool | undefined): void {
    if (this.#driver || !driver?.newClient) return;
    this.#driver = driver;
    guardPools(driver);
    const open = driver.newClient.bind(driver);
    driver.newClient = (request) => withTimeout(driver.options, this.#timeouts.get(request), () => open(request));
  }

  /** Allows spare connections until the returned function is called. */
  retain(): () => void {
    const release = () => {
      this.#users.delete(release);
      if (this.#users.size > 0) return;
      for (const spare of this.#spares.values()) void spare.end();
      this.#spares.clear();
    };
    this.#users.add(release);
    return release;
  }

  connect(purpose: Purpose, timeoutMs: number): Promise<PostgresClient> {
    const pool = this.#pool;
    // The driver hands an idle connection over before any timer could fire.
    if (pool.connect === this.#Pool?.prototype.connect && pool.idleCount > pool.waitingCount)
      return this.fromPool(timeoutMs);
    return new Promise((resolve, reject) => {
      let isOver = false;
      let patience: NodeJS.Timeout | undefined;
      const end = () => {
        isOver = true;
        clearTimeout(deadline);
        clearTimeout(patience);
      };
      const fail = (error: unknown) => {
        end();
        reject(error);
      };
      const take = (client: PostgresClient) => {
        ignoreErrors(client);
        if (isOver) return client.release();
        end();
        resolve(client);
      };
      if (this.#queued < MAX_QUEUED) {
        this.#queued++;
        this.fromPool(timeoutMs)
          .finally(() => this.#queued--)
          .then(take, fail);
      }
      const deadline = setTimeout(() => fail(new Error(`no free connection within ${timeoutMs} ms`)), timeoutMs);
      const isFull = () => pool.waitingCount > pool.idleCount;
      // If the server refuses a spare connection, the call keeps waiting for the app's pool.
      const askSpare = () => isFull() && this.fromSpare(purpose, timeoutMs)?.then(take, ignore);
      if (isFull() && this.#spares.get(purpose)?.idleCount) askSpare();
      else patience = setTimeout(askSpare, PATIENCE_MS);
    });
  }

  /** Uses no spare connection. A request that times out leaves the pool's queue. */
  fromPool(timeoutMs: number): Promise<PostgresClient> {
    const { options = {}, _pendingQueue: queue = [] } = this.#driver ?? this.#pool;
    const place = queue.length;
    const connecting = withTimeout(options, timeoutMs, () => unguarded(() => this.#pool.connect()));
    if (queue[place]) this.#timeouts.set(queue[place], timeoutMs);
    return connecting;
  }

  /** Returns undefined for a wrapper of a pool, and while nothing retains the connections. */
  fromSpare(purpose: Purpose, timeoutMs: number): Promise<PostgresClient> | undefined {
    const pool = this.#pool;
    if (!this.#Pool || pool.ending || this.#users.size === 0) return undefined;
    const options = { ...copyOf(pool.options), ...SPARE, Client: pool.Client, connectionTimeoutMillis: timeoutMs };
    const spare =
      this.#spares.get(purpose) ??
      new this.#Pool(options)
        .on('error', ignore)
        .on('acquire', ignoreErrors)
        // The app's listeners may prepare each session, as with SET ROLE.
        .on('connect', (client) => pool.emit('connect', client));
    this.#spares.set(purpose, spare);
    // The app may have changed its password since.
    Object.assign(spare.options, options);
    return unguarded(() => spare.connect());
  }
}

const shared = processWide('postgresConnections', () => new WeakMap<PostgresPool, PostgresConnections>());

/** All users of a pool share its listeners and spare connections. */
export function connectionsOf(pool: PostgresPool): PostgresConnections {
  const connections = shared.get(pool) ?? new PostgresConnections(pool);
  shared.set(pool, connections);
  return connections;
}

/** Each query waits `connectMs` for a connection, and `responseMs` for its response. */
export function createPostgresQuery(
  connections: PostgresConnections,
  purpose: Purpose,
  connectMs: number,
  responseMs = connectMs,
  settings?: PostgresSettings,
): PostgresQuery {
  const { abandoned } = connections;
  return async <Row>(text: string, ...values: unknown[]) => {
    let client: PostgresClient | undefined;
    try {
      client = await connections.connect(purpose, connectMs);
      const rows = await abandoned.query<Row>(client, responseMs, text, values, settings);
      client.release();
      return rows;
    } catch (error) {
      if (!client) throw postgresFailedError(error, true);
      // The connection may hang, lead to a former primary that is now read-only, or remain in a failed transaction.
      if (!isLockTimeout(error) || settings || text.startsWith('BEGIN')) abandoned.discard(client, connectMs);
      else client.release();
      throw error;
    }
  };
}
