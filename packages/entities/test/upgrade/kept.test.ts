/** @module-tag exhaustive */
/** @module-tag upgrade */

import { releasesFrom } from '@synod/test-support/old-build';
import { describe, expect, it } from 'vitest';
import { type Build, NEW_BUILD } from './builds.ts';
import { type Instance, SHARED_STORES } from './deployment.ts';
import { type Restart, storedDeployment } from './stored-deployment.ts';

const SEATS = ['kept', 'dropped', 'resent'];
const RESERVE = { type: 'RESERVE', on: new Date(5) };

/** An order handles no rejection, so its rejected messages are kept. */
const orderOf = ({ xstate, sendToEntity }: Build) =>
  xstate.createMachine({
    types: { events: {} as { type: 'PICK'; seat: string } },
    on: { PICK: { actions: sendToEntity('seat', ({ event }) => event.seat, RESERVE) } },
  });

const seatOf = ({ xstate: { assign, createMachine } }: Build) =>
  createMachine({
    context: { events: [] as unknown[] },
    on: { RESERVE: { actions: assign({ events: ({ context, event }) => [...context.events, event] }) } },
  });

/** Opens a kind on all instances, and returns the first result. */
async function onAll<T>(instances: Awaited<ReturnType<Restart>>, open: (instance: Instance) => Promise<T>): Promise<T> {
  return (await Promise.all(instances.map(open)))[0] as T;
}

const openOrders = ({ open, build }: Instance) => open('order', orderOf(build));
const openSeats = ({ open, build }: Instance) => open('seat', seatOf(build));

async function keptBy({ keptMessages }: Awaited<ReturnType<typeof openOrders>>, resent = false) {
  const messages = [];
  for await (const message of keptMessages.list({ resent })) messages.push(message);
  return messages;
}

/** Leaves two kept messages, and a resent one that waits because no instance has opened its receiver. */
async function keepMessages(restart: Restart, old: Build) {
  const instances = await restart(old);
  const [orders, seats] = await Promise.all([onAll(instances, openOrders), onAll(instances, openSeats)]);
  await orders.get('17').create();
  for (const seat of SEATS) await orders.get('17').send({ type: 'PICK', seat });
  await expect.poll(() => keptBy(orders)).toHaveLength(SEATS.length);
  for (const seat of SEATS) await seats.get(seat).create();

  const alone = await onAll(await restart(old), openOrders);
  await alone.keptMessages.resend((await keptBy(alone)).find(({ id }) => id === 'resent')?.key as string);
  return { kept: await keptBy(alone), resent: await keptBy(alone, true) };
}

describe.each(releasesFrom('0.5.0'))('messages that $version kept', (release) => {
  it.for(['local', 'exported', ...SHARED_STORES] as const)(
    'are listed, resent and dropped, on the %s store',
    async (source) => {
      const { restart, written } = await storedDeployment(release, source, 'kept', keepMessages);
      // A resent message may wait for five minutes after a crash.
      const instances = await restart(NEW_BUILD, 600_000);
      const orders = await onAll(instances, openOrders);
      const kept = await keptBy(orders);
      expect(kept).toMatchObject(written.kept);
      expect(await keptBy(orders, true)).toMatchObject(written.resent);
      expect([kept.length, written.resent.length]).toEqual([2, 1]);
      for (const message of kept)
        expect(message).toMatchObject({
          from: '17',
          name: 'seat',
          event: RESERVE,
          code: 'ENTITY_NOT_FOUND',
          version: 1,
        });

      const seats = await onAll(instances, openSeats);
      for (const { id, key } of kept) await orders.keptMessages[id === 'kept' ? 'resend' : 'drop'](key);
      await expect.poll(() => keptBy(orders, true)).toEqual([]);
      const events = SEATS.map(async (seat) => (await seats.get(seat).getSnapshot())?.context.events);
      expect(await Promise.all(events)).toEqual([[RESERVE], [], [RESERVE]]);
      expect(await keptBy(orders)).toEqual([]);
    },
  );
});
