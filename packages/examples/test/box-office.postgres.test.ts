/** @module-tag slow */

import { fileURLToPath } from 'node:url';
import { isExhaustive } from '@synod/test-support/few';
import { lacksPostgres, startPostgresServer } from '@synod/test-support/postgres';
import { explore, loadTypes, propertyTest } from '@synod/testgen';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { Database } from '../systems/booking/database.ts';
import { createAdapter } from './box-office/adapter.ts';
import { boxOffice } from './box-office/model.ts';
import { BUGS, type Bug } from './box-office/service.ts';

/** The commands that must overlap for each bug to show. */
const RACES: Record<Bug, RegExp> = {
  'double-booking': /BOOK.*(BOOK|MOVE)/,
  'lost-update': /DEPOSIT/,
  'write-skew': /BOOK.*(BOOK|CANCEL)/,
  'double-refund': /CANCEL.*CANCEL/,
  'torn-move': /LIST.*MOVE/,
  deadlock: /TRANSFER.*TRANSFER/,
};

describe.skipIf(lacksPostgres)('a service on PostgreSQL', { tags: 'exhaustive' }, () => {
  let url: string;
  let database: Database;
  let types: Awaited<ReturnType<typeof loadTypes>>;
  const optionsFor = (bug?: Bug) => ({ adapter: createAdapter(database, bug), values: { types } });

  beforeAll(async () => {
    types = await loadTypes(fileURLToPath(new URL('box-office/model.ts', import.meta.url)), boxOffice);
    const server = await startPostgresServer();
    url = server.url;
    database = new Database(url);
    return () => database.close().finally(server.close);
  });

  it('raises no alarm with three clients if it is correct', async ({ annotate }) => {
    const runs = isExhaustive ? 1_000 : 10;
    const { concurrency } = await propertyTest(boxOffice, { ...optionsFor(), clients: 3, runs });
    expect(concurrency).toMatchObject({ comparesResults: true, timeouts: 0 });
    if (isExhaustive) await annotate(`commands overlapped in ${concurrency?.decided} of ${runs} runs`);
  });

  describe.each<Bug>(isExhaustive ? BUGS : ['lost-update'])('with the bug %s', (bug) => {
    if (isExhaustive) it('passes with one client', () => propertyTest(boxOffice, { ...optionsFor(bug), runs: 10 }));

    it.for(isExhaustive ? [1, 2, 3] : [3])('fails with three clients and seed %i', async (seed, { annotate }) => {
      const start = performance.now();
      const found = new AbortController();
      // A seed does not fix the timing, so the test allows far more runs than it needs. It skips the shrinking.
      const { failure, runs } = await explore(
        boxOffice,
        { ...optionsFor(bug), clients: 3, seed, runs: 5_000 },
        { signal: found.signal, onProgress: ({ broken }) => broken > 0 && found.abort() },
      );
      expect(String(failure?.race?.commands.map(({ send }) => send.type).sort())).toMatch(RACES[bug]);
      const seconds = Math.round((performance.now() - start) / 1_000);
      if (isExhaustive) await annotate(`found in run ${runs}, after ${seconds} s`);
    });
  });

  it('leaves other tables alone, even if the URL has a search path', async () => {
    await database.sql("CREATE TABLE public.bookings AS SELECT 'kept' AS id");
    const other = new Database(`${url}?options=-c%20search_path%3Dpublic`);
    onTestFinished(() => other.close());
    await other.createSchema('CREATE TABLE bookings (id text)');
    await other.sql('DELETE FROM bookings');
    await other.dropSchema();
    await expect(other.sql('DELETE FROM bookings')).rejects.toThrow('does not exist');
    expect(await database.sql('SELECT id FROM public.bookings')).toEqual([{ id: 'kept' }]);
    expect(await database.sql("SELECT FROM pg_namespace WHERE nspname LIKE 'synod%'")).toEqual([]);
  });
});
