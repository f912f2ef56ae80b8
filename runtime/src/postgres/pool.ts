import type { EventEmitter } from 'node:events';
import { processWide } from '@synod/protocol/internal';

/** The part of `pg.PoolClient` that Synod uses. */
export interface PostgresClient {
  query(config: { text: string; values: unknown[] }): Promise<{ rows: unknown[] }>;
  release(discard?: boolean): void;
  on(event: 'error', listener: () => void): unknown;
  off(event: 'error', listener: () => void): unknown;
}

/** The part of `pg.Pool` that Synod uses. */
export interface PostgresPool {
  readonly totalCount: number;
  readonly options?: { connectionTimeoutMillis?: number | undefined };
  connect(): Promise<PostgresClient>;
  on(event: 'error', listener: () => void): unknown;
  off(event: 'error', listener: () => void): unknown;
}

type PoolOptions = Record<string, unknown>;

/** The further members of a real `pg.Pool`. An app's wrapper may lack them. */
interface DriverPool extends EventEmitter, Pick<PostgresPool, 'connect' | 'totalCount'> {
  readonly options: PoolOptions;
  readonly idleCount: number;
  readonly waitingCount: number;
  readonly ending: boolean;
  Client: new (options: PoolOptions) => object;
  end(): Promise<void>;
}

type PoolClass = new (options: PoolOptions) => DriverPool;

type Purpose = 'lease' | 'rows' | 'scan' | 'decision' | 'sessions';

/** Each purpose has a spare pool with these settings. It has two connections, because one may hang. */
const SPARE = { max: 2, min: 0, idleTimeoutMillis: 5_000, allowExitOnIdle: true };

/** A call waits this many milliseconds for the app's pool before it opens a spare connection. */
const PATIENCE_MS = 25;

/** Synod joins the queue of the app's pool no more while it has this many places there. */
const MAX_QUEUED = 256;

/** An `error` event without a listener would end the process. The pool discards the connection, and its query rejects. */
const ignore = (): void => {};

function ignoreErrors(client: PostgresClient): void {
  client.off('error', ignore);
  client.on('error', ignore);
}

/** The driver's own class, since the constructor of an app's subclass may take other arguments. */
function driverClassOf(pool: object): PoolClass | undefined {
  const prototype = Object.getPrototypeOf(pool);
  if (!prototype) return undefined;
  return Object.hasOwn(prototype, 'newClient') ? prototype.constructor : driverClassOf(prototype);
}

/** The pool hides the password from a spread. */
const copyOf = (options: PoolOptions): PoolOptions => ({ ...options, password: options.password });

/** Gets connections from the app's pool, or from spare pools with the same settings while the app's is full. */
export class PostgresConnections {
  readonly #pool: DriverPool;
  readonly #Pool: PoolClass | undefined;
  readonly #spares = new Map<Purpose, DriverPool>();
  readonly #users = new Set<object>();
  #queued = 0;
  #longestMs = 0;

  constructor(pool: PostgresPool) {
    this.#pool = pool as unknown as DriverPool;
    this.#Pool = driverClassOf(pool);
    pool.on('error', ignore);
    // An error can arrive before the promise of `connect` resolves.
    this.#pool.on('acquire', ignoreErrors);
    if (!this.#Pool) return;
    // A connection that hangs while it opens would occupy its slot forever. The pool's own option would also limit the app's waits in the queue.
    this.#pool.Client = new Proxy(this.#pool.Client, {
      construct: (Client, [options]) =>
        new Client({ ...copyOf(options), connectionTimeoutMillis: options.connectionTimeoutMillis ?? this.#longestMs }),
    });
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
    this.#longestMs = Math.max(this.#longestMs, timeoutMs);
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
      if (this.#queued < MAX_QUEUED) this.#fromPool(timeoutMs).then(take, fail);
      const deadline = setTimeout(() => fail(new Error(`no free connection within ${timeoutMs} ms`)), timeoutMs);
      const isFull = () => this.#pool.waitingCount > this.#pool.idleCount;
      // If the server refuses a spare connection, the call keeps waiting for the app's pool.
      const askSpare = () => isFull() && this.#spare(purpose, timeoutMs)?.connect().then(take, ignore);
      if (isFull() && this.#spares.get(purpose)?.idleCount) askSpare();
      else patience = setTimeout(askSpare, PATIENCE_MS);
    });
  }

  /** The pool reads its time limit during the call, and leaves no abandoned request in its queue. */
  #fromPool(timeoutMs: number): Promise<PostgresClient> {
    const { options = {} } = this.#pool;
    const given = options.connectionTimeoutMillis;
    options.connectionTimeoutMillis ??= timeoutMs;
    const connecting = this.#pool.connect();
    if (this.#Pool) options.connectionTimeoutMillis = given;
    this.#queued++;
    return connecting.finally(() => this.#queued--);
  }

  #spare(purpose: Purpose, timeoutMs: number): DriverPool | undefined {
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
    return spare;
  }
}

const shared = processWide('postgresConnections', () => new WeakMap<PostgresPool, PostgresConnections>());

/** All users of a pool share its listeners and spare connections. */
export function connectionsOf(pool: PostgresPool): PostgresConnections {
  const connections = shared.get(pool) ?? new PostgresConnections(pool);
  shared.set(pool, connections);
  return connections;
}
