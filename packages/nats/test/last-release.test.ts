/** @module-tag upgrade */

import { startNatsServer } from '@synod/test-support/nats-server';
import { importOld, LAST_RELEASE, NEEDS_LAST_BUILD } from '@synod/test-support/old-build';
import { NEEDS_REFUSED_RELEASE, REFUSED_RELEASE, requireRefused } from '@synod/test-support/refused-release';
import { startTransport } from '@synod/test-support/transport/contract';
import { describe, expect, it } from 'vitest';
import { deliver, eventually, natsNode, numberedEnvelope } from './support/nodes.ts';

/** Declares the test that holds for a release with any wire format. */
function testNames(oldNode: (name: string, servers: string) => Promise<unknown>): void {
  it('neither loses its name to this release, nor takes one from it', async (context) => {
    const { url } = await startNatsServer(context);
    await oldNode('a', url);
    await natsNode('b', url);
    await expect(natsNode('a', url)).rejects.toMatchObject({ code: 'NODE_TAKEN' });
    await expect(oldNode('b', url)).rejects.toMatchObject({ code: 'NODE_TAKEN' });
  });
}

describe(`a node of ${LAST_RELEASE.version}, on NATS,`, NEEDS_LAST_BUILD, () => {
  async function oldNode(name: string, servers: string) {
    const old = await importOld(LAST_RELEASE, 'packages/nats/dist/index.js');
    return startTransport(name, old.createNatsTransport({ cluster: 'test', servers }));
  }

  it.for(['old', 'new'])('exchanges messages with this release if the %s node dials', async (dialler, context) => {
    const { url } = await startNatsServer(context);
    const old = await oldNode('old', url);
    const current = await natsNode('new', url);
    const [first, second] = dialler === 'old' ? [old, current] : [current, old];
    await deliver(first, second, 1);
    await deliver(second, first, 2);
    expect(current.transport.releaseOf?.('old')).toBe(LAST_RELEASE.version);
    expect([...old.drops, ...current.drops]).toEqual([]);
  });

  testNames(oldNode);
});

describe(`a node of ${REFUSED_RELEASE.version}, on NATS,`, NEEDS_REFUSED_RELEASE, () => {
  function oldNode(name: string, servers: string) {
    const old = requireRefused('packages/nats/src/index.ts');
    return startTransport(name, old.createNatsTransport({ cluster: 'test', servers }));
  }

  it.for(['old', 'new'])('exchanges no message with this release if the %s node dials', async (dialler, context) => {
    const { url } = await startNatsServer(context);
    const old = await oldNode('old', url);
    const current = await natsNode('new', url);
    if (dialler === 'old') old.transport.send(numberedEnvelope('old', 'new', 1));
    else current.transport.send(numberedEnvelope('new', 'old', 1));
    await eventually(() => {
      expect(old.noted('HANDSHAKE_VERSION')).toHaveLength(1);
      expect(current.noted('HANDSHAKE_VERSION')[0]?.text).toContain('stop all nodes of the earlier release');
    });
    expect([...old.received, ...current.received]).toEqual([]);
  });

  testNames(oldNode);
});
