import type { PostgresClient } from './types.ts';

interface DriverClient extends PostgresClient {
  pipeline?: boolean | undefined;
  readonly connection?: { readonly stream: { cork?(): void; uncork?(): void } };
}

/**
 * Sends the queries that `start` makes in one write, and waits for all. Each runs even if an earlier one has failed.
 * `start` must not throw, and no query or cursor of the client may be open.
 * A driver without a pipeline mode sends one query at a time.
 */
export function inOneTrip<Queries extends readonly Promise<unknown>[] | []>(
  client: DriverClient,
  start: () => Queries,
) {
  const { pipeline, connection } = client;
  // `pg.native` has no `connection`.
  if (!connection || pipeline === undefined) return Promise.allSettled(start());
  client.pipeline = true;
  connection.stream.cork?.();
  const outcomes = Promise.allSettled(start());
  connection.stream.uncork?.();
  return outcomes.finally(() => {
    client.pipeline = pipeline;
  });
}
