/** @module-tag slow */

import { createHttpCluster } from '@synod/test-support/kv/http-cluster';
import { describe, expect, it, onTestFinished } from 'vitest';
import { createKvAdmin } from '../src/client/admin.ts';
import type { KvServerOptions } from '../src/http/server.ts';
import type { KvPeer } from '../src/members.ts';

const users = {
  root: { tokens: ['the-token-of-the-admin'], admin: [''] },
  shop: { tokens: ['the-token-of-the-shop'], admin: ['cart/'] },
};

const peer = (node: string, more: Partial<KvPeer> = {}): KvPeer => ({
  ...{ node, state: 'alive', address: `ws://${node}`, api: null, version: '1.0.0', isJoining: false },
  ...more,
});

async function admins(server: Partial<KvServerOptions>) {
  const { servers, stop } = await createHttpCluster({}, { users, log: false, ...server });
  onTestFinished(stop);
  const endpoints = [servers.n1?.url as string];
  const as = ({ tokens: [token] }: { tokens: string[] }) => createKvAdmin({ endpoints, token });
  return { root: as(users.root), shop: as(users.shop) };
}

const refused = (code: string, text = /./) => ({ code, definite: true, message: expect.stringMatching(text) });

describe('the members, through the API', () => {
  it('are listed for every user, and changed by an admin of all keys, if the change can complete', async () => {
    const peers = [peer('n1'), peer('n2'), peer('n3', { state: 'dead' }), peer('n10', { isJoining: true }), peer('n4')];
    const { root, shop } = await admins({ cluster: { peers: () => peers } });
    const listed = async () => (await shop.members()).map((each) => `${each.node} ${each.membership} ${each.state}`);
    const others = ['n4 none alive', 'n10 joining alive'];
    expect(await listed()).toEqual(['n1 voter alive', 'n2 voter alive', 'n3 voter dead', ...others]);

    await expect(shop.changeMembers({ remove: ['n3'] })).rejects.toMatchObject(refused('KV_FORBIDDEN'));
    await expect(shop.moveShard(0, { from: 'n1', to: 'n2' })).rejects.toMatchObject(refused('KV_FORBIDDEN'));
    for (const [change, error] of [
      [{ add: ['n5'] }, refused('KV_NODE_UNKNOWN')],
      [{ add: ['a@b'] }, refused('KV_REQUEST_INVALID')],
      [{ remove: ['n2'] }, refused('KV_NO_MAJORITY', /Without n3, there is no majority of n1, n3/)],
      [{ remove: ['n1'] }, refused('KV_MEMBERS_INVALID', /ask a node that stays/)],
      [{ remove: ['n10'] }, refused('KV_MEMBERS_INVALID', /stop it first/)],
    ] as const)
      await expect(root.changeMembers(change)).rejects.toMatchObject(error);
    await expect(root.moveShard(0, { from: 'n1', to: 'n2' })).rejects.toMatchObject(refused('KV_MOVE_INVALID'));

    await root.changeMembers({ remove: ['n3'] });
    await expect.poll(listed, { timeout: 60_000 }).toEqual(['n1 voter alive', 'n2 voter alive', ...others]);
  });

  it('cannot be changed if the server has no cluster option (KV_MEMBERS_MANAGED)', async () => {
    const { root } = await admins({});
    expect(await root.members()).toMatchObject(['n1', 'n2', 'n3'].map((node) => ({ node, state: 'unknown' })));
    await expect(root.changeMembers({ remove: ['n3'] })).rejects.toMatchObject(refused('KV_MEMBERS_MANAGED'));
  });
});
