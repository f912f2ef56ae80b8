import * as runtime from '@synod/runtime';
import { importOld, type OldRelease, releasesFrom } from '@synod/test-support/old-build';
import * as xstate from 'xstate';
import { entities, sendToEntity } from '../../src/index.ts';
import { postgresSchema, postgresStore } from '../../src/stores/postgres/index.ts';
import { replicatedStore } from '../../src/stores/replicated/index.ts';

export { lacksOldBuild } from '@synod/test-support/old-build';

/** The old releases that have entities. */
export const RELEASES = releasesFrom('0.3.0');

export const NEW_BUILD = { runtime, xstate, entities, sendToEntity, postgresSchema, postgresStore, replicatedStore };

/** The exports that an app uses. */
export type Build = typeof NEW_BUILD;

/** Loads a release into this process, with its own dependencies. The default is 0.3.0. */
export async function loadOldBuild(release = RELEASES[0] as OldRelease): Promise<Build> {
  const load = (path: string) => importOld(release, path);
  return {
    runtime: await load('runtime/dist/index.js'),
    xstate: await load('runtime/node_modules/xstate/dist/xstate.cjs.mjs'),
    ...(await load('packages/entities/dist/index.js')),
    ...(await load('packages/entities/dist/stores/postgres.js')),
    ...(await load('packages/entities/dist/stores/replicated.js')),
  };
}
