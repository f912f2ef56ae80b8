import { access, mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { KvMemberChange } from '@synod/kv/internal';
import { SynodError } from '@synod/protocol';
import { emptyDirectory } from '@synod/test-support/command/synod';
import { expect, it } from 'vitest';
import { initialNodeNames } from '../src/launcher/config-file.ts';
import type { NodeInfo } from '../src/launcher/managed-cluster.ts';
import { KvMemberChanges } from '../src/launcher/member-changes.ts';
import { NodeReports } from '../src/launcher/reports.ts';
import { NodeRoster } from '../src/launcher/roster.ts';

const info = { paused: false, group: null, pid: null, api: null, ended: null, sees: null, membership: null };

/** A cluster without processes: it records the calls to it. The leader is n1. */
async function cluster(size: number, { down = [] as readonly string[], fails = [] as SynodError[] } = {}) {
  const directory = await emptyDirectory();
  const roster = new NodeRoster(directory, { cluster: 'kv', nodes: initialNodeNames(size), founders: [] });
  const up = new Set(roster.names);
  const log = [] as string[];
  const told = [] as string[];
  for (const node of down) up.delete(node);
  const reports = new NodeReports({ names: () => roster.names, tell: (text) => void told.push(text), led: () => {} });
  let members = { voters: roster.names, learners: [] as string[] };
  reports.recordMembers('n1', members);
  reports.recordLeader('n1', 'n1', 1);
  const processes = {
    status: async () => [],
    get info(): NodeInfo[] {
      return roster.names.map((node) => ({ ...info, node, up: up.has(node) }));
    },
    signal: new AbortController().signal,
    restart: async (node: string, between = async () => {}) => {
      log.push(`start ${node}`);
      await between();
      await mkdir(join(directory, node));
      up.add(node);
    },
    stop: async (node: string, after: () => Promise<void>) => {
      log.push(`stop ${node}`);
      up.delete(node);
      await after();
    },
    changeMembers: async ({ add = [], remove = [] }: KvMemberChange) => {
      log.push([...add.map((node) => `add ${node}`), ...remove.map((node) => `remove ${node}`)].join());
      const failure = fails.shift();
      if (failure) throw failure;
      members = { voters: [...members.voters.filter((node) => !remove.includes(node)), ...add], learners: [] };
      reports.recordMembers('n1', members);
    },
  };
  const changes = new KvMemberChanges({ directory, roster, reports, processes, moved: () => void log.push('moved') });
  return { changes, roster, directory, log, told, up };
}

it('an added node starts, becomes a member, and gets the next number as its default name', async () => {
  const { changes, roster, log, told } = await cluster(3);
  expect(await changes.add()).toEqual({ node: 'n4', setAside: null });
  expect(log).toEqual(['start n4', 'moved', 'add n4']);
  expect(told.at(-1)).toBe('n4 votes');
  await changes.add('n9');
  expect(roster.names).toEqual(['n1', 'n2', 'n3', 'n4', 'n9']);
  await expect(changes.add('n9')).rejects.toMatchObject({ code: 'MEMBER_EXISTS' });
});

it('removing a node drops its membership, then stops it and archives its directory', async () => {
  const { changes, roster, directory, log } = await cluster(3);
  await mkdir(join(directory, 'n2'));
  expect(await changes.remove('n2')).toEqual({ node: 'n2', setAside: join(directory, 'removed', 'n2-1') });
  expect(log).toEqual(['remove n2', 'stop n2', 'moved']);
  expect(roster.names).toEqual(['n1', 'n3']);
  await expect(changes.remove('n2')).rejects.toMatchObject({ code: 'NODE_UNKNOWN' });
  await expect(access(join(directory, 'n2'))).rejects.toThrow();
});

it('a node with a lost disk is replaced, and does not count towards the majority while it catches up', async () => {
  const { changes, directory, log, up } = await cluster(3, { down: ['n2'] });
  await mkdir(join(directory, 'n2'));
  expect(await changes.replace('n2')).toMatchObject({ setAside: join(directory, 'removed', 'n2-1') });
  expect(log).toEqual(['remove n2', 'start n2', 'moved', 'add n2']);
  expect([...up].sort()).toEqual(['n1', 'n2', 'n3']);
});

it.each([
  { size: 1, down: [], code: 'MEMBER_LAST', message: /add another one first/ },
  { size: 3, down: ['n2', 'n3'], code: 'NO_MAJORITY', message: /start n2 and n3 first/ },
  // n2 and n3 would have no majority without n1.
  { size: 3, down: ['n3'], code: 'NO_MAJORITY', message: /^n3 does not run.*start n3 first/ },
])('n1 of $size nodes with $down down is not removed: $code', async ({ size, down, code, message }) => {
  const { changes, log } = await cluster(size, { down });
  await expect(changes.remove('n1')).rejects.toMatchObject({ code, message: expect.stringMatching(message) });
  expect(log).toEqual([]);
});

it('a change continues after an election, and a second change is refused meanwhile', async () => {
  const { changes, log } = await cluster(3, { fails: [new SynodError('KV_TIMEOUT', 'Later.')] });
  const first = changes.remove('n2');
  await expect(changes.add()).rejects.toMatchObject({ code: 'MEMBERS_CHANGING', message: /^n2 is being/ });
  await first;
  expect(log).toEqual(['remove n2', 'remove n2', 'stop n2', 'moved']);
});

it('repeating a failed addition continues it', async () => {
  const { changes, log, roster } = await cluster(3, { fails: [new SynodError('KV_MEMBERS_INVALID', 'No.')] });
  await expect(changes.add()).rejects.toMatchObject({ code: 'KV_MEMBERS_INVALID' });
  expect(roster.names).toContain('n4');
  await changes.add('n4');
  expect(log).toEqual(['start n4', 'moved', 'add n4', 'moved', 'add n4']);
});
