import { deadline } from '@synod/protocol';
import { cron } from '@synod/protocol/cron';
import * as runtime from '@synod/runtime';
import { importOld, type OldRelease, releasesFrom } from '@synod/test-support/old-build';
import { requireRefused } from '@synod/test-support/refused-release';
import * as xstate from 'xstate';
import { entities, exportEntities, fromSql, sendToEntity, sqlSender } from '../../src/index.ts';
import {
  createPostgresTransport,
  postgresSchema,
  postgresStore,
  postgresTransportSchema,
} from '../../src/stores/postgres/index.ts';
import { replicatedStore } from '../../src/stores/replicated/index.ts';

/** The old releases that have entities. */
export const RELEASES = releasesFrom('0.3.0');

export const NEW_BUILD = {
  runtime,
  xstate,
  cron,
  deadline,
  // The same machines run on each release, and the old ones know no shapes.
  entities: ((options) => entities({ uncheckedShape: true, ...options })) as typeof entities,
  exportEntities,
  fromSql,
  sendToEntity,
  sqlSender,
  createPostgresTransport,
  postgresSchema,
  postgresStore,
  postgresTransportSchema,
  replicatedStore,
};

/** The exports that an app uses. An old build has only those of its release. */
export type Build = typeof NEW_BUILD;

/** Loads a release into this process, with its own dependencies. The default is 0.3.0. */
export async function loadOldBuild(release = RELEASES[0] as OldRelease): Promise<Build> {
  const load = (path: string) => importOld(release, path);
  const store = (name: string) =>
    load(`packages/entities/dist/stores/${['0.3.0', '0.4.0'].includes(release.version) ? name : `${name}/index`}.js`);
  return {
    runtime: await load('runtime/dist/index.js'),
    xstate: await load('runtime/node_modules/xstate/dist/xstate.cjs.mjs'),
    ...(await load('packages/protocol/dist/index.js')),
    ...(releasesFrom('0.6.0').includes(release) && (await load('packages/protocol/dist/cron.js'))),
    ...(await load('packages/entities/dist/index.js')),
    ...(await store('postgres')),
    ...(await store('replicated')),
  };
}

/** Loads the last release that cannot run beside this one, from its sources. */
export const loadRefusedRelease = (): Build => ({
  runtime: requireRefused('runtime/src/index.ts'),
  xstate,
  ...requireRefused('packages/protocol/src/index.ts'),
  ...requireRefused('packages/protocol/src/cron.ts'),
  ...requireRefused('packages/entities/src/index.ts'),
  ...requireRefused('packages/entities/src/stores/postgres/index.ts'),
  ...requireRefused('packages/entities/src/stores/replicated/index.ts'),
});
