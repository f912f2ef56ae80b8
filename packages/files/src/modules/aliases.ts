import { existsSync, readFileSync } from 'node:fs';
import { basename, dirname, join, normalize, resolve } from 'node:path';
import { describeError } from '@synod/statechart/internal';
import { packageFolderOf } from './environment.ts';

export type AliasRunner = 'vitest' | 'jest';

interface Alias {
  readonly runner: AliasRunner;
  /** Returns the paths that an import may stand for, or none if the alias does not match it. */
  targetsOf(specifier: string): readonly string[];
}

const namesOf = (tool: string) => ['ts', 'mts', 'cts', 'js', 'mjs', 'cjs'].map((ending) => `${tool}.config.${ending}`);
const VITE_CONFIGS = ['vitest', 'vite'].flatMap(namesOf);
const CONFIGS = [...VITE_CONFIGS, ...namesOf('jest'), 'jest.config.json', 'package.json'];

/** The configurations that have been read, by their folder. */
const byFolder = new Map<string, { readonly aliases: Alias[]; readonly failures: string[] }>();

export const forgetAliases = (): void => byFolder.clear();

export const isViteConfig = (file: string): boolean => VITE_CONFIGS.includes(basename(file));

/** Returns the nearest configurations of Vitest, Vite and Jest in a file's package. */
function configsOf(file: string): readonly string[] {
  const folder = dirname(file);
  const configs = CONFIGS.map((name) => join(folder, name))
    .filter((path) => existsSync(path))
    .filter((path) => !path.endsWith('package.json') || readFileSync(path, 'utf8').includes('"moduleNameMapper"'));
  return configs.length > 0 || folder === packageFolderOf(folder) ? configs : configsOf(folder);
}

/** Runs the configurations for a file, once. Returns whether that added aliases. */
export async function readAliases(file: string, load: (file: string) => Promise<object>): Promise<boolean> {
  const configs = configsOf(file);
  const folder = configs[0] && dirname(configs[0]);
  if (!folder || byFolder.has(folder)) return false;
  const [aliases, failures]: [Alias[], string[]] = [[], []];
  for (const path of configs) {
    try {
      const module = await load(path);
      const { default: given = module } = Object(module);
      const config = await (typeof given === 'function' ? given({ command: 'serve', mode: 'test' }) : given);
      aliases.push(
        ...(isViteConfig(path) ? aliasesOfVite(config, folder) : aliasesOfJest(config.jest ?? config, folder)),
      );
    } catch (error) {
      failures.push(`${basename(path)} (${describeError(error).split('\n')[0]?.trim()})`);
    }
  }
  byFolder.set(folder, { aliases, failures });
  return aliases.length > 0;
}

/** Whether a configuration has aliases, or takes settings from another module. Running one takes time. */
export const mayHaveAliases = (file: string): boolean =>
  configsOf(file).some((path) =>
    /alias|moduleNameMapper|mergeConfig|\.\.\.|(from\s*|require\()['"]\./i.test(readFileSync(path, 'utf8')),
  );

interface ViteAliases {
  readonly alias?: Record<string, string> | { readonly find: string | RegExp; readonly replacement: string }[];
}

/** As in Vite, `/src` may be relative to the project. */
const aliasesOfVite = (config: { test?: ViteAliases; resolve?: ViteAliases }, folder: string): readonly Alias[] =>
  [config.test?.alias, config.resolve?.alias]
    .flatMap((alias = []) =>
      Array.isArray(alias) ? alias : Object.entries(alias).map(([find, replacement]) => ({ find, replacement })),
    )
    .map(({ find, replacement }) => ({
      runner: 'vitest',
      targetsOf(specifier) {
        const matches =
          typeof find === 'string'
            ? `${specifier}/`.startsWith(find.replace(/\/?$/, '/'))
            : specifier.search(find) >= 0;
        const target = specifier.replace(find, replacement);
        return matches ? [target, join(folder, target)] : [];
      },
    }));

interface JestConfig {
  readonly rootDir?: string;
  readonly moduleNameMapper?: Record<string, string | string[]>;
}

/** Jest replaces the whole import, and not only the part that matches. */
const aliasesOfJest = ({ rootDir = '.', moduleNameMapper = {} }: JestConfig, folder: string): readonly Alias[] =>
  Object.entries(moduleNameMapper).map(([source, targets]) => {
    const pattern = new RegExp(source);
    return {
      runner: 'jest',
      targetsOf(specifier) {
        const groups = pattern.exec(specifier);
        const fill = (_: string, index?: string) =>
          index ? (groups?.[Number(index)] ?? '') : resolve(folder, rootDir);
        return groups ? [targets].flat().map((target) => target.replaceAll(/<rootDir>|\$(\d+)/g, fill)) : [];
      },
    };
  });

/** Returns the configurations that have been read above a file, the nearest first. */
const readAbove = (file: string) =>
  [...byFolder]
    .filter(([folder]) => normalize(file).startsWith(join(folder, '/')))
    .sort(([a], [b]) => b.length - a.length)
    .map(([, read]) => read);

export const aliasesFor = (importer: string): readonly Alias[] => readAbove(importer).flatMap(({ aliases }) => aliases);

/** Names the configurations of a file that could not be run, each with its error. */
export const unreadConfigsOf = (file: string): readonly string[] => readAbove(file).flatMap(({ failures }) => failures);
