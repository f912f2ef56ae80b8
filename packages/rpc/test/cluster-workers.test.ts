/** @module-tag slow */

import { execFile } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, it, onTestFinished } from 'vitest';

const PROGRAM = `
import cluster from 'node:cluster';
import { once } from 'node:events';

const { connect, defineInterface, serve } = await import(process.argv[2]);
const anything = { '~standard': { version: 1, vendor: 'test', validate: (value) => ({ value }) } };
const api = defineInterface('api', { who: { output: anything } });
const token = 'x'.repeat(40);

if (cluster.isPrimary) {
  const workers = [cluster.fork(), cluster.fork()];
  const [url] = await Promise.all(workers.map(async (worker) => (await once(worker, 'message'))[0]));
  const reached = new Set();
  for (let tries = 0; tries < 100 && reached.size < 2; tries++) {
    const client = await connect(api, url, { token });
    reached.add(await client.call.who());
    await client.close();
  }
  for (const worker of workers) worker.process.kill();
  console.log(reached.size);
} else {
  process.send((await serve(api, { who: () => cluster.worker.id }, { port: 0, token })).url);
}
`;

it('reaches all workers of node:cluster at one URL, also with the port 0', { timeout: 60_000 }, async () => {
  const folder = await mkdtemp(join(tmpdir(), 'synod-workers-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const file = join(folder, 'program.mjs');
  await writeFile(file, PROGRAM);
  const rpc = new URL('../dist/index.js', import.meta.url).href;
  const { stdout } = await promisify(execFile)(process.execPath, [file, rpc], { timeout: 50_000 });
  expect(Number.parseInt(stdout, 10)).toBe(2);
});
