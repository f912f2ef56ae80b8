// The socket by which a process shows that it is alive: `TOKEN.sock` in the locked directory, or a named pipe on
// Windows.
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { closeSync, openSync, symlinkSync, unlinkSync } from 'node:fs';
import { connect, createServer, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { errnoOf } from './storage-errors.ts';

/** The longest socket path that all systems support, without the terminating null. */
const MAX_SOCKET_PATH = 103;

const newToken = () => randomBytes(6).toString('hex');
const nameOf = (token: string) => `${token}.sock`;
const fits = (path: string) => Buffer.byteLength(path) <= MAX_SOCKET_PATH;

// `rmSync` would make a plain `lstat` of the socket. After that, Node's next import may fail to follow links, such as
// those of pnpm.
function remove(path: string): void {
  try {
    unlinkSync(path);
  } catch (error) {
    if (errnoOf(error) !== 'ENOENT') throw error;
  }
}

/** Listens on a new socket of `directory`, until `close` or the end of this process. `serve` gets each connection. */
export async function listen(
  directory: string,
  serve: (socket: Socket) => void = (socket) => socket.destroy(),
): Promise<{ readonly token: string; close(): Promise<void> }> {
  const token = newToken();
  const { path, afterUse, afterClose } = reach(directory, token);
  const sockets = new Set<Socket>();
  const server = createServer((socket) => {
    sockets.add(socket);
    socket.on('error', () => {}).once('close', () => sockets.delete(socket));
    serve(socket.unref());
  });
  const close = async () => {
    for (const socket of sockets) socket.destroy();
    await new Promise((resolve) => server.close(resolve));
    afterClose?.();
    removeSocket(directory, token);
  };
  try {
    // The lock must not keep the process alive.
    server.unref();
    // By default, Node would share the socket between the workers of `node:cluster`.
    server.listen({ path, exclusive: true });
    await once(server, 'listening');
  } catch (error) {
    await close().catch(() => {});
    throw error;
  } finally {
    afterUse?.();
  }
  return { token, close };
}

/** Whether a process listens on the socket `token`. In doubt, it does. */
export async function isListening(directory: string, token: string): Promise<boolean> {
  const { path, afterUse, afterClose } = reach(directory, token);
  const failure = await tryConnection(path);
  afterUse?.();
  afterClose?.();
  return failure !== 'ENOENT' && failure !== 'ECONNREFUSED';
}

/** Connects to the socket `token`. A failure closes the returned socket. */
export function connectTo(directory: string, token: string): Socket {
  const { path, afterUse, afterClose } = reach(directory, token);
  return connect(path)
    .on('error', () => {})
    .once('close', () => {
      afterUse?.();
      afterClose?.();
    });
}

/** Removes the file of the socket `token`. */
export const removeSocket = (directory: string, token: string): void => remove(join(directory, nameOf(token)));

/** Returns the code of the error if the connection fails. */
const tryConnection = (path: string): Promise<string | undefined> =>
  new Promise((resolve) => {
    const settle = (error?: unknown) => {
      client.destroy();
      resolve(errnoOf(error));
    };
    const client = connect(path, settle).on('error', settle);
  });

/**
 * Returns a path to the socket `token` that is short enough, and how to clean up.
 * The socket itself is always in `directory`.
 */
function reach(directory: string, token: string): { path: string; afterUse?(): void; afterClose?(): void } {
  if (process.platform === 'win32') return { path: `\\\\?\\pipe\\synod-${token}` };
  const name = nameOf(token);
  if (fits(join(directory, name))) return { path: join(directory, name) };
  if (process.platform === 'linux') {
    // This needs no other writable directory, which a container may lack.
    const fd = openSync(directory, 'r');
    return { path: `/proc/self/fd/${fd}/${name}`, afterClose: () => closeSync(fd) };
  }
  const linkName = `synod-${newToken()}`;
  const link = join(fits(join(tmpdir(), linkName, name)) ? tmpdir() : '/tmp', linkName);
  symlinkSync(resolve(directory), link);
  return { path: join(link, name), afterUse: () => remove(link) };
}
