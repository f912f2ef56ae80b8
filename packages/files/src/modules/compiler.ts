import { fileURLToPath, pathToFileURL } from 'node:url';
import { createJiti, type Jiti } from 'jiti';
import { assetOf, isAsset, isFile } from './assets.ts';
import { bundler, fieldDecorators } from './babel.ts';
import { projectOf } from './tsconfig.ts';

/** What the compiler gives for imports that are no JavaScript, by the names that it gives them. */
const assets = Object.create(null) as Record<string, { readonly default: unknown }>;

/** What loaded modules got as from a bundler. Tests that import them need a bundler that does the same. */
export interface Bundled {
  /** The files of pictures and the like, which were empty; with the query of their import. */
  readonly empty: ReadonlySet<string>;
  /** The `tsconfig.json` files that told where imports lead. */
  readonly tsconfigs: ReadonlySet<string>;
}

const empty = new Set<string>();
const tsconfigs = new Set<string>();
export const bundled: Bundled = { empty, tsconfigs };

/** Compiles modules as they are imported. One for all, so that each module is loaded once. */
const compiler: Jiti = createJiti(import.meta.url, {
  fsCache: false,
  jsx: { runtime: 'automatic' },
  virtualModules: assets,
  // jiti tells Babel a file's name only for source maps. Lines stay where they are without them.
  sourceMaps: true,
  transformOptions: { babel: { sourceMaps: false, plugins: [fieldDecorators, bundler(targetOf)] } },
});

export const compiled = (file: string): Promise<object> => compiler.import(pathToFileURL(file).href);

/** Where an import leads: to a file of the project, to what stands for an asset, or where Node finds it. */
function targetOf(specifier: string, importer: string): string {
  const { candidates, tsconfig } = projectOf(importer);
  const [path = '', ...query] = specifier.split('?');
  const found = /^\.{0,2}\//.test(path) ? undefined : first(candidates(path), importer);
  if (found !== undefined && tsconfig !== undefined) tsconfigs.add(tsconfig);
  if (!isAsset(specifier)) return found ?? specifier;
  const url = found ?? resolved(path, importer);
  const file = url === undefined ? undefined : fileURLToPath(url);
  const name = [file ?? specifier, ...query].join('?');
  assets[name] ??= { default: assetOf(specifier, file) };
  if (file !== undefined && isFile(specifier)) empty.add(name);
  return name;
}

/** The file to which an import leads; undefined for a module of Node, and for what does not exist. */
export function importedFile(specifier: string, importer: string): string | undefined {
  const [path = ''] = specifier.split('?');
  const aliases = /^\.{0,2}\//.test(path) ? [] : projectOf(importer).candidates(path);
  const url = first([...aliases, path], importer);
  return url?.startsWith('file:') ? fileURLToPath(url) : undefined;
}

function first(paths: readonly string[], importer: string): string | undefined {
  for (const path of paths) {
    const url = resolved(path, importer);
    if (url !== undefined) return url;
  }
  return undefined;
}

const resolved = (path: string, importer: string): string | undefined =>
  compiler.esmResolve(path, { parentURL: pathToFileURL(importer), try: true });
