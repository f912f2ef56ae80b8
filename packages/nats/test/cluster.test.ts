/** @module-tag exhaustive */

import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { setTimeout as pause } from 'node:timers/promises';
import { jetstreamManager } from '@nats-io/jetstream';
import { connect } from '@nats-io/transport-node';
import { startNatsServer } from '@synod/test-support/nats-server';
import { describe, expect, it, type TestContext, vi } from 'vitest';
import { runJob } from '../src/queue/job.ts';
import { serveJobs } from '../src/queue/worker.ts';
import { afterTest, upTo } from './support/nodes.ts';

const WITHIN = { timeout: 60_000, interval: 200 };

/** JetStream needs the routes in the configuration, so the servers cannot choose these ports themselves. */
async function freePorts(count: number): Promise<number[]> {
  const listeners = upTo(count).map(() => createServer().listen(0, '127.0.0.1'));
  await Promise.all(listeners.map((each) => once(each, 'listening')));
  const ports = listeners.map((each) => (each.address() as AddressInfo).port);
  await Promise.all(listeners.map((each) => once(each.close(), 'close')));
  return ports;
}

/** Starts the servers `0`, `1` and `2`, and waits until all can hold a stream. */
async function startCluster(context: TestContext) {
  const ports = await freePorts(3);
  const routes = ports.map((port) => `"nats://127.0.0.1:${port}"`).join();
  const all = await Promise.all(
    ports.map((port, name) => {
      const config = `server_name: "${name}"\ncluster { name: c, listen: "127.0.0.1:${port}", routes: [${routes}] }`;
      return startNatsServer(context, { jetstream: true, config });
    }),
  );
  const servers = all.map(({ url }) => url);
  const connection = await connect({ servers });
  afterTest(() => connection.close());
  const { streams } = await jetstreamManager(connection, { checkAPI: false, timeout: 1_000 });
  await vi.waitFor(() => streams.add({ name: 'probe', num_replicas: 3 }), WITHIN);
  const jobStream = () => vi.waitFor(async () => streams.info(await streams.find('synod-jobs.*.tasks')), WITHIN);
  return { servers, streams, jobStream, kill: (name = '') => all[Number(name)]?.stop() };
}

/** Runs 300 tasks, more than a stream holds at once. The worker pauses at the tenth until `fault` is done. */
async function expectAllResults(servers: string[], fault = async () => {}): Promise<void> {
  const controller = new AbortController();
  const { signal } = controller;
  afterTest(() => controller.abort());
  let injected: Promise<void> | undefined;
  const run = async (task: unknown) => {
    if (task === 10) injected ??= fault();
    await injected;
    return pause(1, task);
  };
  const results: number[] = [];
  const onResult = (_: number, result: unknown) => results.push(Number(result));
  await Promise.all([
    serveJobs({ servers }, { name: 'w', slots: 12, refusalOf: () => undefined, run, signal }),
    runJob({ servers }, { needs: null, tasks: upTo(300), leaseMs: 2_000, onResult, signal }).then(() =>
      controller.abort(),
    ),
  ]);
  expect(results.sort((a, b) => a - b)).toEqual(upTo(300));
}

describe('a job on a cluster of three servers gets each result once', { timeout: 180_000 }, () => {
  it("if its stream's leader stays down, and so does the next job", { tags: 'exhaustive' }, async (context) => {
    const { servers, jobStream, kill } = await startCluster(context);
    await expectAllResults(servers, async () => {
      const { config, cluster } = await jobStream();
      expect(config.num_replicas).toBe(3);
      await kill(cluster?.leader);
    });
    await expectAllResults(servers);
  });

  it('if a server has died just before it starts', async (context) => {
    const { servers, kill } = await startCluster(context);
    await kill('0');
    await expectAllResults(servers);
  });

  it('if the only replica of its stream stays down', { tags: 'exhaustive' }, async (context) => {
    const { servers, streams, jobStream, kill } = await startCluster(context);
    await expectAllResults(servers, async () => {
      const { config } = await jobStream();
      await vi.waitFor(() => streams.update(config.name, { num_replicas: 1 }), WITHIN);
      await kill((await jobStream()).cluster?.leader);
    });
  });
});
