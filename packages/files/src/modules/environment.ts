import { existsSync, readFileSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { parseEnv } from 'node:util';

/** Later files override earlier ones. */
const FILES = ['.env', '.env.local', '.env.test', '.env.test.local'];

/** `import.meta.env` of a file, with the values that it has in Vitest. */
export function importMetaEnv(file: string): Readonly<Record<string, string | boolean>> {
  const folder = packageFolderOf(dirname(file));
  const read = FILES.map((name) => join(folder, name))
    .filter(isFile)
    .map((path) => parseEnv(readConfig(path)));
  const all = Object.entries(Object.assign({}, ...read, process.env) as Record<string, string>);
  const shown = all.filter(([name]) => name.startsWith('VITE_'));
  return { BASE_URL: '/', MODE: 'test', DEV: true, PROD: false, SSR: true, ...Object.fromEntries(shown) };
}

/** Reads a configuration without its byte order mark. As for `tsc`, the mark may say that the text is in UTF-16. */
export function readConfig(path: string): string {
  const bytes = readFileSync(path);
  return new TextDecoder({ fffe: 'utf-16le', feff: 'utf-16be' }[bytes.toString('hex', 0, 2)]).decode(bytes);
}

/** Returns the nearest folder with a `package.json`. */
export const packageFolderOf = (folder: string): string =>
  existsSync(join(folder, 'package.json')) || dirname(folder) === folder ? folder : packageFolderOf(dirname(folder));

export const isFile = (path: string): boolean => existsSync(path) && statSync(path).isFile();
