/** @module-tag exhaustive */

import { symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { runInCleanShell } from '@synod/test-support/command/packed';
import { emptyDirectory } from '@synod/test-support/command/synod';
import { lacksPostgres, startPostgresServer } from '@synod/test-support/postgres';
import { expect, it, onTestFinished } from 'vitest';
import { blockOfRecipe } from './book.ts';
import { expectTwoProcesses } from './processes.ts';
import { tryRecipe } from './recipe.ts';
import { EXPECTED_REPORT } from './scenario.ts';
import { expectTransactions } from './transactions.ts';

const pathOf = (relative: string) => fileURLToPath(new URL(relative, import.meta.url));

const CONFIG = `import { defineConfig } from '@prisma/orm-postgres/config';
import { definePrismaConfig } from 'prisma/config';
export default definePrismaConfig({ orm: defineConfig({ contract: './contract.prisma' }) });`;

const CONTRACT = '// use prisma-8\ncapabilities {\n  +postgres15\n  +postgresDriver\n}\n';

/** What the page assumes. */
const IMPORTS = `import type { StoredRows } from './stored/dist/index.js';
import type { order } from './stored/test/platforms/order.ts';
`;

/** Makes an app with the page's code, and creates its table. Prisma is large, so only this file installs it. */
async function installApp(url: string): Promise<string> {
  const folder = await emptyDirectory();
  const files = {
    'package.json': '{ "type": "module" }',
    'prisma.config.ts': CONFIG,
    'contract.prisma': CONTRACT + (await blockOfRecipe('Prisma', 'prisma')),
    'rows.ts': IMPORTS + (await blockOfRecipe('Prisma', 'ts')),
  };
  for (const [name, text] of Object.entries(files)) await writeFile(join(folder, name), text);
  await symlink(pathOf('../..'), join(folder, 'stored'));
  const run = (...command: string[]) =>
    runInCleanShell(folder, 'env', 'DO_NOT_TRACK=1', 'NO_UPDATE_NOTIFIER=1', ...command);
  await run('npm', 'install', '--ignore-scripts', '--no-audit', '--no-fund', 'prisma@8', '@prisma/orm-postgres@8');
  await run('node_modules/.bin/prisma', 'contract', 'emit');
  await run('node_modules/.bin/prisma', 'db', 'init', '--db', url);
  const options = '--noEmit --strict --skipLibCheck --module nodenext --allowImportingTsExtensions'.split(' ');
  await run(pathOf('../../../../node_modules/.bin/tsc'), ...options, 'rows.ts');
  return pathToFileURL(join(folder, 'rows.ts')).href;
}

it.skipIf(lacksPostgres)('the recipe for Prisma is correct, also in transactions and two processes', async () => {
  const server = await startPostgresServer({ settings: { fsync: 'off' } });
  onTestFinished(() => server.close());
  const recipe = await installApp(server.url);
  const { open, orderRows, dueOrders } = await import(/* @vite-ignore */ recipe);
  const db = open(server.url);
  onTestFinished(() => db.close());
  const rows = orderRows(db);
  const report = await tryRecipe({
    rows,
    findDue: (now) => dueOrders(db, now),
    remove: (id) => db.orm.public.Order.where({ id }).deleteAndCount(),
    insert: (id) => db.orm.public.Order.create({ id }),
  });
  expect(report).toEqual(EXPECTED_REPORT);
  await expectTransactions(rows, (work) => db.transaction((tx: unknown) => work(orderRows(tx))));
  await expectTwoProcesses(recipe, server.url, rows);
});
