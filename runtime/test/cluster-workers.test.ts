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

if (cluster.isPrimary) {
  const workers = [cluster.fork(), cluster.fork()];
  const urls = await Promise.all(workers.map(async (worker) => (await once(worker, 'message'))[0]));
  for (const worker of workers) worker.process.kill();
  console.log(JSON.stringify(urls));
} else {
  const { createSystem, createWebSocketTransport } = await import(process.argv[2]);
  const transport = createWebSocketTransport({ cluster: 'shop' });
  await createSystem({ node: 'worker-' + cluster.worker.id, transport });
  process.send(transport.url);
}
`;

it('gives each worker of node:cluster a free port of its own', { timeout: 60_000 }, async () => {
  const folder = await mkdtemp(join(tmpdir(), 'synod-workers-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const file = join(folder, 'program.mjs');
  await writeFile(file, PROGRAM);
  const runtime = new URL('../dist/index.js', import.meta.url).href;
  const { stdout } = await promisify(execFile)(process.execPath, [file, runtime], { timeout: 50_000 });
  expect(new Set(JSON.parse(stdout)).size).toBe(2);
});
