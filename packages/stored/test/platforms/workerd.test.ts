/** @module-tag exhaustive */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';
import { runInCleanShell } from '@synod/test-support/command/packed';
import { emptyDirectory } from '@synod/test-support/command/synod';
import { serveHandler } from '@synod/test-support/http-handler';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { bundleInto } from './bundle.ts';
import { EXPECTED_REPORT } from './scenario.ts';

let installation: string;

// The program is large, so only this file installs it, and not the workspace.
beforeAll(async () => {
  installation = await mkdtemp(join(tmpdir(), 'synod-workerd-'));
  const options = ['--prefix', installation, '--ignore-scripts', '--no-audit', '--no-fund', '--no-update-notifier'];
  await runInCleanShell(installation, 'npm', 'install', ...options, 'workerd@1');
});
afterAll(() => rm(installation, { recursive: true, force: true }));

/** The worker has no flag `nodejs_compat`, and reaches no server but that of payments. */
const configOf = (paymentsHost: string) => `
using Workerd = import "/workerd/workerd.capnp";
const config :Workerd.Config = (
  sockets = [(name = "http", address = "127.0.0.1:0", http = (), service = "shop")],
  services = [
    (name = "internet", network = (allow = [])),
    (name = "payments", external = (address = "${paymentsHost}", http = ())),
    (name = "shop", worker = (
      modules = [(name = "main", esModule = embed "worker-main.mjs")],
      compatibilityDate = "2025-09-01",
      durableObjectNamespaces = [(className = "OrderTable", uniqueKey = "orders", enableSql = true)],
      durableObjectStorage = (localDisk = "disk"),
      bindings = [(name = "ORDERS", durableObjectNamespace = "OrderTable"), (name = "PAYMENTS", service = "payments")],
    )),
    (name = "disk", disk = (path = ".", writable = true)),
  ],
);`;

/** Starts the worker until the end of the test, and returns a function that asks it. */
async function startWorker(charge: () => Promise<Response>) {
  const folder = await emptyDirectory();
  await bundleInto(folder, 'worker-main', 'browser');
  await writeFile(join(folder, 'config.capnp'), configOf(new URL(await serveHandler(charge)).host));
  const program: string = createRequire(join(installation, 'package.json'))('workerd').default;
  const args = ['serve', 'config.capnp', '--control-fd', '3'];
  const child = spawn(program, args, { cwd: folder, stdio: ['ignore', 'inherit', 'inherit', 'pipe'] });
  onTestFinished(async () => {
    if (child.kill('SIGKILL')) await once(child, 'exit');
  });
  const port = await new Promise((resolve, reject) => {
    createInterface(child.stdio[3] as Readable).once('line', (line) => resolve(JSON.parse(line).port));
    child.once('close', (code) => reject(new Error(`workerd has ended with ${code}.`)));
  });
  return async (path: string, init?: RequestInit) => (await fetch(`http://127.0.0.1:${port}/${path}`, init)).json();
}

it("a stored machine passes testRows and runs the scenario in workerd, without Node's APIs", async () => {
  const ask = await startWorker(async () => new Response('unused'));
  expect(await ask('node')).toEqual([]);
  expect(await ask('scenario')).toEqual(EXPECTED_REPORT);
});

it('with defer and waitUntil, a worker answers first, and then stores the result of a promise', async () => {
  const waiting: ((response: Response) => void)[] = [];
  const ask = await startWorker(() => new Promise((resolve) => waiting.push(resolve)));
  expect(await ask('1', { method: 'PUT' })).toBe('open');
  expect(await ask('1', { method: 'POST', body: JSON.stringify({ type: 'PAY' }) })).toBe('paying');
  await expect.poll(() => waiting.length).toBe(1);
  expect(await ask('1')).toMatchObject({ snapshot: { value: 'paying' } });

  waiting[0]?.(new Response('receipt'));
  await expect.poll(() => ask('1')).toMatchObject({ snapshot: { value: 'paid', context: { receipt: 'receipt' } } });
  expect(waiting).toHaveLength(1);
});
