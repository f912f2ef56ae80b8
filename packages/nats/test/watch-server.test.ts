import type { NatsConnection } from '@nats-io/transport-node';
import { createVirtualClock } from '@synod/runtime';
import { expect, it, vi } from 'vitest';
import { watchServer } from '../src/watch-server.ts';

it('a connection without pongs stays while messages arrive, and is replaced when they stop', async () => {
  const clock = createVirtualClock();
  const stats = { inMsgs: 0 };
  const reconnect = vi.fn(async () => {});
  const never = () => new Promise(() => {});
  watchServer({ stats: () => stats, rtt: never, closed: never, reconnect } as unknown as NatsConnection, clock);
  for (; stats.inMsgs < 60; stats.inMsgs++) await clock.advance(1_000);
  expect(reconnect).not.toHaveBeenCalled();
  await clock.advance(15_000);
  expect(reconnect).toHaveBeenCalledOnce();
});
