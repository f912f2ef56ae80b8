/** @module-tag exhaustive */

// Follows the pages "Start from an app" and "Deploy". It needs no Docker: see support/compose.ts.
import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { mkdir, readdir, readFile, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { networkLacks } from '@synod/test-support/command/network';
import { packTarball, runInCleanShell } from '@synod/test-support/command/packed';
import { emptyDirectory, synodJson } from '@synod/test-support/command/synod';
import { fencedBlocksOf } from '@synod/test-support/command/walkthrough';
import { lacksPostgres, startPostgres } from '@synod/test-support/postgres';
import { afterAll, describe, expect, it } from 'vitest';
import { read } from '../src/pages.ts';
import { ROOT } from '../src/paths.ts';
import { buildImage, imitateCompose } from './support/compose.ts';
import { installedApp, installedSynod, uninstall } from './support/project.ts';
import { shell } from './support/shell.ts';
import { edit, outputOf, SHOP } from './support/shop.ts';

afterAll(uninstall);

const blocksOf = (page: string) => fencedBlocksOf(read(`packages/docs/book/${page}.md`));
const scriptsOf = (page: string) => blocksOf(page).flatMap(({ language, text }) => (language === 'sh' ? [text] : []));

/** Runs a script that ends with the app's start, and returns the app's address. */
async function serving(folder: string, script: string) {
  const app = shell(folder, `unset PORT DATABASE_URL\n${script}`);
  const sign = /serves (http:\/\/127\.0\.0\.1:\d+)\n/;
  expect(await app.shows(sign), app.output).toBe(true);
  return { url: sign.exec(app.output)?.[1] ?? '', stop: app.stop, output: app.output };
}

async function newApp(): Promise<string> {
  const folder = join(await emptyDirectory(), 'shop');
  expect(await installedSynod('new', folder, '--app')).toMatchObject({ code: 0 });
  return folder;
}

async function folderWithSynod(): Promise<string> {
  const home = join(await emptyDirectory(), 'my projects');
  await mkdir(home);
  await outputOf(home, `echo {} > package.json\nnpm install --no-audit '${await packTarball()}'`);
  return home;
}

describe('synod new --app', () => {
  it('makes an app that runs, passes its tests, and moves to PostgreSQL', async ({ skip }) => {
    skip(lacksPostgres);
    const home = await folderWithSynod();
    const [create = '', test = ''] = scriptsOf('starter-app');
    const folder = join(home, 'shop');
    const order = async (url: string, method: string) =>
      (await fetch(`${url}/api/orders/1`, { method, headers: { authorization: 'Bearer ann' } })).status;

    const local = await serving(home, create);
    expect(await (await fetch(local.url)).text()).toMatch(/<script .*src="\/assets\//);
    expect(await order(local.url, 'PUT')).toBe(201);
    await local.stop();
    const withoutTitle = (text: string) => text.replace(/^# .*|<title>.*/, '');
    for (const file of (await runInCleanShell(join(ROOT, SHOP), 'git', 'ls-files')).trim().split('\n'))
      expect(withoutTitle(await readFile(join(folder, file), 'utf8')), file).toBe(
        withoutTitle(read(`${SHOP}/${file}`)),
      );
    expect(await outputOf(folder, test)).toMatch(/pass 4\n.*✓ No card is charged twice.*Verdict: passed .* 3 clients/s);
    await outputOf(folder, 'npx tsc --checkers 1');

    const postgres = await startPostgres();
    const shared = await serving(folder, `DATABASE_URL=${postgres.url} npm start`);
    expect([await order(shared.url, 'GET'), await order(shared.url, 'PUT')]).toEqual([404, 201]);
    expect(await postgres.sql('SELECT id FROM synod.entities_view')).toBe('1');
    await shared.stop();
  }, 900_000);

  it('makes a minimal app that passes its tests, keeps its data in a renamed folder, and takes a new Synod', async () => {
    const home = await folderWithSynod();
    const [, , create = '', upgrade = '', ...others] = scriptsOf('starter-app');
    expect(others).toEqual([]);
    const ticket = (url: string, method: string, body: string | null = null) =>
      fetch(new URL('/api/tickets/1', url), { method, body, headers: { authorization: 'Bearer ann' } });
    const first = await serving(home, create);
    expect(first.output).toMatch(/pass 2\n.*✓ Only an open ticket changes its text/s);
    expect(await (await fetch(first.url)).text()).toMatch(/<title>helpdesk<.*<script .*src="\/assets\//s);
    expect((await ticket(first.url, 'PUT')).status).toBe(201);
    expect((await ticket(first.url, 'POST', '{"type":"CLOSE"}')).status).toBe(200);
    await first.stop();

    const folder = join(home, 'renamed');
    await rename(join(home, 'helpdesk'), folder);
    await outputOf(folder, 'npx tsc --checkers 1');
    const dev = shell(folder, 'DATABASE_URL= npm run dev -- --port 0');
    const sign = /Local: +(\S+)\n/;
    expect(await dev.shows(sign), dev.output).toBe(true);
    expect(await (await ticket(sign.exec(dev.output)?.[1] ?? '', 'GET')).json()).toMatchObject({
      view: { state: 'closed' },
    });
    await dev.stop();

    // A later commit can have the same version. The Dockerfile's installation needs the lock's checksum.
    await outputOf(folder, 'tar -xzf synod.tgz\necho new > package/NEW\ntar -czf synod.tgz package\nrm -r package');
    expect(await outputOf(folder, `${upgrade}\ncat node_modules/synod/NEW`)).toMatch(/^new$/m);
    const json = async (file: string) => JSON.parse(await readFile(join(folder, file), 'utf8'));
    expect((await json('package.json')).dependencies.synod).toBe('file:synod.tgz');
    const checksum = createHash('sha512')
      .update(await readFile(join(folder, 'synod.tgz')))
      .digest('base64');
    expect((await json('package-lock.json')).packages['node_modules/synod'].integrity).toBe(`sha512-${checksum}`);
  }, 900_000);

  it('packs a clone as npm does', async () => {
    const tarball = await packTarball();
    const folder = await emptyDirectory();
    const gitignore = join(folder, '.gitignore');
    const packed = join(folder, 'synod.tgz');
    expect(await synodJson('new', folder, '--app')).toMatchObject({
      folder,
      files: expect.arrayContaining([gitignore, packed]),
    });
    expect((await readFile(packed)).equals(await readFile(tarball))).toBe(true);
  }, 900_000);

  it('prints the next commands, also as JSON', async () => {
    const folder = await installedApp();
    expect(await outputOf(folder, "synod new 'my shop' --app")).toContain("cd 'my shop'\n  npm install\n  npm start\n");
    const json = await outputOf(folder, 'mkdir empty\ncd empty\nsynod new . --app --json');
    expect(JSON.parse(json)).toMatchObject({ next: ['npm install', 'npm start'] });
  });

  it('refuses a folder with content, a file, and a path below a file', async () => {
    const folder = await emptyDirectory();
    await writeFile(join(folder, 'file'), 'mine');
    for (const [path, code] of Object.entries({ '.': 'EXISTS', file: 'EXISTS', 'file/shop': 'UNWRITABLE' })) {
      const result = await installedSynod('new', join(folder, path), '--app');
      expect(result).toMatchObject({ code: 2, err: expect.stringContaining(`FILE_${code}`) });
    }
    expect(await readdir(folder)).toEqual(['file']);
  });

  it('leaves nothing behind if a write fails', async () => {
    const folder = await installedApp();
    await mkdir(join(folder, 'empty'));
    for (const path of ['empty', 'new/shop']) {
      // The limit lets all files pass but the tarball, which comes last.
      const run = shell(folder, `ulimit -f 1000\nsynod new ${path} --app`);
      expect([await run.status, run.output]).toEqual([2, expect.stringContaining('FILE_UNWRITABLE')]);
    }
    expect([await readdir(join(folder, 'empty')), existsSync(join(folder, 'new'))]).toEqual([[], false]);
  });
});

describe('the page "Deploy"', () => {
  it('builds no image with an outdated module of versions', async () => {
    const app = await newApp();
    await edit(app, 'order.ts', ['  note: string;', '  note: string | null;']);
    await expect(buildImage(app)).rejects.toThrow('order.versions.ts is outdated');
  }, 900_000);

  it('runs two instances in two network namespaces, and replaces both without a loss', async ({ skip }) => {
    skip(lacksPostgres || networkLacks() !== undefined);
    const [start = '', replace = '', ...others] = scriptsOf('deploy').filter((text) => text.includes('docker compose'));
    expect(others).toEqual([]);
    const compose = await imitateCompose(await newApp());
    await compose.type(start);
    expect(await compose.type('curl http://127.0.0.1:3001/')).toMatch(/<script .*src="\/assets\//);
    const members = "SELECT member->>'node' FROM synod.entity_members ORDER BY 1";
    expect(await compose.postgres.sql(members)).toBe('a\nb');

    // Like a proxy, a client goes to the other instance if it gets no answer. Its key makes the repetition safe.
    const ids = Array.from({ length: 12 }, (_, at) => `order-${at}`);
    const request = async (port: number, id: string, flags = '') => {
      const at = (each: number) =>
        `curl -sf http://127.0.0.1:${each}/api/orders/${id} -H 'Authorization: Bearer ann' ${flags}`;
      return JSON.parse(await compose.type(`${at(port)} || ${at(port === 3001 ? 3002 : 3001)}`)).view;
    };
    for (const id of ids) await request(3001, id, '-X PUT');
    let rounds = 0;
    let isReplaced = false;
    async function addTeas() {
      for (; !isReplaced; rounds++)
        for (const [at, id] of ids.entries())
          await request(3001 + (at % 2), id, `-d '{"type":"ADD","item":"tea"}' -H 'Idempotency-Key: ${rounds}'`);
    }
    await Promise.all([addTeas(), compose.type(replace).finally(() => (isReplaced = true))]);
    expect(compose.exits).toEqual([0, 0]);
    for (const id of ids) expect((await request(3002, id)).items).toHaveLength(rounds);

    // Whichever instance owns the entity that the health check reads, the survivor of a crash stays healthy.
    for (const [dead, survivor] of Object.entries({ a: 'b', b: 'a' })) {
      await compose.crash(dead);
      expect(await compose.isHealthy(survivor)).toBe(true);
      await compose.type(`docker compose up --detach --wait ${dead}`);
    }

    // A stopped instance leaves the table at once, so the other need not wait for its lease. Its payments end.
    const pay = JSON.stringify({ type: 'PAY', card: '4242', cents: 850 * rounds });
    await Promise.all(ids.map((id) => request(3001, id, `-d '${pay}'`)));
    await compose.stop('a');
    expect(await compose.postgres.sql(members)).toBe('b');
    for (const id of ids) await expect.poll(() => request(3002, id)).toMatchObject({ state: 'paid' });

    await compose.postgres.stop();
    await expect.poll(() => compose.isHealthy('b')).toBe(false);
    await compose.postgres.restart();
    await expect.poll(() => compose.isHealthy('b')).toBe(true);

    const direct = { INSTANCE_ADDRESS: 'a', CLUSTER_KEY: 'x'.repeat(32) };
    const refusalOf = async (variables: Record<string, string>) => {
      const instance = compose.run('a', { ...direct, ...variables });
      expect(await instance.status).toBe(1);
      return instance.output;
    };
    expect(await refusalOf({ CLUSTER_KEY: '' })).toContain('Error: With INSTANCE_ADDRESS, set');
    expect(await refusalOf({ DATABASE_URL: '' })).toContain('Error: With INSTANCE_ADDRESS, set');
    expect(await refusalOf({ CLUSTER_KEY: 'short' })).toContain('TRUST_INVALID');

    // It has another transport than b.
    const apart = compose.run('a', direct);
    expect(await apart.shows(/serves /), apart.output).toBe(true);
    expect([await compose.isHealthy('a'), await compose.isHealthy('b')]).toEqual([false, true]);

    // The page "Connect instances directly".
    await compose.stop('b');
    for (const CLUSTER_KEY of ['y'.repeat(32), direct.CLUSTER_KEY]) {
      await expect.poll(() => compose.isHealthy('a')).toBe(true);
      const second = compose.run('b', { INSTANCE_ADDRESS: 'b', CLUSTER_KEY });
      expect(await second.shows(/serves /), second.output).toBe(true);
      expect(await compose.isHealthy('b')).toBe(CLUSTER_KEY === direct.CLUSTER_KEY);
      await second.stop();
    }
  }, 900_000);
});
