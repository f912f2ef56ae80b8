import { existsSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join, resolve } from 'node:path';
import { unlessThrown } from '@synod/statechart/internal';
import { readConfig } from './environment.ts';

/** Returns the path in the field `main` of an installed package. Bundlers also try it with `.ts`, and Node does not. */
export function mainPathsOf(name: string, importer: string): readonly string[] {
  if (!/^(@[^/]+\/)?\w[^/:]*$/.test(name)) return [];
  const folders = createRequire(resolve(importer)).resolve.paths(name) ?? [];
  const manifest = folders.map((folder) => join(folder, name, 'package.json')).find(existsSync);
  const { main, exports } = Object(manifest && unlessThrown(() => JSON.parse(readConfig(manifest))));
  return manifest && typeof main === 'string' && exports === undefined ? [join(manifest, '..', main)] : [];
}
