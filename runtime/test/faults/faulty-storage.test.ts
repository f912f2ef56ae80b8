import type { DurableChange } from '@synod/protocol/internal/host';
import { describe, expect, it } from 'vitest';
import type { StorageFaults } from '../../src/faults/faulty-storage.ts';
import { createFaultyStorage, createMemoryStorage, createVirtualClock } from '../../src/index.ts';

const value = (n: number): DurableChange[] => [{ field: 'n', kind: 'value', value: n }];

/** An open storage with faults, and the writes that it has acknowledged. */
async function storage(faults: StorageFaults = {}) {
  const clock = createVirtualClock();
  const faulty = createFaultyStorage(createMemoryStorage(), { seed: 7, clock });
  await faulty.open('n1');
  faulty.setFaults(faults);
  const durable: number[] = [];
  const write = (n: number) => void faulty.write('a', value(n)).then(() => durable.push(n));
  return { clock, faulty, durable, write };
}

describe('a faulty storage', () => {
  it('without faults acknowledges writes at once', async () => {
    const { clock, durable, write } = await storage();
    write(1);
    await clock.advance(0);
    expect(durable).toEqual([1]);
  });

  it('delays each sync of a slow disk, and batches the writes that arrive meanwhile', async () => {
    const { clock, durable, write } = await storage({ syncMs: [100, 100] });
    write(1);
    await clock.advance(50);
    write(2);
    write(3);
    await clock.advance(49);
    expect(durable).toEqual([]);
    await clock.advance(1);
    expect(durable).toEqual([1]);
    await clock.advance(100);
    expect(durable).toEqual([1, 2, 3]);
  });

  it('keeps the order of writes when the disk is fast again', async () => {
    const { clock, faulty, durable, write } = await storage({ syncMs: [100, 100] });
    write(1);
    await clock.advance(50);
    faulty.setFaults({});
    write(2);
    await clock.advance(49);
    expect(durable).toEqual([]);
    await clock.advance(1);
    expect(durable).toEqual([1, 2]);
    write(3);
    await clock.advance(0);
    expect(durable).toEqual([1, 2, 3]);
  });

  it('reports a full disk and refuses large writes, then all writes of that actor until it recovers', async () => {
    const { faulty } = await storage();
    const said: string[] = [];
    faulty.condition$?.subscribe(({ state }) => said.push(state));
    const large: DurableChange[] = [{ field: 'n', kind: 'value', value: 'x'.repeat(20_000) }];
    faulty.setFaults({ isFull: true });
    await faulty.write('a', value(1));
    await expect(faulty.write('a', large)).rejects.toMatchObject({ code: 'STORAGE_FULL' });
    faulty.setFaults({});
    expect(said).toEqual(['ready', 'full', 'ready']);
    await expect(faulty.write('a', value(3))).rejects.toMatchObject({ code: 'STORAGE_FAILED' });
    await faulty.write('b', value(4));
    expect(await faulty.recover('a')).toEqual({ n: 1 });
    await faulty.write('a', value(5));
    expect(await faulty.recover('a')).toEqual({ n: 5 });
  });
});
