import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { OldRelease } from '@synod/test-support/old-build';
import { postgresPool } from '@synod/test-support/postgres';
import { releasedData, restorePostgres, savePostgres } from '@synod/test-support/released-data';
import { importEntities } from '../../src/index.ts';
import { type Build, loadOldBuild, NEW_BUILD } from './builds.ts';
import { CustomStore } from './custom-store.ts';
import {
  createAppRole,
  createSite,
  hasDisk,
  type Instance,
  NODES,
  type Site,
  type StoreKind,
  startInstance,
} from './deployment.ts';

/** `exported`: the release has exported its local store, and an empty local store imports the file. */
export type Source = StoreKind | 'exported';

/** Stops the instances, and starts all of them with `build`. Their time of day is ahead by `aheadMs`. */
export type Restart = (build: Build, aheadMs?: number) => Promise<[Instance, ...Instance[]]>;

const EXPORT = 'export.jsonl';

/** Instances of one build at a time. Their network is in memory, so that no address gets into the data. */
function instancesAt(site: Site, offsetMs: number) {
  let running: Instance[] = [];
  // Nodes with disks are killed, so that the next build also reads their logs.
  const stop = () => Promise.all(running.map(({ system, kill }) => (hasDisk(site.kind) ? kill() : system.shutdown())));
  const restart: Restart = async (build, aheadMs = 0) => {
    await stop();
    const network = build.runtime.createMemoryNetwork();
    const start = (node: string) =>
      startInstance(site, { node, build, transport: network.transport(), aheadMs: offsetMs + aheadMs, log() {} });
    running = await Promise.all((site.kind === 'replicated' ? NODES : ['a']).map(start));
    return running as [Instance, ...Instance[]];
  };
  return { restart, stop, first: () => running[0] as Instance };
}

/**
 * Opens the fixture `name` of a release and a store. Time goes on from the moment when the fixture was written.
 * If the fixture is missing, `write` creates it with the release's build.
 */
export async function storedDeployment<Notes>(
  release: OldRelease,
  source: Source,
  name: string,
  write: (restart: Restart, old: Build, site: Site) => Promise<Notes>,
) {
  const kind = source === 'exported' ? 'local' : source;
  // The role of the app does not change what is stored.
  const writtenTo = kind === 'restricted postgres' ? 'postgres' : kind;
  const file = `${name}-${source === 'exported' ? source : writtenTo}.tar.br`;
  const archive = new URL(`released/${release.version}/${file}`, import.meta.url);

  const { directory, notes, offsetMs } = await releasedData(archive, async (directory) => {
    const old = await loadOldBuild(release);
    const site = await createSite(writtenTo, directory);
    const { restart, stop, first } = instancesAt(site, 0);
    const written = await write(restart, old, site);
    if (source === 'exported') await old.exportEntities({ system: first().system, to: join(directory, EXPORT) });
    await stop();
    if (source === 'exported') await rm(join(directory, 'a'), { recursive: true });
    if (site.databaseUrl) savePostgres(site.databaseUrl, directory);
    return { written, custom: site.custom.data };
  });

  const site = await createSite(kind, directory, new CustomStore(notes.custom));
  if (site.databaseUrl) await restorePostgres(site.databaseUrl, directory);
  if (kind === 'restricted postgres') {
    await createAppRole(site);
    await postgresPool(site.databaseUrl).query(NEW_BUILD.postgresSchema());
  }
  const { restart } = instancesAt(site, offsetMs);
  if (source === 'exported') {
    const [{ system }] = await restart(NEW_BUILD);
    await importEntities({ system, from: join(directory, EXPORT) });
  }
  return { site, restart, written: notes.written };
}
