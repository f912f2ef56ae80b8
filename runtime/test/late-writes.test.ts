import { emptyDirectory } from '@synod/test-support/command/synod';
import { Subject } from 'rxjs';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { assign, createMachine } from 'xstate';
import { createLmdbStorage, createMemoryStorage } from '../src/index.ts';
import type { MemoryStorage } from '../src/storage/memory.ts';
import { crashable, throws } from './support.ts';

const persist = { persist: true };

/** A repeated deposit changes nothing, so it is acknowledged without a write. */
const account = (audit: () => void) =>
  createMachine({
    context: { balance: 0 },
    on: {
      DEPOSIT: { guard: ({ context }) => context.balance === 0, actions: [assign({ balance: 100 }), () => audit()] },
    },
  });

describe.each(['memory', 'LMDB'])('in %s, an acknowledged step stays after', (kind) => {
  async function start() {
    const storage =
      kind === 'LMDB' ? createLmdbStorage({ directory: await emptyDirectory(), cluster: 'c' }) : createMemoryStorage();
    // This would announce a late erasure, which a remote storage cannot do.
    Object.assign(storage, { erasing$: Object.assign(new Subject(), { next() {} }) });
    const { system, clock } = await crashable(storage as MemoryStorage);
    onTestFinished(() => system.shutdown().finally(() => storage.close()));
    const write = storage.write.bind(storage);
    const erase = storage.erase.bind(storage);
    const late: (() => Promise<void>)[] = [];
    let isNextLate = false;
    // The call fails and takes effect later, but before the next call, as the contract of a storage demands.
    const inOrder = async (call: () => Promise<void>) => {
      if (isNextLate) {
        isNextLate = false;
        late.push(call);
        throw new Error('no answer');
      }
      await Promise.all([late.pop()?.(), call()]);
    };
    storage.write = (name, changes) => inOrder(() => write(name, changes));
    storage.erase = (name) => inOrder(() => erase(name));
    const audit = vi.fn();
    const spawn = () => system.spawn('m', account(audit), persist);
    const storedBalance = async () => {
      await system.stop('m');
      await late.pop()?.();
      return (await spawn()).getSnapshot().context.balance;
    };
    const delayNext = () => {
      isNextLate = true;
    };
    return { system, clock, audit, spawn, storedBalance, delayNext };
  }

  it.each(['restart', 'new spawn'])('a late undo and a %s', async (way) => {
    const { system, clock, audit, spawn, storedBalance, delayNext } = await start();
    let actor = await spawn();
    audit.mockImplementationOnce(() => {
      delayNext();
      throws();
    });
    await expect(actor.dispatch({ type: 'DEPOSIT' })).rejects.toMatchObject({ definite: false });
    if (way === 'restart') await clock.advance(1_000);
    else actor = await system.stop('m').then(spawn);
    expect((await actor.dispatch({ type: 'DEPOSIT' })).context.balance).toBe(100);
    expect(await storedBalance()).toBe(100);
  });

  it('an undo that is still being written when the retry arrives', async () => {
    const { audit, spawn, storedBalance } = await start();
    const actor = await spawn();
    audit.mockImplementationOnce(throws);
    const results = await Promise.allSettled([1, 2].map(() => actor.dispatch({ type: 'DEPOSIT' })));
    expect(results).toMatchObject([{ reason: { code: 'EVENT_REFUSED' } }, { status: 'fulfilled' }]);
    expect(await storedBalance()).toBe(100);
  });

  it('a late erasure', async () => {
    const { system, spawn, storedBalance, delayNext } = await start();
    await (await spawn()).dispatch({ type: 'DEPOSIT' });
    delayNext();
    await expect(system.erase('m')).rejects.toThrow('no answer');
    await (await spawn()).dispatch({ type: 'DEPOSIT' });
    expect(await storedBalance()).toBe(100);
  });
});
