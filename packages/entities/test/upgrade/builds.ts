import * as runtime from '@synod/runtime';
import { importOld, type OldRelease, releasesFrom } from '@synod/test-support/old-build';
import * as xstate from 'xstate';
import { entities, exportEntities, sendToEntity } from '../../src/index.ts';
import { postgresSchema, postgresStore } from '../../src/stores/postgres/index.ts';
import { replicatedStore } from '../../src/stores/replicated/index.ts';

/** The old releases that have entities. */
export const RELEASES = releasesFrom('0.3.0');

export const NEW_BUILD = {
  runtime,
  xstate,
  entities,
  exportEntities,
  sendToEntity,
  postgresSchema,
  postgresStore,
  replicatedStore,
};

/** The exports that an app uses. */
export type Build = typeof NEW_BUILD;

/** Loads a release into this process, with its own dependencies. The default is 0.3.0. */
export async function loadOldBuild(release = RELEASES[0] as OldRelease): Promise<Build> {
  const load = (path: string) => importOld(release, path);
  const store = (name: string) =>
    load(`packages/entities/dist/stores/${['0.3.0', '0.4.0'].includes(release.version) ? name : `${name}/index`}.js`);
  return {
    runtime: await load('runtime/dist/index.js'),
    xstate: await load('runtime/node_modules/xstate/dist/xstate.cjs.mjs'),
    ...(await load('packages/entities/dist/index.js')),
    ...(await store('postgres')),
    ...(await store('replicated')),
  };
}
