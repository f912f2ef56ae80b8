// Synod cannot run the machines of XState 5.0 to 5.18, so the modules of such an app get Synod's XState.
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { unlessThrown } from '@synod/statechart/internal';
import { packageFolderOf, readConfig } from './environment.ts';

const FIRST_SUPPORTED_MINOR = 19;

const ownRequire = createRequire(import.meta.url);

/** Skips the manifests without a name, which a package may have for its subpaths. */
function manifestOf(file: string): { readonly name?: string; readonly version?: string } {
  const folder = packageFolderOf(dirname(file));
  const manifest = unlessThrown(() => JSON.parse(readConfig(join(folder, 'package.json')))) ?? {};
  return manifest.name || dirname(folder) === folder ? manifest : manifestOf(folder);
}

/** Returns the version of a file's package, if that is an XState 5 that is too old. */
export function oldXStateVersionOf(file: string): string | undefined {
  const { name, version = '' } = manifestOf(file);
  return name === 'xstate' && Number(/^5\.(\d+)\.\d+$/.exec(version)?.[1]) < FIRST_SUPPORTED_MINOR
    ? version
    : undefined;
}

/** Whether a module's import of `xstate` would lead to an XState 5 that is too old. */
export const findsOldXState = (importer: string): boolean =>
  unlessThrown(() => oldXStateVersionOf(createRequire(importer).resolve('xstate'))) !== undefined;

/** Returns the import of Synod's XState for that of an app, which may have installed XState under another name. */
export const ownXStateSpecifier = (specifier: string): string => specifier.replace(/^(@[^/]+\/)?[^/]+/, 'xstate');

export const importOwnXState = (specifier: string): unknown => ownRequire(ownXStateSpecifier(specifier));

export const ownXStateVersion = (): string | undefined => manifestOf(ownRequire.resolve('xstate')).version;
