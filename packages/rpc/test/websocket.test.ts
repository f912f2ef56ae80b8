import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { type AddressInfo, createConnection, createServer, type Socket } from 'node:net';
import { createVirtualClock } from '@synod/runtime';
import { pack, unpack } from 'msgpackr';
import { tap } from 'rxjs';
import * as v from 'valibot';
import { describe, expect, it, onTestFinished } from 'vitest';
import { WebSocket } from 'ws';
import { connect, defineInterface, serve } from '../src/index.ts';
import { RUNS } from './bank.mjs';
import { all, closing, connectBank, newCounters, outcomeOf, serveBank, soon, TOKEN } from './support.ts';

const HELLO = { type: 'Hello', version: 1, interface: 'bank', token: TOKEN };
const ID = { activity: 'a', seq: 1 };

const portOf = (url = '') => Number(new URL(url).port);

/** A client of `ws` and `msgpackr` alone. */
async function plain(url = '', hello: object | null = HELLO, options = {}) {
  const socket = new WebSocket(url, options);
  onTestFinished(() => socket.terminate());
  const frames: Record<string, unknown>[] = [];
  socket.on('message', (data) => frames.push(unpack(data as Buffer)));
  await once(socket, 'open');
  const next = async () => {
    if (frames.length === 0) await once(socket, 'message');
    return frames.shift() as Record<string, unknown>;
  };
  const ask = (frame: object) => {
    socket.send(pack(frame));
    return next();
  };
  return { socket, next, ask, greeting: hello && (await ask(hello)) };
}

describe('a client that knows only the reference', () => {
  it('can run the documented exchanges', async () => {
    const { socket, next } = await plain((await serveBank(newCounters(), { port: 0 })).url, null);
    const lines = [
      ...readFileSync(new URL('../../docs/reference/rpc.md', import.meta.url), 'utf8').matchAll(/^([→←]) (.+)$/gm),
    ];
    expect(lines.length).toBeGreaterThan(15);
    let binding = '';
    for (const [, way, text = ''] of lines) {
      const frame = way === '←' ? await next() : undefined;
      binding = String(frame?.binding ?? binding);
      const written = JSON.parse(text.replace('TOKEN', TOKEN).replace('BINDING', binding));
      if (frame) expect(frame).toEqual(written);
      else socket.send(pack(written));
    }
  });

  it('gets no second run of a call whose kept result has expired', async () => {
    const counters = newCounters();
    const clock = createVirtualClock();
    const server = await serveBank(counters, { port: 0, clock });
    const { ask } = await plain(server.url);
    const { binding } = await ask({ type: 'Bind', ...ID });
    const call = { type: 'Call', ...ID, procedure: 'deposit', binding };
    expect(await ask(call)).toMatchObject({ value: 1 });
    await clock.advance(30_000);
    expect(server.stats().activities).toBe(0);
    await ask({ type: 'Bind', ...ID });
    expect([await ask(call), counters[RUNS]]).toEqual([{ type: 'Unknown', ...ID }, 1]);
  });
});

describe('a server', () => {
  it('by default listens on loopback, requires a generated token, and rejects web pages', async () => {
    const { url, token } = await serveBank(newCounters(), { port: 0, token: undefined });
    expect(url).toMatch(/^ws:\/\/127\.0\.0\.1:/);
    for (const wrong of [undefined, TOKEN])
      await expect(connectBank(url, { token: wrong })).rejects.toMatchObject({ code: 'TOKEN_REFUSED' });
    await expect(plain(url, { ...HELLO, token }, { origin: 'https://shop.example' })).rejects.toThrow('403');
    expect(await (await connectBank(url, { token })).call.deposit()).toBe(1);
    const open = serveBank(newCounters(), { port: 0, token: false, allowedOrigins: ['https://shop.example'] });
    await expect(open).rejects.toMatchObject({ code: 'TOKEN_INVALID' });
  });

  it("identifies callers by token, and refuses one caller's binding to another", async () => {
    const who = defineInterface('bank', { me: { output: v.unknown() } });
    const { url } = await closing(
      serve(who, { me: (_, { caller }) => caller }, { port: 0, tokens: async (token) => `of ${token}` }),
    );
    const as = (token: string) => plain(url, { ...HELLO, token, client: 'the same for both of them' });
    const one = await as('one');
    const other = await as('other');
    const call = { type: 'Call', ...ID, procedure: 'me', binding: (await one.ask({ type: 'Bind', ...ID })).binding };
    expect([await one.ask(call), await other.ask(call)]).toMatchObject([{ value: 'of one' }, { type: 'Unknown' }]);
    expect(await (await closing(connect(who, url, { token: async () => 'stub' }))).call.me()).toBe('of stub');
  });

  it('closes a connection that sends something invalid, and runs nothing of it', async () => {
    const counters = newCounters();
    const { url } = await serveBank(counters, { port: 0, maxValueBytes: 1_000 });
    const call = { type: 'Call', ...ID, procedure: 'deposit' };
    const wrong = [null, HELLO, { type: 'rpc.return' }, { ...call, seq: 0 }, { ...call, value: new Date() }];
    for (const frame of [
      'text',
      Buffer.of(),
      Buffer.of(0xdd, 255, 255, 255, 255),
      ...wrong.map((each) => pack(each)),
    ]) {
      const { socket, next } = await plain(url);
      socket.send(frame);
      socket.send(pack(call));
      await once(socket, 'close');
      expect(await next()).toMatchObject({ type: 'Refused', code: 'FRAME_MALFORMED' });
    }
    expect((await plain(url, call)).greeting).toMatchObject({ code: 'FRAME_MALFORMED' });
    expect((await plain(url, { ...HELLO, version: 2 })).greeting).toMatchObject({ code: 'FRAME_VERSION' });
    const { socket } = await plain(url);
    socket.send(pack({ ...call, value: 'x'.repeat(70_000) }));
    expect([(await once(socket, 'close'))[0], counters[RUNS]]).toEqual([1009, 0]);
  });

  it('accepts a limited number of connections', async () => {
    const { url } = await serveBank(newCounters(), { port: 0, maxConnections: 1 });
    await connectBank(url);
    await expect(connectBank(url)).rejects.toMatchObject({ code: 'SERVER_BUSY' });
  });

  it('speaks TLS', async () => {
    const pem = (name: string) =>
      readFileSync(new URL(`../../../runtime/test/transport/fixtures/test-${name}.pem`, import.meta.url));
    const { url } = await serveBank(newCounters(), { port: 0, tls: { key: pem('key'), cert: pem('cert') } });
    await expect(connectBank(url)).rejects.toMatchObject({ code: 'SERVER_UNREACHABLE' });
    expect(await (await connectBank(url, { local: false, tls: { ca: pem('cert') } })).call.deposit()).toBe(1);
  });
});

/** A proxy between a client and its server. */
async function relay(url: string | undefined) {
  const sockets: Socket[] = [];
  const cut = () => sockets.splice(0).map((socket) => socket.destroy());
  const server = createServer((near) => {
    const far = createConnection(portOf(url), '127.0.0.1');
    sockets.push(...[near, far].map((socket) => socket.on('error', () => {})));
    near.pipe(far).pipe(near);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void [cut(), server.close()]);
  const stall = () => sockets.map((socket) => socket.unpipe());
  return { url: `ws://127.0.0.1:${(server.address() as AddressInfo).port}`, cut, stall };
}

describe('a client that reconnects', () => {
  it('gets a lost result without a second run, and resumes its stream', async () => {
    const counters = newCounters();
    const { url, cut } = await relay((await serveBank(counters, { port: 0 })).url);
    let results = 0;
    const lose = ({ type }: { type: string }) => type === 'Result' && results++ === 0 && cut().length > 0;
    const { call } = await connectBank(url, { local: false, lose });
    expect(await call.deposit()).toBe(1);
    expect(await all(call.count(100).pipe(tap((item) => item === 40 && cut())))).toEqual([...Array(100).keys()]);
    expect(counters[RUNS]).toBe(2);
  });

  it('replaces a connection that has been silent for 30 s', async () => {
    const clock = createVirtualClock();
    const { url, stall } = await relay((await serveBank(newCounters(), { port: 0 })).url);
    const { call } = await connectBank(url, { local: false, clock });
    stall();
    const outcome = outcomeOf(call.deposit());
    await clock.advance(30_000);
    expect([await outcome, await call.deposit()]).toEqual(['SERVER_SILENT no', 1]);
  });

  it('to a restarted server retries only at-least-once calls', async () => {
    const before = newCounters();
    const after = newCounters();
    const first = await serveBank(before, { port: 0 });
    let isDeaf = true;
    const { call } = await connectBank(first.url, { local: false, lose: ({ type }) => isDeaf && type === 'Result' });
    const outcomes = [call.deposit(), call.echo('again', { semantics: 'at-least-once' })].map(outcomeOf);
    await soon(() => before[RUNS]).toBe(1);
    await first.close();
    await soon(() => outcomeOf(call.echo(1, { timeoutMs: 1 }))).toBe('SERVER_UNREACHABLE no');
    isDeaf = false;
    await serveBank(after, { port: portOf(first.url) });
    expect(await Promise.all(outcomes)).toEqual(['OUTCOME_UNKNOWN maybe', 'again']);
    expect([after[RUNS], await call.deposit()]).toEqual([0, 1]);
  });
});
