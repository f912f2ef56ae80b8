/** @module-tag exhaustive */

import type { Migration } from '@synod/runtime';
import { describeBuilds, releasesFrom } from '@synod/test-support/old-build';
import { expect, it } from 'vitest';
import { type Build, loadOldBuild, NEW_BUILD } from './builds.ts';
import { createDeployment, type Instance } from './deployment.ts';

const TOUCH = { type: 'TOUCH' };
const wipe: Migration = { context: ({ note }) => ({ text: note.toUpperCase() }) };
const recover: Migration = { recover: (_, dropped) => ({ ...dropped[1] }), drops: ['text'] };

describeBuilds('dropped fields beside $version', releasesFrom('0.5.0'), (release) => {
  it.each([5, 900_000])('of %i bytes survive its steps, and not its deletions', async (bytes) => {
    const old = await loadOldBuild(release);
    const { start } = await createDeployment('local', old);
    let running: Instance | undefined;
    async function deploy(build: Build, ...migrations: Migration[]) {
      await running?.system.shutdown();
      await running?.kill();
      running = await start('a', build);
      const machine = build.xstate.createMachine({ context: ({ input }: { input: { note?: string } }) => input });
      const versions = {
        version: migrations.length + 1,
        migrate: { ...[{}, ...migrations] } as Record<number, Migration>,
      };
      delete versions.migrate[0];
      return running.open('plan', machine, versions);
    }
    const note = 'n'.repeat(bytes);
    const first = await deploy(old);
    for (const id of ['kept', 'deleted']) await first.get(id).create({ note });
    expect(await (await deploy(NEW_BUILD, wipe)).migrateAll()).toMatchObject({ migrated: 2 });

    const between = await deploy(old, wipe);
    await between.get('kept').send(TOUCH);
    await between.get('deleted').delete();
    await between.get('deleted').create({});

    const last = await deploy(NEW_BUILD, wipe, recover);
    expect((await last.get('kept').send(TOUCH)).context.note === note).toBe(true);
    expect((await last.get('deleted').send(TOUCH)).context).toEqual({});
  });
});
