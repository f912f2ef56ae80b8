import type { Server, ServerResponse } from 'node:http';
import { Server as Listener } from 'node:net';
import { setTimeout } from 'node:timers/promises';

// These times count from the signal. The last one is below the 15 seconds that compose.yaml allows.
const IDLE_MS = 1_000;
const HAND_OVER_MS = 5_000;
const EXIT_MS = 14_000;

/** On SIGINT or SIGTERM, lets the running requests finish, calls `handOver`, and ends the process. */
export function stopOnSignal(server: Server, handOver: () => Promise<void>): void {
  const running = new Set<ServerResponse>();
  let isStopping = false;

  server.prependListener('request', ({ socket }, response) => {
    running.add(response);
    if (isStopping) response.setHeader('connection', 'close');
    response.on('close', () => {
      running.delete(response);
      if (isStopping) socket.end();
    });
  });

  async function stop() {
    if (isStopping) return;
    isStopping = true;
    const start = performance.now();
    async function until(isDone: () => boolean, ms: number) {
      while (!isDone() && performance.now() - start < ms) await setTimeout(20);
    }

    // A proxy takes a refused connection to another instance. But a request may be on its way over an open
    // connection, which `server.close()` would cut at once. So each one stays open for a last request.
    let hasConnections = true;
    Listener.prototype.close.call(server, () => (hasConnections = false));
    for (const response of running) if (!response.headersSent) response.setHeader('connection', 'close');
    await until(() => !hasConnections, IDLE_MS);
    server.closeIdleConnections();

    // A live view ends only with the hand-over, so that does not wait for answers that have begun.
    await until(() => [...running].every(({ headersSent }) => headersSent), HAND_OVER_MS);
    await handOver();
    await until(() => running.size === 0, EXIT_MS);
    process.exit();
  }

  for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, stop);
}
