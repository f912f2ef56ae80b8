import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

type Target = string | { readonly types: string; readonly browser?: Target } | null;

/** An import path of the package. */
export interface Entry {
  /** Such as `synod/runtime`, or `synod/runtime:browser` for the path under the condition `browser`. */
  readonly name: string;
  /** A declaration file or a JSON file. */
  readonly file: string;
}

/** Lists the import paths of the built package in `folder`, with its patterns expanded. */
export function entriesOf(folder: string): Entry[] {
  const exports: Record<string, Target> = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')).exports;
  const closed = Object.keys(exports).filter((path) => exports[path] === null);
  const isOverridden = (path: string) =>
    path in exports || closed.some((each) => each.endsWith('*') && path.startsWith(each.slice(0, -1)));
  const expand = (path: string, target?: Target): Entry[] => {
    if (!target) return [];
    if (typeof target !== 'string')
      return [...expand(path, target.types), ...expand(`${path}:browser`, target.browser)];
    const [before = '', after] = target.split('*');
    if (after === undefined) return [{ name: path.replace('.', 'synod'), file: join(folder, target) }];
    return readdirSync(join(folder, before), { recursive: true, encoding: 'utf8' })
      .map((file) => file.replaceAll('\\', '/'))
      .filter((file) => file.endsWith(after))
      .flatMap((file) => {
        const matched = path.replace('*', file.slice(0, -after.length));
        return isOverridden(matched) ? [] : expand(matched, before + file);
      });
  };
  return Object.entries(exports)
    .flatMap(([path, target]) => expand(path, target))
    .sort(byName);
}

/** Orders by code units, which is the same in every locale. */
export const byName = (a: { readonly name: string }, b: { readonly name: string }): number =>
  Number(a.name > b.name) - Number(a.name < b.name);
