/** @module-tag exhaustive */
/** @module-tag upgrade */

import type { Migration } from '@synod/runtime';
import { releasesFrom } from '@synod/test-support/old-build';
import { describe, expect, it } from 'vitest';
import { type Build, NEW_BUILD } from './builds.ts';
import { SHARED_STORES } from './deployment.ts';
import { type Restart, storedDeployment } from './stored-deployment.ts';

const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;
/** The dropped fields of a large entity have rows of their own. */
const NOTES = { small: 'note', large: 'n'.repeat(900_000) };

const DROP: Migration = { context: ({ note, ...rest }) => ({ ...rest, text: note.toUpperCase() }) };
const VERSIONS = {
  first: { version: 1 },
  dropping: { version: 2, migrate: { 1: DROP } },
  recovering: {
    version: 3,
    migrate: { 1: DROP, 2: { recover: [1], context: ({ text, ...rest }) => rest, drops: ['text'] } },
  },
} satisfies Record<string, { version: number; migrate?: Record<number, Migration> }>;

interface Plan {
  readonly note: string;
  readonly endsAt: number;
}

/** `begun` fires at once, `ended` at `endsAt`, and `daily` twelve hours after that. No timer leaves the state. */
function planOf({ xstate: { assign, setup }, cron, deadline }: Build) {
  const note = (name: string) => ({ actions: { type: 'note', params: name } as const });
  const hourOf = (time: number) => new Date(time + 12 * HOUR_MS).getUTCHours();
  return setup({
    types: { context: {} as Plan & { fired: string[] }, input: {} as Plan },
    actions: { note: assign({ fired: ({ context }, name: string) => [...context.fired, name] }) },
    delays: {
      begun: deadline(({ context }) => context.endsAt - DAY_MS),
      ended: deadline(({ context }) => new Date(context.endsAt)),
      daily: cron(({ context }) => `0 ${hourOf(context.endsAt)} * * *`, { timeZone: 'UTC' }),
    },
  }).createMachine({
    context: ({ input }) => ({ ...input, fired: [] }),
    after: { begun: note('begun'), ended: note('ended'), daily: note('daily') },
  });
}

async function openPlans(restart: Restart, build: Build, version: keyof typeof VERSIONS, aheadMs = 0) {
  const instances = await restart(build, aheadMs);
  const [plans] = await Promise.all(instances.map(({ open }) => open('plan', planOf(build), VERSIONS[version])));
  return plans ?? expect.fail('no instance');
}

describe.each(releasesFrom('0.6.0'))('deadlines, schedules and dropped fields that $version stored', (release) => {
  it.for(['local', 'exported', ...SHARED_STORES] as const)('go on in entities, on the %s store', async (source) => {
    const { restart, written } = await storedDeployment(release, source, 'plans', async (restart, old) => {
      const first = await openPlans(restart, old, 'first');
      const endsAt = Date.now() + HOUR_MS;
      for (const [id, note] of Object.entries(NOTES)) {
        await first.get(id).create({ note, endsAt });
        await first.get(id).waitFor(({ context }) => context.fired.length === 1);
      }
      const second = await openPlans(restart, old, 'dropping');
      expect(await second.migrateAll()).toMatchObject({ migrated: 2 });
      const { context, waiting } = await second.get('small').send({ type: 'TOUCH' });
      expect([context.note, waiting.timers.length]).toEqual([undefined, 2]);
      const listed = (await second.list({ orderBy: 'createdAt' }).next()).value;
      return { timers: waiting.timers, listed: { id: listed?.id, createdAt: listed?.createdAt ?? expect.fail() } };
    });

    const plans = await openPlans(restart, NEW_BUILD, 'recovering', HOUR_MS / 2);
    for (const [id, note] of Object.entries(NOTES)) {
      const { context, waiting } = await plans.get(id).send({ type: 'TOUCH' });
      expect([context.note === note, context.fired]).toEqual([true, ['begun']]);
      expect(waiting.timers).toMatchObject(written.timers);
    }
    expect((await plans.list({ orderBy: 'createdAt' }).next()).value).toMatchObject(written.listed);

    const later = (await openPlans(restart, NEW_BUILD, 'recovering', DAY_MS)).get('small');
    await expect.poll(async () => (await later.getSnapshot())?.context.fired).toEqual(['begun', 'ended', 'daily']);
  });

  it('go on in a persisted actor', async () => {
    async function spawn(restart: Restart, build: Build, version: keyof typeof VERSIONS, aheadMs = 0) {
      const [{ system }] = await restart(build, aheadMs);
      const input = { note: NOTES.small, endsAt: Date.now() + HOUR_MS };
      const unchecked = build === NEW_BUILD && { uncheckedShape: true };
      return system.spawn('plan', planOf(build), { persist: true, input, ...VERSIONS[version], ...unchecked });
    }
    const { restart } = await storedDeployment(release, 'local', 'actor', async (restart, old) => {
      const first = await spawn(restart, old, 'first');
      await expect.poll(() => first.getSnapshot().context.fired).toEqual(['begun']);
      await first.dispatch({ type: 'TOUCH' });
      const second = await spawn(restart, old, 'dropping');
      await second.dispatch({ type: 'TOUCH' });
      expect(second.getSnapshot().context.note).toBeUndefined();
    });

    const plan = await spawn(restart, NEW_BUILD, 'recovering', HOUR_MS / 2);
    await plan.dispatch({ type: 'TOUCH' });
    expect(plan.getSnapshot().context).toMatchObject({ note: NOTES.small, fired: ['begun'] });
    const later = await spawn(restart, NEW_BUILD, 'recovering', DAY_MS);
    await expect.poll(() => later.getSnapshot().context.fired).toEqual(['begun', 'ended', 'daily']);
  });
});
