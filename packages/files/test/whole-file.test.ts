import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { expect, it, onTestFinished, vi } from 'vitest';
import { writeWhole } from '../src/whole-file.ts';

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
  const options = { overwrite: false, signal: new AbortController().signal };
  await expect(writeWhole(join(folder, 'file'), chunks(), options)).rejects.toThrow('no more content');
  await Promise.all(opens);
  expect(fs.readdirSync(folder)).toEqual([]);
});
