import { existsSync, readdirSync, statSync } from 'node:fs';
import { mkdir, rm } from 'node:fs/promises';
import { basename, dirname, join, relative, resolve } from 'node:path';
import { isSystemError, unwritable, writeText } from '@synod/files/internal';
import { SynodError } from '@synod/protocol';
import { type Output, shellQuote } from '@synod/terminal/output';
import { manualFileOf, manualOfCommand } from '../manual.ts';
import { appFiles } from './app-files.ts';
import { tarballOf } from './tarball.ts';

/**
 * Creates a folder with the shop or the minimal app, and with the tarball from which it installs this Synod.
 * @throws SynodError `FILE_EXISTS`, `FILE_UNWRITABLE`.
 */
export async function createApp(path: string, isMinimal: boolean, output: Output): Promise<void> {
  const folder = resolve(path);
  await inEmptyFolder(folder);
  const files = await appFiles(basename(folder), isMinimal);
  files.set('synod.tgz', await tarballOf(manualFileOf('.')));
  await inEmptyFolder(folder, () => writeAllOrNone(folder, files));

  const place = relative(process.cwd(), folder).replace(/^-/, './-');
  const next = [...(place ? [`cd ${shellQuote(place)}`] : []), 'npm install', 'npm start'];
  const what = isMinimal ? 'it stores one machine for each ticket' : 'a shop that stores one machine for each order';
  const text = [
    `Created an app in ${place || 'this folder'}: ${what}.`,
    ['Next:', ...next].join('\n  '),
    `"npm test" runs its checks. Manual: ${manualOfCommand('new')}`,
  ];
  output.result(text.join('\n\n'), { folder, files: [...files.keys()].map((file) => join(folder, file)), next });
}

/** Refuses a folder that has content, and then does `work`. */
async function inEmptyFolder(folder: string, work?: () => Promise<void>): Promise<void> {
  try {
    if (existsSync(folder) && (!statSync(folder).isDirectory() || readdirSync(folder).length > 0))
      throw new SynodError('FILE_EXISTS', `${folder} is not an empty folder; nothing was changed. Choose another.`);
    await work?.();
  } catch (cause) {
    throw isSystemError(cause) ? unwritable(folder, cause) : cause;
  }
}

async function writeAllOrNone(folder: string, files: ReadonlyMap<string, Buffer>): Promise<void> {
  const made: string[] = [];
  try {
    for (const [file, content] of files) {
      const to = join(folder, file);
      made.push((await mkdir(dirname(to), { recursive: true })) ?? to);
      writeText(to, content);
    }
  } catch (error) {
    for (const path of made) await rm(path, { recursive: true, force: true });
    throw error;
  }
}
