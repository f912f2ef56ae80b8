import { SynodError } from '@synod/protocol';
import { isPool, type PostgresPool } from '@synod/runtime/internal/postgres';

const invalid = (message: string) => new SynodError('POSTGRES_INVALID', message);

/** @throws SynodError `POSTGRES_INVALID`. */
export function checkPoolOptions(caller: string, pool: PostgresPool, timeoutMs: number): void {
  if (!isPool(pool))
    throw invalid(`${caller} needs a pool, not a client or a URL; pass new pg.Pool({ connectionString }).`);
  if (!(timeoutMs >= 1 && timeoutMs < 2 ** 31))
    throw invalid(`timeoutMs is ${timeoutMs}; use 1 to 2,147,483,647 milliseconds.`);
}
