// Data that an earlier release has stored, kept as fixtures. So a test can open it without building that release.
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { deserialize, serialize } from 'node:v8';
import { brotliCompressSync, brotliDecompressSync, constants } from 'node:zlib';
import { findPostgres } from '@synod/cluster/postgres';
import pg from 'pg';
import { ROOT } from './command/packed.ts';
import { emptyDirectory } from './command/synod.ts';

const LARGE = { maxBuffer: 2 ** 30 };
const NOTES = 'notes.v8';
const DUMP = 'postgres.sql';

export interface ReleasedData<Notes> {
  /** A temporary copy of the files. */
  readonly directory: string;
  /** The result of `write`. */
  readonly notes: Notes;
  /** Add this to a clock's time of day to go on at the moment when the data was written. */
  readonly offsetMs: number;
}

/** Fills an empty directory, using only the build of the release. */
type Write<Notes> = (directory: string) => Promise<Notes>;

async function record(archive: URL, write: Write<unknown>): Promise<void> {
  const directory = await emptyDirectory();
  const { stackTraceLimit } = Error;
  // The stack of a stored error would have paths of this computer.
  Error.stackTraceLimit = 0;
  const notes = await write(directory).finally(() => Object.assign(Error, { stackTraceLimit }));
  writeFileSync(join(directory, NOTES), serialize({ notes, writtenAt: Date.now() }));
  const flags = ['--sort=name', '--owner=0', '--group=0', '--numeric-owner'];
  const files = execFileSync('tar', ['--create', ...flags, '.'], { cwd: directory, ...LARGE });
  for (const path of [ROOT, join(tmpdir(), 'synod')])
    if (files.includes(path)) throw new Error(`The data for ${archive} contains the path ${path}.`);
  const params = { [constants.BROTLI_PARAM_QUALITY]: 9, [constants.BROTLI_PARAM_LGWIN]: 24 };
  mkdirSync(new URL('.', archive), { recursive: true });
  writeFileSync(archive, brotliCompressSync(files, { params }));
}

/**
 * Unpacks a fixture, which is a tar archive compressed with Brotli.
 * If it is missing, `write` creates it first, except in CI.
 */
export async function releasedData<Notes>(archive: URL, write: Write<Notes>): Promise<ReleasedData<Notes>> {
  if (!existsSync(archive)) {
    if (process.env.CI) throw new Error(`${archive} is missing. Run this test outside CI, and commit the file.`);
    await record(archive, write);
  }
  const directory = await emptyDirectory();
  execFileSync('tar', ['--extract'], { cwd: directory, input: brotliDecompressSync(readFileSync(archive)) });
  const { notes, writtenAt } = deserialize(readFileSync(join(directory, NOTES)));
  return { directory, notes, offsetMs: writtenAt - Date.now() };
}

/** Saves a database in `directory`, as SQL without comments, commands of psql and settings of the session. */
export function savePostgres(url: string, directory: string): void {
  const args = ['--inserts', '--no-owner', '--no-privileges', url];
  const dump = execFileSync(join(findPostgres() ?? '', 'pg_dump'), args, { encoding: 'utf8', ...LARGE });
  writeFileSync(join(directory, DUMP), dump.replace(/^(--|\\|SET \w+_timeout ).*\n/gm, ''));
}

/** Fills an empty database with what `savePostgres` has saved in `directory`. */
export async function restorePostgres(url: string, directory: string): Promise<void> {
  const client = new pg.Client(url);
  await client.connect();
  await client.query(readFileSync(join(directory, DUMP), 'utf8')).finally(() => client.end());
}
