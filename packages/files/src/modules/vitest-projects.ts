// Decides which parts of a Vitest configuration apply to a file.
import { dirname, join, resolve } from 'node:path';
import { globSync, isDynamicPattern } from 'tinyglobby';
import { packageFolderOf } from './environment.ts';

interface ViteAliases {
  readonly alias?: Record<string, string> | { readonly find: string | RegExp; readonly replacement: string }[];
}

export interface ViteConfig {
  readonly root?: string;
  readonly extends?: string | boolean;
  readonly resolve?: ViteAliases;
  readonly test?: ViteAliases & {
    readonly root?: string;
    readonly dir?: string;
    readonly include?: readonly string[];
    readonly projects?: readonly unknown[];
  };
}

interface Project {
  readonly root: string;
  /** The project's own settings, and then those that it extends. */
  readonly configs: readonly ViteConfig[];
}

/** Also matches the names that Vitest allows for a project, such as `vitest.unit.config.ts`. */
export const isViteConfig = (file: string): boolean =>
  /(^|[\\/])vite(st)?(\.[\w-]+)?\.config\.[^\\/]*[jt]s$/.test(file);

export const isInFolder = (path: string, folder: string): boolean => join(path, '/').startsWith(join(folder, '/'));

/** A configuration may be an object, a promise or a function. */
export const settingsOf = async (given: unknown) =>
  typeof given === 'function' ? given({ command: 'serve', mode: 'test' }) : given;

const projectOf = (folder: string, own: ViteConfig, ...extended: readonly ViteConfig[]): Project => ({
  root: resolve(folder, own.test?.root ?? own.root ?? '.'),
  configs: [own, ...extended],
});

const fixedPartOf = (pattern: string): string => (isDynamicPattern(pattern) ? fixedPartOf(dirname(pattern)) : pattern);

function testFoldersOf({ root, configs }: Project): readonly string[] {
  const patterns = configs.flatMap(({ test }) => test?.include ?? []).filter((each) => !each.startsWith('!'));
  const folder = resolve(root, configs[0]?.test?.dir ?? '.');
  return patterns.length > 0 ? patterns.map((each) => resolve(folder, fixedPartOf(each))) : [folder];
}

/** Returns the projects whose tests lie around a file, or else those with tests in its package. */
export async function projectsFor(
  file: string,
  path: string,
  read: (path: string) => Promise<ViteConfig>,
): Promise<readonly Project[]> {
  const config = await read(path);
  const folder = dirname(path);
  const home = packageFolderOf(dirname(file));
  const listed = config.test?.projects ?? [];
  const projects = listed.length > 0 ? [] : [projectOf(folder, config)];
  for (const entry of listed.filter((each) => typeof each !== 'string')) {
    const own: ViteConfig = await settingsOf(entry);
    const base = typeof own.extends === 'string' ? await read(resolve(folder, own.extends)) : own.extends && config;
    projects.push(projectOf(folder, own, base || {}));
  }
  const patterns = listed.filter((each) => typeof each === 'string');
  const options = { cwd: folder, absolute: true, expandDirectories: false, ignore: '**/node_modules/**' };
  for (const each of patterns.length > 0 ? globSync(patterns, options).sort() : [])
    if (isViteConfig(each) && isInFolder(file, dirname(each)))
      projects.push(projectOf(dirname(each), await read(each)));
  const around = projects.filter((each) => testFoldersOf(each).some((tests) => isInFolder(file, tests)));
  const beside = projects.filter((each) => testFoldersOf(each).some((tests) => packageFolderOf(tests) === home));
  return [
    ...(around.length > 0 ? around : beside),
    ...(isInFolder(folder, home) ? [{ root: folder, configs: [config] }] : []),
  ];
}
