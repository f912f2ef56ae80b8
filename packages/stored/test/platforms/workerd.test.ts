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

/** A worker without the flag `nodejs_compat`, and with the earliest date that the book allows. */
const workerOf = (name: string, fields: string) => `
    (name = "${name}", worker = (
      modules = [(name = "main", esModule = embed "worker-main.mjs")],
      compatibilityDate = "2024-10-14",
      bindings = [
        (name = "ORDERS", durableObjectNamespace = (className = "OrderTable", serviceName = "shop")),
        (name = "PAYMENTS", service = "payments"),
      ],
      ${fields}
    )),`;

const TABLE = `
      durableObjectNamespaces = [(className = "OrderTable", uniqueKey = "orders", enableSql = true)],
      durableObjectStorage = (localDisk = "disk"),`;

/** Two workers share the table, as two instances do. They reach no server but that of payments. */
const configOf = (paymentsHost: string) => `
using Workerd = import "/workerd/workerd.capnp";
const config :Workerd.Config = (
  sockets = [
    (name = "shop", address = "127.0.0.1:0", http = (), service = "shop"),
    (name = "second", address = "127.0.0.1:0", http = (), service = "second"),
  ],
  services = [
    (name = "internet", network = (allow = [])),
    (name = "payments", external = (address = "${paymentsHost}", http = ())),
    ${workerOf('shop', TABLE)}
    ${workerOf('second', '')}
    (name = "disk", disk = (path = ".", writable = true)),
  ],
);`;

/** Starts the workers until the end of the test, and returns a function that asks one of them. */
async function startWorker(charge: () => Promise<Response>) {
  const folder = await emptyDirectory();
  await bundleInto(folder, 'worker-main');
  await writeFile(join(folder, 'config.capnp'), configOf(new URL(await serveHandler(charge)).host));
  const program: string = createRequire(join(installation, 'package.json'))('workerd').default;
  const args = ['serve', 'config.capnp', '--control-fd', '3'];
  const child = spawn(program, args, { cwd: folder, stdio: ['ignore', 'inherit', 'inherit', 'pipe'] });
  onTestFinished(async () => {
    if (child.kill('SIGKILL')) await once(child, 'exit');
  });
  const ports = new Map<string, number>();
  await new Promise<void>((resolve, reject) => {
    createInterface(child.stdio[3] as Readable).on('line', (line) => {
      const { socket, port } = JSON.parse(line);
      if (ports.set(socket, port).size === 2) resolve();
    });
    child.once('close', (code) => reject(new Error(`workerd has ended with ${code}.`)));
  });
  return async (path: string, init?: RequestInit, worker = 'shop') =>
    (await fetch(`http://127.0.0.1:${ports.get(worker)}/${path}`, init)).json();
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

it('two workers store all events of overlapping requests', async () => {
  const ask = await startWorker(async () => new Response('unused'));
  await ask('1', { method: 'PUT' });
  const add = { method: 'POST', body: JSON.stringify({ type: 'ADD' }) };
  await Promise.all(Array.from({ length: 60 }, (_, at) => ask('1', add, at % 2 ? 'shop' : 'second')));
  expect(await ask('1')).toMatchObject({ snapshot: { context: { count: 60 } } });
});

it("the worker's trigger wakes the rows that are due", async () => {
  const ask = await startWorker(async () => new Response('unused'));
  expect(await ask('trigger')).toMatchObject({ snapshot: { value: 'expired' } });
});
