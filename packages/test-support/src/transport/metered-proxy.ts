import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { afterTest } from './support.ts';

/** A TCP proxy to a server in this process. After `hold`, it forwards only the bytes that the test lets pass. */
export async function meteredProxy(url: string) {
  const ways: { from: Socket; to: Socket; allowed: number }[] = [];
  let isHeld = false;
  const forward = () => {
    for (const way of ways) {
      const size = Math.min(way.from.readableLength, isHeld ? way.allowed : Number.POSITIVE_INFINITY);
      const bytes = way.from.read(size);
      if (!bytes) continue;
      way.allowed = Math.max(0, way.allowed - size);
      proxy.bytes += size;
      way.to.write(bytes);
    }
  };
  const server = createServer({ noDelay: true }, (near) => {
    const far = connect({ port: Number(new URL(url).port), host: '127.0.0.1', noDelay: true });
    proxy.connections++;
    for (const way of [
      { from: near, to: far, allowed: 0 },
      { from: far, to: near, allowed: 0 },
    ]) {
      ways.push(way);
      way.from
        .on('readable', forward)
        .on('error', () => {})
        .on('close', () => way.to.destroy());
    }
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  afterTest(() => server.close());
  const proxy = {
    url: `ws://127.0.0.1:${(server.address() as AddressInfo).port}`,
    connections: 0,
    /** The bytes forwarded in both directions. */
    bytes: 0,
    hold(): void {
      isHeld = true;
    },
    release(): void {
      isHeld = false;
      forward();
    },
    /** Forwards up to `bytes` in each direction, and lets both ends read and answer them. */
    async pass(bytes: number): Promise<void> {
      for (const way of ways) way.allowed = bytes;
      for (let turn = 0; turn < 10; turn++) {
        forward();
        await nextTurn();
      }
    },
  };
  return proxy;
}
