/** @module-tag slow */

import { emptyDirectory, runCluster, runInOwnProcess } from '@synod/test-support/command/synod';
import { startNatsServer } from '@synod/test-support/nats-server';
import { describe, expect, it } from 'vitest';

describe('the store over NATS', { tags: 'exhaustive' }, () => {
  it('keeps its keys when its leader dies and the server restarts', async (context) => {
    const server = await startNatsServer(context, { config: 'authorization { token: "hunter2hunter2" }' });
    const url = server.url.replace('//', '//hunter2hunter2@');
    const cluster = await runCluster(await emptyDirectory(), '--nodes', '3', '--no-inspector', '--nats', url);
    expect(await cluster.synod('put', 'greeting', 'hello')).toMatchObject({ code: 0 });
    expect(await cluster.synod('kill', await cluster.leader())).toMatchObject({ code: 0 });
    await server.stop();
    expect((await cluster.synod('put', 'other', 'x', '--timeout', '500')).code).not.toBe(0);
    await server.start();
    expect(await cluster.synod('get', 'greeting')).toMatchObject({ code: 0, out: 'hello\n' });
    const { code, out, err } = await cluster.stop();
    expect([code, out + err]).toEqual([0, expect.not.stringContaining('hunter2')]);
  });

  it('reports NATS_UNREACHABLE if the NATS server is down', async (context) => {
    const server = await startNatsServer(context);
    await server.stop();
    const options = ['--nodes', '1', '--port', '0', '--data', await emptyDirectory(), '--nats', server.url];
    expect((await runInOwnProcess('run', 'kv', ...options)).err).toContain('NATS_UNREACHABLE');
  });
});
