import { basename, dirname, join, resolve } from 'node:path';
import { describeError } from '@synod/statechart/internal';
import { parseJson } from '../text/json.ts';
import { isFile, packageFolderOf, readConfig } from './environment.ts';
import { isInFolder, isViteConfig, projectsFor, settingsOf, type ViteConfig } from './vitest-projects.ts';

export type AliasRunner = 'vitest' | 'jest';

interface Alias {
  readonly runner: AliasRunner;
  /** Returns the paths that an import may stand for, or none if the alias does not match it. */
  targetsOf(specifier: string): readonly string[];
}

const namesOf = (tool: string) => ['ts', 'mts', 'cts', 'js', 'mjs', 'cjs'].map((ending) => `${tool}.config.${ending}`);
const VITE_CONFIGS = ['vitest', 'vite'].flatMap(namesOf);
const CONFIGS = [...VITE_CONFIGS, ...namesOf('jest'), 'jest.config.json', 'package.json'];

interface Reading {
  /** The folder of the configurations. */
  readonly folder: string;
  readonly aliases: Alias[];
  readonly failures: string[];
}

/** The settings from the project's configuration files, by the folder of each module. */
const readings = new Map<string, Reading>();

export const forgetAliases = (): void => readings.clear();

const filesIn = (folder: string, names: readonly string[]) => names.map((name) => join(folder, name)).filter(isFile);
const mentions = (path: string, pattern: RegExp) => isFile(path) && pattern.test(readConfig(path));

/** Returns the nearest configurations of Vitest, Vite and Jest in a file's package. */
function ownConfigsOf(file: string): readonly string[] {
  const folder = dirname(file);
  const configs = filesIn(folder, CONFIGS).filter(
    (path) => !path.endsWith('package.json') || mentions(path, /"moduleNameMapper"/),
  );
  return configs.length > 0 || folder === packageFolderOf(folder) ? configs : ownConfigsOf(folder);
}

/** Returns the configuration that Vitest takes in the root of a file's monorepo. */
function rootConfigsOf(file: string): readonly string[] {
  const folder = dirname(file);
  if (isFile(join(folder, 'pnpm-workspace.yaml')) || mentions(join(folder, 'package.json'), /"workspaces"\s*:/))
    return filesIn(folder, VITE_CONFIGS).slice(0, 1);
  return folder === file || basename(folder) === 'node_modules' ? [] : rootConfigsOf(folder);
}

/** Runs the configurations for a file, once. Returns whether that added aliases. */
export async function readAliases(file: string, load: (file: string) => Promise<object>): Promise<boolean> {
  const own = ownConfigsOf(file);
  const configs = own.length > 0 ? own : rootConfigsOf(file);
  const folder = configs[0] && dirname(configs[0]);
  if (!folder || readings.has(dirname(file))) return false;
  const read = async (path: string) => {
    if (path.endsWith('.json')) return parseJson(readConfig(path), 'It', 'FILE_UNREADABLE');
    const module = Object(await load(path));
    return settingsOf(module.default ?? module);
  };
  const aliases: Alias[] = [];
  const failures: string[] = [];
  for (const path of configs) {
    try {
      if (isViteConfig(path)) {
        for (const project of await projectsFor(file, path, read))
          aliases.push(...project.configs.flatMap((config) => aliasesOfVite(config, project.root)));
      } else {
        const config = await read(path);
        aliases.push(...aliasesOfJest(config.jest ?? config, folder));
      }
    } catch (error) {
      failures.push(`${basename(path)} (${describeError(error).split('\n')[0]?.trim()})`);
    }
  }
  readings.set(dirname(file), { folder, aliases, failures });
  return aliases.length > 0;
}

/** Whether a configuration has aliases, or takes settings from another module. Running one takes time. */
export function mayHaveAliases(file: string): boolean {
  const own = ownConfigsOf(file);
  if (own.length === 0) return rootConfigsOf(file).some((path) => mentions(path, /alias|mergeConfig|\.config\./i));
  return own.some((path) =>
    mentions(path, /alias|moduleNameMapper|mergeConfig|projects|\.\.\.|(from\s*|require\()['"]\./i),
  );
}

/** As in Vite, `/src` may be relative to the project. */
const aliasesOfVite = (config: ViteConfig, folder: string): readonly Alias[] =>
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

const sharedFolderOf = (folder: string, file: string): string =>
  isInFolder(file, folder) ? folder : sharedFolderOf(dirname(folder), file);

/** Returns the configurations that have been read above a file: the nearest first, as read for the nearest module. */
const readAbove = (file: string): readonly Reading[] =>
  [...readings]
    .filter(([, { folder }]) => isInFolder(file, folder))
    .map(([from, reading]) => ({ ...reading, shared: sharedFolderOf(from, file) }))
    .sort((a, b) => b.folder.length - a.folder.length || b.shared.length - a.shared.length)
    .filter(({ folder }, at, all) => folder !== all[at - 1]?.folder);

export const aliasesFor = (importer: string): readonly Alias[] => readAbove(importer).flatMap(({ aliases }) => aliases);

/** Names the configurations of a file that could not be run, each with its error. */
export const unreadConfigsOf = (file: string): readonly string[] => readAbove(file).flatMap(({ failures }) => failures);
