/** @module-tag slow */

import { MessageChannel } from 'node:worker_threads';
import { createVirtualClock } from '@synod/runtime';
import * as v from 'valibot';
import { describe, expect, it } from 'vitest';
import { connect, defineInterface, serve } from '../src/index.ts';
import { MIN_OUT_OF_BAND_BYTES } from '../src/links/out-of-band.ts';
import { MAX_RECORD_BYTES, RingBuffer } from '../src/links/ring.ts';
import { RUNS } from './bank.mjs';
import {
  all,
  closing,
  connectBank,
  newCounters,
  outcomeOf,
  serveBank,
  soon,
  startWorker,
  TOKEN,
  WAYS,
} from './support.ts';

const bytesOf = (length: number) => Buffer.alloc(length, `bytes of ${length}`);

it('a URL that leads to this thread is called directly', async () => {
  const client = await connectBank((await serveBank(newCounters(), { port: 0 })).url);
  const bytes = new Uint8Array(1_000);
  expect(client.via).toBe('direct');
  expect(await client.call.echo(bytes)).toEqual(bytes);
});

it.each([true, false])('calls and results carry the bytes as they were (local: %s)', async (local) => {
  const bytes = v.instance(Uint8Array);
  const files = defineInterface('files', { copy: { input: v.object({ chunk: bytes }), output: bytes } });
  const result = new Uint8Array(1);
  const copy = ({ chunk }: { chunk: Uint8Array }) => result.fill(chunk[0] as number);
  const server = await closing(serve(files, { copy }, { port: 0, token: TOKEN }));
  const { call } = await closing(connect(files, server.url, { token: TOKEN, local }));
  const chunk = Buffer.alloc(1);
  const copies = await Promise.all([1, 2, 3].map((value) => call.copy({ chunk: chunk.fill(value) })));
  expect(copies.map(([value]) => value)).toEqual([1, 2, 3]);
});

describe('a server in another thread', () => {
  it('is called through shared memory, by URL or by worker, and leaves no call hanging when it dies', async () => {
    const counters = newCounters();
    const { worker, url } = await startWorker(counters, { port: 0, token: TOKEN });
    const byUrl = await connectBank(url);
    const byWorker = await connectBank(worker);
    expect([byUrl.via, byWorker.via]).toEqual(['shared-memory', 'shared-memory']);
    // Send concurrently, with sizes near the record limit and above the ring buffer's capacity.
    const sizes = [
      0,
      1,
      127,
      128,
      65_536,
      3_000_000,
      ...Array.from({ length: 20 }, (_, at) => MAX_RECORD_BYTES - 9 * at),
    ];
    const echoed = await Promise.all(sizes.map((size) => byUrl.call.echo([bytesOf(size)]) as Promise<[Uint8Array]>));
    expect(sizes.filter((size, at) => !bytesOf(size).equals(echoed[at]?.[0] as Uint8Array))).toEqual([]);

    const held = [byWorker.call.hold(), all(byWorker.call.count(1e9)), byUrl.call.hold()].map(outcomeOf);
    await soon(() => counters[RUNS]).toBe(3);
    expect(await outcomeOf(byWorker.call.exit())).toBe('SERVER_CLOSED maybe');
    expect([await held[0], await held[1]]).toEqual(['SERVER_CLOSED maybe', 'SERVER_CLOSED yes']);
    expect(await outcomeOf(byWorker.call.deposit())).toBe('SERVER_CLOSED no');
    await expect(connectBank(worker)).rejects.toMatchObject({ code: 'SERVER_UNREACHABLE' });
    // A new server may start at the same URL.
    await serveBank(counters, { port: Number(new URL(url).port) });
    expect([await held[2], counters[RUNS]]).toEqual(['OUTCOME_UNKNOWN maybe', 3]);
  });

  it('fails its calls when it is terminated', { tags: 'exhaustive' }, async () => {
    const counters = newCounters();
    const { worker } = await startWorker(counters);
    const held = outcomeOf((await connectBank(worker)).call.hold());
    await soon(() => counters[RUNS]).toBe(1);
    await worker.terminate();
    expect(await held).toBe('SERVER_CLOSED maybe');
  });
});

describe('a ring', () => {
  it('does not overwrite borrowed bytes in a result that awaits retransmission', async () => {
    const { port1, port2 } = new MessageChannel();
    await serveBank(newCounters(), { thread: port1 });
    let isDeaf = true;
    let first: unknown;
    const lose = (message: { type: string; activity?: string }) => {
      first ??= message.activity;
      return isDeaf && message.activity === first && message.type === 'Result';
    };
    const { call } = await connectBank(port2, { lose, retransmitMs: 20 });
    const kept = call.lend(bytesOf(1_000));
    for (let turn = 0; turn < 12; turn++) await call.lend(bytesOf(200_000));
    isDeaf = false;
    expect(bytesOf(1_000).equals((await kept) as Uint8Array)).toBe(true);
  });

  it('lets a borrowing procedure read its argument in place, in the ring', async () => {
    const { port1, port2 } = new MessageChannel();
    const shape = { input: v.instance(Uint8Array), output: v.boolean() };
    const memory = defineInterface('memory', { borrowed: { ...shape, borrows: true }, owned: shape });
    const isShared = ({ buffer }: Uint8Array) => buffer instanceof SharedArrayBuffer;
    const server = await closing(serve(memory, { borrowed: isShared, owned: isShared }, { thread: port1 }));
    const client = await closing(connect(memory, port2, { clock: createVirtualClock() }));
    expect(await client.call.borrowed(new Uint8Array(100_000))).toBe(true);
    expect((client.stats().copiedBytes + server.stats().copiedBytes) / 100_000).toBeCloseTo(2, 1);
    expect(await client.call.owned(new Uint8Array(100_000))).toBe(false);
  });

  it('is bypassed by large byte arrays, which are copied twice each way and owned by the receiver', async () => {
    const { port1, port2 } = new MessageChannel();
    const server = await serveBank(newCounters(), { thread: port1 });
    const client = await connectBank(port2, { clock: createVirtualClock() });
    const sent = [100_000, 0, 3, MIN_OUT_OF_BAND_BYTES, 0, 900_000].map((length) => new Uint8Array(bytesOf(length)));
    const echoed = (await client.call.echo(sent)) as Uint8Array[];
    expect(echoed.map((bytes, at) => Buffer.compare(bytes, sent[at] as Uint8Array))).toEqual(sent.map(() => 0));
    expect(echoed.map(({ buffer }) => buffer.byteLength)).toEqual(sent.map(({ length }) => length));
    expect((client.stats().copiedBytes + server.stats().copiedBytes) / (1_000_000 + MIN_OUT_OF_BAND_BYTES)).toBeCloseTo(
      4,
      2,
    );
  });

  it('carries any plain value', async () => {
    const { call } = await connectBank(await WAYS.rings(newCounters()));
    for (const value of [null, 2 ** 53 - 1, { a: [1.5, { b: '€' }] }, `\ufeff${'x'.repeat(200)}`, 'é'.repeat(200_000)])
      expect(await call.echo(value)).toEqual(value);
  });

  it('continues when its counters wrap', () => {
    const memory = RingBuffer.allocate();
    const writer = new RingBuffer(memory);
    const reader = new RingBuffer(memory);
    let written = 0;
    let read = 0;
    let wrong = 0;
    while (written < 2 ** 32 / 250_000 + 100) {
      for (let room = writer.room(); room; room = writer.room()) {
        room[0] = written++;
        writer.commit(250_001, 0);
      }
      reader.read((record) => {
        if (record[0] !== read++ % 256) wrong++;
      });
    }
    expect([wrong, written - read]).toEqual([0, 3]);
  });
});
