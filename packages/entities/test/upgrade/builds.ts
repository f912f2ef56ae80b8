import { join } from 'node:path';
import * as runtime from '@synod/runtime';
import { hasOldCommit, OLD_RELEASES, oldBuild } from '@synod/test-support/old-build';
import * as xstate from 'xstate';
import { entities, sendToEntity } from '../../src/index.ts';
import { postgresSchema, postgresStore } from '../../src/stores/postgres.ts';
import { replicatedStore } from '../../src/stores/replicated.ts';

const [, RELEASE] = OLD_RELEASES;

/** For `skipIf`. It is false in CI, where a missing commit fails the test. */
export const lacksOldBuild = !process.env.CI && !hasOldCommit(RELEASE);

export const NEW_BUILD = { runtime, xstate, entities, sendToEntity, postgresSchema, postgresStore, replicatedStore };

/** The exports that an app uses. */
export type Build = typeof NEW_BUILD;

/** Loads release 0.3.0 into this process, with its own dependencies. */
export async function loadOldBuild(): Promise<Build> {
  const root = join(await oldBuild(RELEASE), '../../../..');
  const load = (path: string) => import(join(root, path));
  return {
    runtime: await load('runtime/dist/index.js'),
    xstate: await load('runtime/node_modules/xstate/dist/xstate.cjs.mjs'),
    ...(await load('packages/entities/dist/index.js')),
    ...(await load('packages/entities/dist/stores/postgres.js')),
    ...(await load('packages/entities/dist/stores/replicated.js')),
  };
}
