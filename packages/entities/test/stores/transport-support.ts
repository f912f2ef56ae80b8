import { type PostgresServer, postgresPool } from '@synod/test-support/postgres';
import { startTransport, type TransportNode } from '@synod/test-support/transport/contract';
import { envelope, eventually, numberedEnvelope, receivedNumbers } from '@synod/test-support/transport/support';
import { expect } from 'vitest';
import { createPostgresTransport, type PostgresTransportOptions } from '../../src/stores/postgres/index.ts';

let schemas = 0;

export const newSchema = (): string => `s${++schemas}`;

/** Returns a function that starts a node. The nodes share a schema, and each has its own pool. */
export const nodesOn =
  (url: string, schema = newSchema()) =>
  (name: string, options?: Partial<PostgresTransportOptions>) =>
    startTransport(name, createPostgresTransport({ cluster: 'test', pool: postgresPool(url), schema, ...options }));

/** Sends `count`, and repeats it whenever it is reported as lost. */
export async function deliver(from: TransportNode, to: TransportNode, count: number): Promise<void> {
  let drops = -1;
  await eventually(() => {
    if (drops !== from.drops.length) from.transport.send(numberedEnvelope(from.name, to.name, count));
    drops = from.drops.length;
    expect(receivedNumbers(to)).toContain(count);
  });
}

export const megabyte = (from: string, to: string) =>
  envelope(from, to, { type: 'Large', ...{ bytes: new Uint8Array(2 ** 20).fill(7) } });

/** Creates a role, and returns its URL. */
export async function createRole(server: PostgresServer, role: string): Promise<string> {
  await server.sql(`CREATE ROLE ${role} LOGIN PASSWORD 'secret'`);
  return Object.assign(new URL(server.url), { username: role, password: 'secret' }).href;
}
