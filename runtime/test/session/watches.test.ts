/** @module-tag slow */

import { type Address, fromWatch, sendToActor } from '@synod/protocol';
import { describe, expect, it, onTestFinished } from 'vitest';
import { createMachine } from 'xstate';
import { createTestCluster, type System } from '../../src/index.ts';

/** Two nodes without membership, each with an actor `app`. */
async function start() {
  const setup = (system: System) => system.spawn('app', createMachine({}));
  const cluster = await createTestCluster({ nodes: ['a', 'b'], log: () => {}, setup });
  onTestFinished(cluster.stop);
  const fired: string[] = [];
  const watch = (node: 'a' | 'b', actor: Address) =>
    cluster.nodes[node].watch(actor).subscribe(({ reason }) => fired.push(`${actor} ${reason}`));
  /** Ends the session from `a` to `b` with a loss, long before `b` could find `a` silent. */
  async function overflow() {
    cluster.partition(['a']);
    const large = new Uint8Array(33 * 1024 * 1024);
    for (let count = 0; count < 3; count++) cluster.nodes.a.send('app@b', { type: 'Item', large: count < 2 && large });
    await cluster.clock.advance(100);
    cluster.heal();
  }
  return { ...cluster, fired, watch, overflow };
}

describe('the watches of a node', () => {
  it('fire on both sides at each loss', async () => {
    const { watch, fired, clock, overflow } = await start();
    for (const _ of [1, 2]) {
      watch('a', 'app@b');
      watch('b', 'app@a');
      await clock.advance(2_000);
      await overflow();
      await clock.advance(6_000);
      expect(fired.splice(0)).toEqual(['app@b session-ended', 'app@a session-ended']);
    }
  });

  it('fire for a loss in a session that has never opened', async () => {
    const { nodes, watch, fired, clock, partition, heal } = await start();
    partition(['a']);
    nodes.a.send('app@b', { type: 'Item' });
    watch('a', 'app@b');
    watch('b', 'app@a');
    await clock.advance(62_000);
    heal();
    await clock.advance(6_000);
    expect(fired).toEqual(['app@b session-ended', 'app@a session-ended']);
  });

  it('fire when it has been silent for a minute, and not before', async () => {
    const { watch, fired, clock, partition } = await start();
    watch('a', 'app@b');
    await clock.advance(100);
    partition(['a']);
    await clock.advance(59_000);
    expect(fired).toEqual([]);
    await clock.advance(10_000);
    expect(fired).toEqual(['app@b node-unreachable']);
  });

  it('fire when it has restarted, unless they began afterwards', async () => {
    const { watch, fired, clock, restart } = await start();
    watch('a', 'app@b');
    await clock.advance(100);
    await restart('b');
    await clock.advance(100);
    watch('a', 'app@b');
    await clock.advance(20_000);
    expect(fired).toEqual(['app@b node-restarted']);
  });

  it('do not fire on a successor for what its predecessor has missed', async () => {
    const { nodes, watch, fired, clock, partition, heal, restart } = await start();
    nodes.a.send('app@b', { type: 'Item' });
    await clock.advance(100);
    partition(['a']);
    nodes.a.send('app@b', { type: 'Item' });
    await clock.advance(100);
    await restart('b');
    heal();
    watch('b', 'app@a');
    await clock.advance(20_000);
    expect(fired).toEqual([]);
  });

  it('do not fire when an idle session is forgotten', async () => {
    const { nodes, watch, fired, clock } = await start();
    nodes.a.send('app@b', { type: 'Item' });
    for (const stranger of ['x', 'y']) {
      await clock.advance(601_000);
      await nodes.b.ask(`app@${stranger}`, { type: 'Item' }).catch(() => {});
    }
    await clock.advance(1);
    watch('a', 'app@b');
    watch('b', 'app@a');
    nodes.a.send('app@b', { type: 'Item' });
    await clock.advance(20_000);
    expect(fired).toEqual([]);
  });

  it('fire once a second for a chart that keeps sending to an unknown node', async () => {
    const { nodes, clock } = await start();
    let attempts = 0;
    const sending = {
      entry: [sendToActor('app@nowhere', { type: 'Item' }), () => attempts++],
      invoke: { src: fromWatch(), input: { actor: 'app@nowhere' }, onDone: { target: 'sending', reenter: true } },
    };
    await nodes.a.spawn('desk', createMachine({ initial: 'sending', states: { sending: sending as never } }));
    await clock.advance(3_500);
    expect(attempts).toBe(4);
  });
});
