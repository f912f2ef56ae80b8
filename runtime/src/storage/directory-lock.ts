import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { closeSync, linkSync, openSync, readFileSync, renameSync, rmSync, unlinkSync, writeFileSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { join } from 'node:path';
import { processWide } from '@synod/protocol/internal';
import { errnoOf, storageLockedError, storageOpenTwiceError } from './storage-errors.ts';

/*
 * Gives one process exclusive use of a directory. The holder listens on a socket in the directory, and names it in the
 * file `lock`. The kernel closes the socket when the process dies, so a lock whose socket refuses connections is stale.
 * Process ids would not do: they are reused, and mean nothing in another container.
 *
 * To replace a stale lock, a process first takes a claim: a second lock, named after the dead holder. The claim
 * excludes other processes, so it suffices to check once more that the lock still names the dead holder.
 */

export interface DirectoryLock {
  release(): Promise<void>;
}

interface Holder {
  readonly pid: number;
  readonly token: string;
}

/** The tokens of this process. An equal process id may belong to another container. */
const ownTokens = processWide('lockTokens', () => new Set<string>());

/** The longest socket path that all systems support, without the terminating null. */
const MAX_SOCKET_PATH = 103;

/**
 * Locks `directory` for this process and this caller.
 * @throws SynodError `STORAGE_LOCKED` while another holds it; system errors as they are.
 */
export async function lockDirectory(directory: string): Promise<DirectoryLock> {
  const me: Holder = { pid: process.pid, token: randomBytes(6).toString('hex') };
  const card = join(directory, `${me.token}.card`);
  const close = await listen(directory, me.token);
  ownTokens.add(me.token);
  const release = async () => {
    ownTokens.delete(me.token);
    const path = join(directory, 'lock');
    if (readHolder(path)?.token === me.token) unlinkSync(path);
    await close();
  };
  try {
    writeFileSync(card, JSON.stringify(me), { mode: 0o600, flag: 'wx' });
    await take(directory, 'lock', me, card);
  } catch (error) {
    await release();
    throw error;
  } finally {
    rmSync(card, { force: true });
  }
  return { release };
}

/** The id of the process that has the data directory of a node open; undefined if none has. */
export async function holderOf(directory: string): Promise<number | undefined> {
  const holder = readHolder(join(directory, 'lock'));
  return holder && (await isAlive(directory, holder)) ? holder.pid : undefined;
}

/** Acquires the lock file `name`, or throws `STORAGE_LOCKED`. */
async function take(directory: string, name: string, me: Holder, card: string): Promise<void> {
  const path = join(directory, name);
  for (;;) {
    try {
      return linkSync(card, path);
    } catch (error) {
      if (errnoOf(error) !== 'EEXIST') throw error;
    }
    const holder = readHolder(path);
    if (!holder) continue;
    if (await isAlive(directory, holder))
      throw (ownTokens.has(holder.token) ? storageOpenTwiceError : storageLockedError)(
        directory,
        `process ${holder.pid}`,
      );
    const claim = `${name}.${holder.token}`;
    await take(directory, claim, me, card);
    try {
      if (readHolder(path)?.token !== holder.token) continue;
      const copy = `${card}.copy`;
      linkSync(card, copy);
      renameSync(copy, path);
      rmSync(join(directory, `${holder.token}.sock`), { force: true });
      rmSync(join(directory, `${holder.token}.card`), { force: true });
      return;
    } finally {
      unlinkSync(join(directory, claim));
    }
  }
}

/**
 * Reads a lock file's holder; undefined if the file is missing. A file emptied by a power failure yields a dead holder.
 */
function readHolder(path: string): Holder | undefined {
  let text: string;
  try {
    text = readFileSync(path, 'utf8');
  } catch (error) {
    if (errnoOf(error) === 'ENOENT') return undefined;
    throw error;
  }
  const [, pid, token] = /^\{"pid":(\d+),"token":"([0-9a-f]{12})"\}$/.exec(text) ?? [];
  return { pid: Number(pid ?? 0), token: token ?? 'unreadable' };
}

function isAlive(directory: string, { token }: Holder): Promise<boolean> {
  const [path, done] = reach(directory, token);
  return new Promise((resolve) => {
    const settle = (alive: boolean) => {
      client.destroy();
      done();
      resolve(alive);
    };
    const client = connect(path, () => settle(true));
    client.on('error', (error) => settle(!['ECONNREFUSED', 'ENOENT'].includes(errnoOf(error) ?? '')));
  });
}

/** Returns a usable path for the socket `token`, and a cleanup function. */
function reach(directory: string, token: string): [path: string, done: () => void] {
  if (process.platform === 'win32') return [`\\\\?\\pipe\\synod-${token}`, () => {}];
  const path = join(directory, `${token}.sock`);
  if (Buffer.byteLength(path) <= MAX_SOCKET_PATH || process.platform !== 'linux') return [path, () => {}];
  const fd = openSync(directory, 'r');
  return [`/proc/self/fd/${fd}/${token}.sock`, () => closeSync(fd)];
}

/** Listens on the socket `token` to show that this process is alive. Returns the function that closes it. */
async function listen(directory: string, token: string): Promise<() => Promise<void>> {
  const [path, done] = reach(directory, token);
  const server = createServer((connection) => connection.destroy());
  // The lock must not keep the process alive.
  server.unref();
  // By default, Node would share the socket between the workers of `node:cluster`.
  server.listen({ path, exclusive: true });
  await once(server, 'listening').catch((error: unknown) => {
    done();
    throw error;
  });
  return async () => {
    await new Promise((resolve) => server.close(resolve));
    done();
  };
}
