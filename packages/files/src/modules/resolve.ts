// jiti throws and catches an error for each file that it tries, which is up to 200 errors for one import of a path.
import { realpathSync, statSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, isAbsolute, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { unlessThrown } from '@synod/statechart/internal';
import type { Jiti } from 'jiti';

/**
 * Returns the file that jiti would find for the import of a path. Unlike jiti, and like tsc, it also takes `a.tsx` for
 * `a.js`. Undefined leaves the import to jiti.
 */
export function fileOfPath(jiti: Jiti, specifier: string, importer: string): string | undefined {
  if (!/^\.\.?(\/|$)/.test(specifier) && !isAbsolute(specifier)) return undefined;
  const { extensions = [] } = jiti.options;
  const folder = isAbsolute(specifier) ? '' : dirname(importer);
  const file = [
    specifier,
    ...[specifier, `${specifier}/index`].flatMap((stem) => extensions.map((extension) => stem + extension)),
    specifier.replace(/\.([cm]?)j(sx?)$/, '.$1t$2'),
    specifier.replace(/\.js$/, '.tsx'),
  ].find((each) => unlessThrown(() => statSync(join(folder, each), { throwIfNoEntry: false })?.isFile()));
  // jiti follows no links in a complete absolute path.
  return file === specifier && isAbsolute(file) ? join(file) : file && realpathSync(join(folder, file));
}

/** Resolves an import to a URL; undefined if it has no module. */
export function resolveImport(jiti: Jiti, path: string, importer: string): string | undefined {
  const file = fileOfPath(jiti, path, importer);
  if (file !== undefined) return pathToFileURL(file).href;
  // With a `baseUrl`, each import of a package first leads to a missing path. Only jiti decodes the path of a URL.
  const isMissing = isAbsolute(path) && !path.includes('%') && !unlessThrown(() => createRequire(path).resolve(path));
  return isMissing ? undefined : jiti.esmResolve(path, { parentURL: pathToFileURL(importer), try: true });
}
