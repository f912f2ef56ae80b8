import { BehaviorSubject } from 'rxjs';
import { describe, expect, it, onTestFinished } from 'vitest';
import { createMachine } from 'xstate';
import { createMemoryStorage, createSystem, createVirtualClock } from '../src/index.ts';
import type { StorageCondition } from '../src/storage/storage.ts';

const careful = createMachine({
  initial: 'free',
  on: { 'storage.full': '.full', 'storage.room': '.free' },
  states: { free: {}, full: {} },
});
/** A machine that ends on any event. */
const careless = createMachine({
  initial: 'running',
  states: { running: { on: { '*': 'ended' } }, ended: { type: 'final' } },
});

async function system() {
  const condition$ = new BehaviorSubject<StorageCondition>({ state: 'ready' });
  const clock = createVirtualClock();
  const storage = Object.assign(createMemoryStorage(), { condition$ });
  const created = await createSystem({ node: 'n1', storage, clock, log: false });
  onTestFinished(() => created.shutdown());
  const say = async (condition: StorageCondition) => {
    condition$.next(condition);
    await clock.advance(0);
  };
  return { system: created, clock, say };
}

describe('an actor', () => {
  it('is notified when the disk is full, and when it has space again', async () => {
    const { system: own, say } = await system();
    const actor = await own.spawn('a', careful);
    await say({ state: 'full', where: '/data', room: 0 });
    expect(actor.getSnapshot().value).toBe('full');
    await say({ state: 'ready' });
    expect(actor.getSnapshot().value).toBe('free');
  });

  it('that starts on a full disk is notified too', async () => {
    const { system: own, clock, say } = await system();
    await say({ state: 'full', where: '/data', room: 0 });
    const actor = await own.spawn('a', careful);
    await clock.advance(0);
    expect(actor.getSnapshot().value).toBe('full');
  });

  it('whose chart has no such transition is not notified', async () => {
    const { system: own, say } = await system();
    const actor = await own.spawn('a', careless);
    await say({ state: 'full', where: '/data', room: 0 });
    expect(actor.getSnapshot().value).toBe('running');
  });
});
