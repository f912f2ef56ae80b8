import { writeFile } from 'node:fs/promises';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { safeApiUrlOf } from '@synod/cluster/client/nodes';
import { hostNamesOf } from '@synod/cluster/node/hosts';
import { readNodeSettings } from '@synod/cluster/standalone/settings';
import { manualBlock } from '@synod/test-support/command/site';
import { emptyDirectory } from '@synod/test-support/command/synod';
import { describe, expect, it } from 'vitest';

async function fileWith(content: string | Buffer): Promise<string> {
  const path = join(await emptyDirectory(), 'node.json');
  await writeFile(path, content);
  return path;
}

describe('the options of a node', () => {
  it('come from flags, then the environment, then the file', async () => {
    const text = '\ufeff// n1\r\n{ "name": "a", "cluster": "a", "shards": 8, "data": "here", "join": ["[::1]:1"], }';
    const config = await fileWith(Buffer.from(text, 'utf16le'));
    const environment = {
      SYNOD_NODE_NAME: 'b',
      SYNOD_NODE_CLUSTER: 'b',
      SYNOD_NODE_DATA: '',
      SYNOD_NODE_CONFIG: config,
    };
    expect(readNodeSettings({ name: 'c' }, environment)).toMatchObject({
      ...{ name: 'c', cluster: 'b', shards: 8, data: join(config, '../here') },
      join: [{ host: '::1', port: 1 }],
      listen: { host: '127.0.0.1', port: 7300 },
    });
  });

  it("are parsed from the environment variables of kv-operations.md's compose file", () => {
    const shared = [...manualBlock('compose').matchAll(/^ {2}(SYNOD_\w+): (.*)$/gm)].map(([, name, value]) => [
      name,
      value,
    ]);
    const own = { SYNOD_NODE_NAME: 'n1', SYNOD_NODE_ADVERTISE: 'n1' };
    expect(readNodeSettings({}, { ...Object.fromEntries(shared), ...own })).toMatchObject({
      advertise: { host: 'n1', port: 7300 },
      join: ['n1', 'n2', 'n3'].map((host) => ({ host, port: 7300 })),
    });
  });

  it.each([
    ['{ "nmae": "n1" }', /node.json: Unknown option "nmae"; use name, cluster/],
    ['{ "constructor": "n1" }', /Unknown option/],
    ['{ "name": ["n1"] }', /"name" must be a text/],
    ['{ "name": "n1", "listen": 7300 }', /Invalid value "7300" of "listen" in .*Expected a host and a port/],
    ['[]', /Expected an object/],
  ])('are refused in a file with %s', async (content, message) => {
    const config = await fileWith(content);
    expect(() => readNodeSettings({ config }, {})).toThrow(message);
  });

  it('are refused in the environment if they are unknown', () => {
    expect(() => readNodeSettings({ name: 'n1' }, { SYNOD_NODE_PEERS: 'n2' })).toThrow(
      /Unknown variable SYNOD_NODE_PEERS/,
    );
  });

  it.each([
    [{ listen: '10.0.0.1' }, /nodes must prove who they are.*openssl rand/],
    [{ advertise: 'n1' }, /nodes must prove who they are/],
    [{ users: 'users.json' }, /With --users, nodes must prove/],
    [{ api: '0.0.0.0', 'cluster-key': 'key' }, /the API needs --certificates and --users/],
    [{ api: '10.0.0.1', certificates: 'certs' }, /the API needs --certificates and --users/],
    [{ listen: '0.0.0.0', certificates: 'certs' }, /say with --advertise/],
    [{ join: '10.0.0.2', certificates: 'certs' }, /cannot reach this one on loopback/],
    [{ join: '127.0.0.1:0' }, /neither 0.0.0.0 nor port 0/],
    [{ join: 'ws://n1:7300' }, /Expected a host and a port/],
    [{ listen: '127.0.0.1:70000' }, /Expected a host and a port/],
    [{ certificates: 'certs', 'cluster-key': 'key' }, /Give either/],
  ])('are refused with %o', (flags, message) => {
    expect(() => readNodeSettings({ name: 'n1', ...flags }, {})).toThrow(message);
  });
});

it("hostNamesOf returns the machine's host names for 0.0.0.0, and none for loopback", () => {
  expect(hostNamesOf('0.0.0.0')).toEqual(expect.arrayContaining([hostname(), '127.0.0.1']));
  expect(hostNamesOf('127.0.0.1')).toEqual([]);
});

it.each([
  ['https://10.0.0.2:7401', 'https://10.0.0.1:7401', true],
  ['http://127.0.0.1:7402', 'http://[::1]:7401', true],
  ['http://10.0.0.2:7401', 'https://10.0.0.1:7401', false],
  ['https://127.0.0.1:7401', 'https://10.0.0.1:7401', false],
])('the API URL %s, reported by %s, is trusted with the token: %s', (api, endpoint, isAsked) => {
  const member = { node: 'n2', membership: 'voter', state: 'alive', address: null, version: null, api } as const;
  expect(safeApiUrlOf(member, endpoint)).toBe(isAsked ? api : null);
});
