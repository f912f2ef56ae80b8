import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { setTimeout } from 'node:timers/promises';
import { type PostgresServer, type StandbyMode, startPostgresServer } from '@synod/cluster/postgres';
import { SynodError } from '@synod/protocol';

/** @throws SynodError `POSTGRES_DRIVER_MISSING`. */
export async function loadPg(): Promise<Pick<typeof import('pg'), 'Pool'>> {
  try {
    return (await import('pg')).default;
  } catch (cause) {
    throw new SynodError('POSTGRES_DRIVER_MISSING', 'Cannot load the package pg; run "npm install pg".', { cause });
  }
}

/** `reset` closes connections. `stall` holds their data back, so a commit can arrive after its sender has given up. */
export type DatabaseCut = 'reset' | 'stall';

/** A loopback proxy between one instance and the database. */
class DatabaseProxy {
  readonly server = createServer({ noDelay: true }, (socket) => this.#accept(socket));
  readonly #port: () => number;
  readonly #sockets = new Set<Socket>();
  #cut: DatabaseCut | undefined;

  constructor(databasePort: () => number) {
    this.#port = databasePort;
  }

  setCut(cut: DatabaseCut | undefined): void {
    this.#cut = cut;
    for (const socket of this.#sockets) {
      if (cut === 'reset') socket.destroy();
      else if (cut === 'stall') socket.pause();
      else socket.resume();
    }
  }

  #accept(client: Socket): void {
    if (this.#cut === 'reset') return void client.destroy();
    const database = connect({ host: '127.0.0.1', port: this.#port(), noDelay: true });
    this.#forward(client, database);
    this.#forward(database, client);
    this.setCut(this.#cut);
  }

  #forward(from: Socket, to: Socket): void {
    this.#sockets.add(from);
    from.on('data', (data) => to.write(data)).on('error', () => {});
    from.on('close', () => {
      this.#sockets.delete(from);
      to.end();
    });
  }
}

/** Each step has a history record, and none expires during a run. */
const countSteps = (server: PostgresServer): Promise<number> =>
  server.sql('SELECT count(*) FROM synod.entity_history').then(Number);

/** A temporary PostgreSQL server, with a proxy per instance. Its crashes, restarts and failovers run one at a time. */
export class FaultyDatabase {
  failovers = 0;
  /** The number of failovers that have lost committed steps. */
  lossyFailovers = 0;
  readonly #proxies: ReadonlyMap<string, DatabaseProxy>;
  readonly #mode: StandbyMode | undefined;
  #primary: PostgresServer;
  #standby: PostgresServer | undefined;
  /** The port that the proxies use. It changes only after a promotion, because a standby's reads may be stale. */
  #port: number;
  #last: Promise<void> = Promise.resolve();
  #isCrashed = false;
  #isStandbyCut = false;

  private constructor(primary: PostgresServer, slots: readonly string[], mode: StandbyMode | undefined) {
    this.#primary = primary;
    this.#port = primary.port;
    this.#mode = mode;
    this.#proxies = new Map(slots.map((slot) => [slot, new DatabaseProxy(() => this.#port)]));
  }

  /** @throws SynodError `POSTGRES_DRIVER_MISSING`, `POSTGRES_NOT_STARTED`. */
  static async start(slots: readonly string[], mode: StandbyMode | undefined): Promise<FaultyDatabase> {
    await loadPg();
    // A standby inherits the setting, so after its promotion commits wait for the next standby.
    const settings = { synchronous_standby_names: mode === 'sync' ? '*' : '', fsync: mode === 'async' ? 'off' : 'on' };
    const primary = await startPostgresServer({ settings });
    const database = new FaultyDatabase(primary, slots, mode);
    try {
      if (mode) database.#standby = await primary.startStandby(mode);
      for (const { server } of database.#proxies.values()) await once(server.listen(0, '127.0.0.1'), 'listening');
      return database;
    } catch (error) {
      await database.close();
      throw error;
    }
  }

  urlFor(slot: string): string {
    const url = new URL(this.#primary.url);
    url.port = String(((this.#proxies.get(slot) as DatabaseProxy).server.address() as AddressInfo).port);
    return url.href;
  }

  /** Cuts these instances off, and reconnects all others. */
  cut(slots: readonly string[], cut?: DatabaseCut): void {
    for (const [slot, proxy] of this.#proxies) proxy.setCut(slots.includes(slot) ? cut : undefined);
  }

  crash(): Promise<void> {
    return this.#enqueue(async () => {
      this.#isCrashed = true;
      await this.#primary.crash();
    });
  }

  /** Restarts the primary if it has crashed. */
  recover(): Promise<void> {
    return this.#enqueue(async () => {
      if (this.#isCrashed) await this.#startPrimary();
    });
  }

  /** Makes the standby miss all further commits. A synchronous standby is not promoted within `leastMs`. */
  cutStandby(leastMs: number): Promise<void> {
    return this.#enqueue(async () => {
      this.#isStandbyCut = true;
      if (this.#mode === 'async') return this.#standby?.stopReplication().catch(this.#standby.crash);
      await this.#standby?.crash();
      await setTimeout(leastMs);
    });
  }

  /** If the standby is cut off: destroys the primary, promotes the standby, and starts a new standby. */
  failOver(): Promise<void> {
    return this.#enqueue(async () => {
      if (!this.#isStandbyCut || !this.#standby) return;
      const isAsync = this.#mode === 'async';
      // This fails if Ctrl-C has stopped the servers.
      if (isAsync) await this.#prepareLoss(this.#standby).catch(() => {});
      const former = this.#primary;
      await former.crash();
      this.#primary = this.#standby;
      this.#standby = undefined;
      this.#isStandbyCut = false;
      // Ctrl-C also ends PostgreSQL's programs, so the first try may fail.
      await (isAsync ? this.#promote() : this.#startPrimary()).catch(() => this.#startPrimary());
      this.failovers++;
      await former.close();
    });
  }

  /** Restarts both servers. */
  restart(): Promise<void> {
    return this.#enqueue(async () => {
      await this.#standby?.restart();
      await this.#startPrimary();
    });
  }

  async close(): Promise<void> {
    for (const proxy of this.#proxies.values()) {
      proxy.setCut('reset');
      proxy.server.close();
    }
    await this.#last.catch(() => {});
    await Promise.all([this.#primary.close(), this.#standby?.close()]);
  }

  async #startPrimary(): Promise<void> {
    await this.#primary.restart();
    this.#isCrashed = false;
    if (this.#mode && !this.#standby) await this.#promote();
  }

  async #prepareLoss(standby: PostgresServer): Promise<void> {
    if (this.#isCrashed) await this.#startPrimary();
    // Every other failover takes almost no time, so that leases and requests outlive it.
    if (this.failovers % 2 === 0) await standby.promote();
    if ((await countSteps(standby)) < (await countSteps(this.#primary))) this.lossyFailovers++;
  }

  async #promote(): Promise<void> {
    await this.#primary.promote();
    this.#port = this.#primary.port;
    this.#standby = await this.#primary.startStandby(this.#mode);
  }

  #enqueue(action: () => Promise<void>): Promise<void> {
    this.#last = this.#last.catch(() => {}).then(action);
    return this.#last;
  }
}
