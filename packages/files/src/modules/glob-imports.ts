import { dirname, join, posix, relative, sep } from 'node:path';
import { convertPathToPattern, globSync } from 'tinyglobby';
import { packageFolderOf } from './environment.ts';

/** The options of Vite's `import.meta.glob` that are supported. */
export interface GlobOptions {
  readonly eager?: boolean;
  readonly import?: string;
  readonly query?: string | Record<string, string>;
  readonly as?: string;
}

/** Returns the keys of the result of `import.meta.glob`, each with the text of its import. */
export function globImports(
  importer: string,
  patterns: readonly string[],
  { eager: _, import: __, as = '', query = as, ...others }: GlobOptions,
): readonly (readonly [key: string, specifier: string])[] {
  const wanted = patterns.filter((each) => !each.startsWith('!'));
  const isRelative = wanted.every((each) => each.startsWith('.'));
  const unknown = Object.keys(others)[0] ?? wanted.find((each) => !isRelative && !/^(\/|\*\*)/.test(each));
  if (unknown !== undefined) throw new Error(`Synod does not support "${unknown}" in import.meta.glob`);
  const cwd = isRelative ? dirname(importer) : packageFolderOf(dirname(importer));
  const search = typeof query === 'string' ? query.replace(/^\?/, '') : String(new URLSearchParams(query));
  // A pattern such as `!**/a.ts` applies only below the folder in which the search starts.
  const up =
    wanted
      .map((each) => /^(\.\.\/)*/.exec(each)?.[0])
      .sort()
      .at(-1) ?? '';
  const whole = (pattern: string) => posix.join(convertPathToPattern(cwd), pattern);
  const refused = patterns.filter((each) => each.startsWith('!')).map((each) => each.slice(1));
  const ignore = [...refused.map((each) => (each.startsWith('**') ? each : whole(each))), '**/node_modules/**'];
  return globSync(wanted.map(whole), { cwd: join(cwd, up), ignore, absolute: true, expandDirectories: false })
    .filter((file) => relative(importer, file) !== '')
    .sort()
    .map((file) => {
      const path = relative(cwd, file).replaceAll(sep, '/');
      return [isRelative ? path.replace(/^(?!\.\.\/)/, './') : `/${path}`, search ? `${file}?${search}` : file];
    });
}
