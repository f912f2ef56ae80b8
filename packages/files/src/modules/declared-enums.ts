import { readFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { isFile } from './environment.ts';

const ENUM = /^\s*export\s+(const\s+)?enum\s/m;
/** Such an export has no code, and would be undefined. */
const DECLARED_VALUE =
  /^\s*export\s+(declare\s+enum|declare\s+const|(declare\s+)?(const(?!\s+enum\s)|let|var|function|class|abstract))\s/m;

/** Returns the URL of the declaration file of one of the paths, if enums are the only values that it exports. */
export function enumDeclarationsOf(paths: readonly string[], importer: string): string | undefined {
  const file = paths
    .map((path) => resolve(dirname(importer), path))
    .flatMap((path) => [`${path}.d.ts`, join(path, 'index.d.ts')])
    .find(isFile);
  if (file === undefined) return undefined;
  const source = readFileSync(file, 'utf8');
  return ENUM.test(source) && !DECLARED_VALUE.test(source) ? pathToFileURL(file).href : undefined;
}
