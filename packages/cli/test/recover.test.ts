/** @module-tag exhaustive */

import { cp, lstat, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { emptyDirectory, startCommand, synod, withLongTimeout } from '@synod/test-support/command/synod';
import { expect, it } from 'vitest';

const PATIENCE_MS = 120_000;
const APP = fileURLToPath(new URL('support/restored-app.mjs', import.meta.url));
const guide = await readFile(new URL('../../docs/book/restore.md', import.meta.url), 'utf8');

/** Runs the command of a section of the guide. */
function follow(home: string, heading: string, ...more: string[]) {
  const [, command = ''] = /^ *synod (.*)$/m.exec(guide.split(`\n## ${heading}\n`)[1] ?? '') ?? [];
  return startCommand([...command.split(' '), ...more], undefined, home).ended;
}

const copy = (home: string, from: string, to: string) =>
  cp(join(home, from), join(home, to), { recursive: true, filter: async (path) => !(await lstat(path)).isSocket() });

const refused = (code: number, text: string) => ({ code, err: expect.stringContaining(text) });

it('an app follows the guide after lost disks, from a backup, to staging, and without any disk', async () => {
  const home = await emptyDirectory();
  const remove = (path: string) => rm(join(home, path), { recursive: true });
  const recover = async (heading: string) => expect(await follow(home, heading, '--yes')).toMatchObject({ code: 0 });
  let highest = 0;
  /** Runs three nodes until each has added the last of `items`, and kills them. */
  async function run(items: readonly string[], options = {}) {
    const config = { folder: 'data', cluster: 'shop', join: true, item: items.at(-1), ...options };
    const nodes = [...'abc'].map((node) => startCommand([JSON.stringify({ node, ...config })], undefined, home, APP));
    const seen = await Promise.all(nodes.map(async ({ saw }) => JSON.parse((await saw(/{"items.*}/, PATIENCE_MS))[0])));
    for (const { child } of nodes) child.kill('SIGKILL');
    await Promise.all(nodes.map(({ ended }) => ended));
    for (const node of 'abc') await remove(`${node}.url`);
    expect(seen).toMatchObject([{ items }, { items }, { items }]);
    const tokens = seen.map(({ token }) => token);
    expect(Math.min(...tokens)).toBeGreaterThan(highest);
    highest = Math.max(...tokens);
  }
  await run(['first'], { join: false });
  expect(await follow(home, 'Back up a running node')).toMatchObject({ code: 0 });

  for (const lost of ['data/b', 'data/c']) await remove(lost);
  const unconfirmed = await follow(home, 'Most disks are lost');
  expect(unconfirmed).toMatchObject(refused(1, 'Add --yes'));
  expect(unconfirmed.out).toMatch(/coordination .* a,b,c\nreplicated .* are lost/s);
  expect(await synod('recover', '--data', join(home, 'data/a'), '--yes')).toMatchObject(refused(2, '--tokens-above'));
  await recover('Most disks are lost');
  await run(['first', 'survived']);

  await remove('data');
  await copy(home, 'backup', 'data/a');
  await recover('Most disks are lost');
  await run(['first', 'restored']);

  await copy(home, 'data/a', 'staging/a');
  await recover('Copy production to staging');
  await run(['first', 'restored', 'staged'], { folder: 'staging', cluster: 'staging' });

  await remove('data');
  expect(await follow(home, 'Most disks are lost', '--yes')).toMatchObject(refused(2, 'does not exist'));
  expect(await readdir(home)).not.toContain('data');
  await recover('Fencing tokens');
  await run(['anew']);
});

it.for(['1', '2'])('a copy of a store with %s shards runs as staging beside production', async (shards) => {
  const home = await emptyDirectory();
  const flags = (data: string) => [
    ...['--name', data.slice(-2), '--data', join(home, data)],
    ...['--listen', '127.0.0.1:0', '--api', '127.0.0.1:0'],
  ];
  async function start(data: string, ...more: string[]) {
    const node = startCommand(['kv', 'node', ...flags(data), ...more]);
    const [, address = '', api = ''] = await node.saw(/nodes at ws:\/\/([\d.:]+).* clients at ([^;]+);/, PATIENCE_MS);
    if (more.includes('--join')) await node.saw(/NODE_JOINED/, PATIENCE_MS);
    const ask = async (...args: string[]) => (await synod(...withLongTimeout(args), '--endpoint', api)).out.trim();
    return { ...node, address, ask };
  }
  await synod('kv', 'init', ...flags('n1'), '--shards', shards);
  const original = await start('n1');
  await start('n2', '--join', original.address);
  await original.ask('put', 'price', '100');
  expect(await synod('recover', '--data', join(home, 'n1'), '--yes')).toMatchObject(refused(1, 'STORAGE_LOCKED'));
  original.child.kill('SIGTERM');
  await original.ended;
  await copy(home, 'n1', 'staging/n1');

  // An interrupted command has replaced node.json, and nothing else.
  const file = join(home, 'staging/n1/node.json');
  await writeFile(file, JSON.stringify({ ...JSON.parse(await readFile(file, 'utf8')), clusterId: 'next' }));
  expect(await synod('kv', 'node', ...flags('staging/n1'))).toMatchObject(refused(2, 'run it again'));

  expect(await follow(home, 'The key-value store', '--yes')).toMatchObject({ code: 0 });
  expect(JSON.parse(await readFile(file, 'utf8')).addresses).toEqual({});
  const founder = await start('staging/n1', '--cluster', 'staging');
  const staging = await start('staging/n2', '--cluster', 'staging', '--join', founder.address);
  expect(await staging.ask('get', 'price')).toBe('100');
  await staging.ask('put', 'price', '1');
  const production = await start('n1');
  expect([await production.ask('get', 'price'), await founder.ask('get', 'price')]).toEqual(['100', '1']);
});

it.for([
  { shards: '1', recovered: ['n1'] },
  { shards: '2', recovered: ['n1', 'n2', 'n3'] },
])('a store with $shards shards stops if $recovered were recovered beside others', async ({ shards, recovered }) => {
  const home = await emptyDirectory();
  const addresses = new Map<string, string>();
  const flags = (name: string) => [
    ...['--name', name, '--data', join(home, name)],
    ...['--listen', addresses.get(name) ?? '127.0.0.1:0', '--api', '127.0.0.1:0'],
  ];
  async function start(name: string, joins = false) {
    const node = startCommand(['kv', 'node', ...flags(name), ...(joins ? ['--join', `${addresses.get('n1')}`] : [])]);
    const [, address = '', api = ''] = await node.saw(/nodes at ws:\/\/([\d.:]+).* clients at ([^;]+);/, PATIENCE_MS);
    addresses.set(name, address);
    const ask = (...args: string[]) => synod(...withLongTimeout(args), '--endpoint', api);
    const stop = () => node.child.kill('SIGKILL') && node.ended;
    return { ...node, api, ask, stop };
  }
  const nodes = new Map<string, Awaited<ReturnType<typeof start>>>();
  const node = (name: string) => nodes.get(name) ?? expect.fail(`${name} does not run`);
  async function joinOthers() {
    for (const name of ['n2', 'n3']) nodes.set(name, await start(name, true));
    for (const name of ['n2', 'n3']) await node(name).saw(/NODE_JOINED/, PATIENCE_MS);
  }
  await synod('kv', 'init', ...flags('n1'), '--shards', shards);
  nodes.set('n1', await start('n1'));
  await node('n1').ask('put', 'price', '100');
  await joinOthers();
  await node('n1').ask('get', 'price');
  for (const name of recovered) await node(name).stop();
  for (const name of recovered) {
    const result = await synod('recover', '--data', join(home, name), '--yes');
    expect(result).toMatchObject({ code: 0, out: expect.stringMatching(/continue from the date \d{4}-/) });
    nodes.set(name, await start(name));
  }
  for (const name of recovered) {
    await node(name).saw(/KV_GROUP_MISMATCH.*Keep one group/, PATIENCE_MS);
    const refusal = await fetch(`${node(name).api}/v1/kv/price`, { method: 'PUT', body: '1' });
    expect(await refusal.text()).toContain('KV_GROUP_MISMATCH');
  }
  for (const name of ['n2', 'n3']) {
    await node(name).stop();
    await rm(join(home, name), { recursive: true });
  }
  await joinOthers();
  expect((await node('n3').ask('get', 'price')).out.trim()).toBe('100');
});
