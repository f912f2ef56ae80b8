// How another process backs up a running node. It connects to the socket of the directory's lock, and sends a request.
// The node overwrites no page of its data file until the connection ends, which the kernel sees to if the other process
// dies. LMDB's own table of readers would not do: it goes by process ids, and keeps a reader that was killed.
//
// The node answers with two lines: `KEPT` at once, and then its `ReplicaLags` as JSON.

import type { Socket } from 'node:net';
import { createInterface } from 'node:readline';
import { setTimeout } from 'node:timers/promises';
import { connectToHolder } from './directory-lock.ts';
import type { ReplicaLags } from './replica-lags.ts';

const REQUEST = 'backup 1\n';
const KEPT = 'kept';

/** Milliseconds after the request at which the backup goes on without the first line, and without the second. */
const KEPT_MS = 1_000;
const LAGS_MS = 10_000;

interface BackupHost {
  /** Keeps the present pages of the data file, until the returned function is called. */
  keepPages(): () => void;
  lags(): Promise<ReplicaLags>;
}

/** The node's side of a connection to its lock. */
export function serveBackup(socket: Socket, host: BackupHost): void {
  socket.once('data', (request) => {
    if (request.toString() !== REQUEST) return void socket.destroy();
    try {
      socket.once('close', host.keepPages());
    } catch {
      // The storage is opening, closing or has failed.
      return void socket.end('\n');
    }
    socket.write(`${KEPT}\n`);
    void host.lags().then((lags) => socket.write(`${JSON.stringify(lags)}\n`));
  });
}

/** The connection of a backup to a running node. */
export interface BackupLink {
  /** Whether the node has stopped after it had begun to keep its pages. */
  readonly isLost: boolean;
  /** Undefined if the node does not tell. */
  readonly lags: Promise<ReplicaLags | undefined>;
  close(): void;
}

/** Asks the node of `directory` to keep its pages. Undefined if no node runs. */
export async function linkToNode(directory: string): Promise<BackupLink | undefined> {
  const socket = await connectToHolder(directory);
  if (!socket) return undefined;
  const reader = createInterface({ input: socket });
  const lines = reader[Symbol.asyncIterator]();
  socket.once('close', () => reader.close()).write(REQUEST);
  const lineWithin = (ms: number) =>
    Promise.race([
      lines.next().then(
        ({ value }) => value as string | undefined,
        () => undefined,
      ),
      setTimeout(ms, '', { ref: false }),
    ]);
  const first = lineWithin(KEPT_MS);
  const lags = lineWithin(LAGS_MS)
    .then((line) => JSON.parse(line ?? '') as ReplicaLags)
    .catch(() => undefined);
  const answer = await first;
  return {
    get isLost() {
      return answer === KEPT && !socket.readable;
    },
    lags,
    close: () => socket.destroy(),
  };
}
