import { checkNodeOptions } from '@synod/protocol/internal/host';
import type { Transport } from '@synod/runtime';
import { connectionsOf, type PostgresPool } from '@synod/runtime/internal/postgres';
import { type ConnectOptions, RelayTransport } from '@synod/runtime/internal/wire';
import { checkSchemaName } from '../../../values/ids.ts';
import { checkPoolOptions } from '../options.ts';
import { PostgresSocketProvider } from './provider.ts';

/** The options of `createPostgresTransport`. */
export interface PostgresTransportOptions {
  /** The cluster's name. Nodes of other clusters may use the same tables, but cannot be reached. */
  readonly cluster: string;
  /** The app's `pg.Pool`. The transport opens two further connections with its settings, and never ends it. */
  readonly pool: PostgresPool;
  /** The schema of the transport's tables. It is created if missing. Default `synod`. */
  readonly schema?: string;
  /**
   * Milliseconds to wait for a connection, and then for a response. A node that is silent for about this long counts as
   * dead, and its name becomes free. Default 5,000.
   */
  readonly timeoutMs?: number;
}

/**
 * Creates a transport through a table in PostgreSQL. Nodes reach each other by name; they need no address and no open
 * port. Its start fails with `POSTGRES_FAILED`, `POSTGRES_INVALID` or `NODE_TAKEN`. After the start, it reconnects for
 * as long as it takes. Messages arrive at most once, and in the order that `Transport` describes.
 * @throws SynodError `CLUSTER_INVALID` or `POSTGRES_INVALID`.
 */
export function createPostgresTransport(options: PostgresTransportOptions): Transport {
  checkNodeOptions('createPostgresTransport', options, 'cluster pool schema timeoutMs');
  return postgresTransport(options);
}

/** Tests may set `limits`. */
export function postgresTransport(options: PostgresTransportOptions, limits?: Partial<ConnectOptions>): Transport {
  const { cluster, pool, schema = 'synod', timeoutMs = 5_000 } = options;
  checkPoolOptions('createPostgresTransport', pool, timeoutMs);
  checkSchemaName(schema);
  const database = { connections: connectionsOf(pool), schema, cluster, timeoutMs };
  return new RelayTransport(
    // A peer counts as dead after two to three heartbeats.
    { cluster, heartbeatMs: 0.4 * timeoutMs, handshakeMs: timeoutMs, ...limits },
    (settings, events) => new PostgresSocketProvider(database, settings, events),
  );
}
