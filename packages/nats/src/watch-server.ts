import type { NatsConnection } from '@nats-io/transport-node';
import { type Clock, Heartbeat } from '@synod/runtime/internal/wire';

/** A silent connection is closed after two to three of these intervals, in milliseconds. */
const PING_MS = 5_000;

/**
 * Reconnects when nothing arrives from the server.
 * The library's own check counts only pongs, which wait behind large messages on a slow link.
 */
export function watchServer(connection: NatsConnection, clock: Clock): void {
  let pongs = 0;
  const heartbeat = new Heartbeat({
    clock,
    intervalMs: PING_MS,
    maxMissed: 2,
    received: () => pongs + connection.stats().inMsgs,
    // A ping fails while the library reconnects, which needs no further help.
    beat: () =>
      void connection
        .rtt()
        .catch(() => {})
        .then(() => pongs++),
    dead() {
      heartbeat.stop();
      heartbeat.start();
      connection.reconnect().catch(() => {});
    },
  });
  heartbeat.start();
  void connection.closed().then(() => heartbeat.stop());
}
