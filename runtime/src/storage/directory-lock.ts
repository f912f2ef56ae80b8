import { linkSync, readFileSync, renameSync, rmSync, unlinkSync, writeFileSync } from 'node:fs';
import type { Socket } from 'node:net';
import { join } from 'node:path';
import { processWide } from '@synod/statechart/internal';
import { connectTo, isListening, listen, removeSocket } from './lock-socket.ts';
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

/**
 * Locks `directory` for this process and this caller. `serve` gets the connections of other processes.
 * @throws SynodError `STORAGE_LOCKED` while another holds it; system errors as they are.
 */
export async function lockDirectory(directory: string, serve?: (socket: Socket) => void): Promise<DirectoryLock> {
  const { token, close } = await listen(directory, serve);
  const me: Holder = { pid: process.pid, token };
  const card = join(directory, `${me.token}.card`);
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
  return holder && (await isListening(directory, holder.token)) ? holder.pid : undefined;
}

/** Connects to the process that has `directory` open; undefined if none has. */
export async function connectToHolder(directory: string): Promise<Socket | undefined> {
  const holder = readHolder(join(directory, 'lock'));
  if (!holder || !(await isListening(directory, holder.token))) return undefined;
  return connectTo(directory, holder.token);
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
    if (await isListening(directory, holder.token))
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
      removeSocket(directory, holder.token);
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
