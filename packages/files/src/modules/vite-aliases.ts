import { existsSync } from 'node:fs';
import { dirname, join, normalize } from 'node:path';
import { packageFolderOf } from './environment.ts';

interface Alias {
  readonly find: string | RegExp;
  readonly replacement: string;
}

const CONFIG_NAMES = ['vitest', 'vite'].flatMap((tool) =>
  ['ts', 'mts', 'cts', 'js', 'mjs', 'cjs'].map((extension) => `${tool}.config.${extension}`),
);

/** The aliases that have been read, by the folder of their configuration. */
const aliasesByFolder = new Map<string, readonly Alias[]>();

export const forgetViteAliases = (): void => aliasesByFolder.clear();

/** Runs the nearest configurations of Vitest and Vite in a file's package, once. Returns whether that added aliases. */
export async function readViteAliases(file: string, load: (file: string) => Promise<object>): Promise<boolean> {
  const folder = dirname(file);
  if (aliasesByFolder.has(folder)) return false;
  const configs = CONFIG_NAMES.map((name) => join(folder, name)).filter((path) => existsSync(path));
  if (configs.length === 0) return folder !== packageFolderOf(folder) && readViteAliases(folder, load);
  const aliases: Alias[] = [];
  // If a configuration cannot run here, the caller reports the import that it could not resolve.
  for (const config of configs)
    aliases.push(
      ...(await load(config)
        .then(aliasesOfConfig)
        .catch(() => [])),
    );
  aliasesByFolder.set(folder, aliases);
  return aliases.length > 0;
}

async function aliasesOfConfig(module: object): Promise<readonly Alias[]> {
  const { default: config = module } = Object(module);
  const { test, resolve } = await (typeof config === 'function' ? config({ command: 'serve', mode: 'test' }) : config);
  return [test?.alias, resolve?.alias].flatMap((alias = []) =>
    Array.isArray(alias) ? alias : Object.entries(alias).map(([find, replacement]) => ({ find, replacement })),
  );
}

/** Returns the paths that an import may stand for. As in Vite, `/src` may be relative to the project. */
export const viteAliasTargets = (specifier: string, importer: string): readonly string[] =>
  [...aliasesByFolder].flatMap(([folder, aliases]) => {
    const alias = aliases.find(({ find }) =>
      typeof find === 'string' ? `${specifier}/`.startsWith(find.replace(/\/?$/, '/')) : specifier.search(find) >= 0,
    );
    if (!alias || !normalize(importer).startsWith(join(folder, '/'))) return [];
    const target = specifier.replace(alias.find, alias.replacement);
    return [target, join(folder, target)];
  });
