import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { gzipSync } from 'node:zlib';
import { expect, it, onTestFinished, vi } from 'vitest';
import { writeChunks, writeText } from '../src/write.ts';

it('leaves no draft if the content fails while the disk is slow to open files', async () => {
  const folder = fs.mkdtempSync(join(tmpdir(), 'synod-'));
  const opens: Promise<void>[] = [];
  const slowOpen = (path: string, flags: string, mode: number, done: (error: null, fd: number) => void) =>
    opens.push(setTimeout(50).then(() => done(null, fs.openSync(path, flags, mode))));
  const spy = vi.spyOn(fs, 'open').mockImplementation(slowOpen as never);
  onTestFinished(() => {
    spy.mockRestore();
    fs.rmSync(folder, { recursive: true });
  });
  async function* chunks() {
    yield Buffer.from('a');
    throw new Error('no more content');
  }
  const options = { signal: new AbortController().signal };
  await expect(writeChunks(join(folder, 'file'), chunks(), options)).rejects.toThrow('no more content');
  await Promise.all(opens);
  expect(fs.readdirSync(folder)).toEqual([]);
});

const BACKUP = '{"format":"synod-kv-backup"}\n';

function fileWith(content: string | Uint8Array): string {
  const folder = fs.mkdtempSync(join(tmpdir(), 'synod-'));
  onTestFinished(() => fs.rmSync(folder, { recursive: true }));
  fs.writeFileSync(join(folder, 'file'), content);
  return join(folder, 'file');
}

it('replaces a file only if that is allowed, and only by complete content', async () => {
  const file = fileWith(BACKUP);
  async function* chunks(error?: Error) {
    yield Buffer.from('new');
    if (error) throw error;
  }
  await expect(writeChunks(file, chunks(), {})).rejects.toMatchObject({ code: 'FILE_EXISTS' });
  await expect(writeChunks(file, chunks(new Error('broke off')), { replaces: 'backup' })).rejects.toThrow('broke off');
  expect([fs.readdirSync(join(file, '..')), fs.readFileSync(file, 'utf8')]).toEqual([['file'], BACKUP]);
  await writeChunks(file, chunks(), { replaces: 'backup' });
  expect(fs.readFileSync(file, 'utf8')).toBe('new');
});

it('refuses a file of another kind that appears during the write', async () => {
  const file = join(fileWith(''), '../new/file');
  function* chunks() {
    yield BACKUP;
    fs.writeFileSync(file, 'notes');
  }
  await expect(writeChunks(file, chunks(), { replaces: 'backup' })).rejects.toMatchObject({ code: 'FILE_EXISTS' });
  expect([fs.readdirSync(join(file, '..')), fs.readFileSync(file, 'utf8')]).toEqual([['file'], 'notes']);
});

it.each([
  ['blank', ' \n', true],
  ['compressed', gzipSync(BACKUP), true],
  ['in UTF-16', Buffer.from(`\uFEFF${BACKUP}`, 'utf16le'), true],
  ['formatted', '{\n  "a": 1,\n  "format": "synod-kv-backup"\n}', true],
  ['a quotation', `const header = ${BACKUP}`, false],
  ['another format', '{"format":"synod-entities"}', false],
  ['binary', new Uint8Array(4096), false],
  ['damaged gzip', gzipSync('notes').subarray(0, 11), false],
  ['blank only at its beginning', `${' '.repeat(2 ** 20)}notes`, false],
])('knows the kind of a file that is %s', (_, content, isReplaced) => {
  const write = () => writeText(fileWith(content), BACKUP, { replaces: 'backup' });
  if (isReplaced) write();
  else expect(write).toThrow('is no backup');
});

it('keeps a link and the permissions, unless the file is private', () => {
  const file = fileWith(BACKUP);
  fs.chmodSync(file, 0o640);
  fs.symlinkSync(file, `${file}.link`);
  const modeAfter = (isPrivate: boolean) => {
    writeText(`${file}.link`, BACKUP, { replaces: 'backup', isPrivate });
    return fs.statSync(file).mode & 0o777;
  };
  expect([modeAfter(false), modeAfter(true), fs.readlinkSync(`${file}.link`)]).toEqual([0o640, 0o600, file]);
});

it('is the only way in which the packages write a file that a user names', () => {
  const root = join(import.meta.dirname, '../../..');
  const WRITES =
    /^import (\{[^}]*\b(writeFile|appendFile|createWriteStream|copyFile|cp|rename|truncate|open|promises)(Sync)?\b[^}]*\}|[^{]*) from '(node:)?fs(\/promises)?'/m;
  const writers = fs
    .globSync(['packages/*/src/**/*.ts', 'inspector/src/**/*.ts'], { cwd: root })
    .map((file) => file.replaceAll('\\', '/'))
    .filter((file) => !/^packages\/(bench|docs|examples|test-support)\//.test(file))
    .filter((file) => WRITES.test(fs.readFileSync(join(root, file), 'utf8')))
    .map((file) => file.replace('packages/', ''));
  const exceptions = {
    'only read': ['files/src/kinds.ts', 'files/src/lines.ts'],
    'fill a draft': ['files/src/write.ts', 'cli/src/sim/trace-file.ts'],
    'append to a log, or write to a pipe': [
      'cli/src/generate/changes.ts',
      'torture/src/entities/fleet.ts',
      'workbench/src/process/requests.ts',
    ],
    "keep Synod's own files: the cache, .synod, and data directories": [
      'files/src/cache.ts',
      'cli/src/inspect/app-address.ts',
      'cluster/src/backup/restore.ts',
      'cluster/src/launcher/json-file.ts',
      'cluster/src/launcher/set-aside.ts',
      'cluster/src/launcher/step-log.ts',
      'cluster/src/node/contender.ts',
      'cluster/src/postgres.ts',
    ],
  };
  expect(writers.sort()).toEqual(Object.values(exceptions).flat().sort());
});
