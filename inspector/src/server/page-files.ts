import { lstat, readdir, readFile } from 'node:fs/promises';
import { dirname, extname, join, sep } from 'node:path';
import { fileURLToPath } from 'node:url';

export interface PageFile {
  readonly body: Buffer;
  readonly type: string;
}

const TYPES: Readonly<Record<string, string>> = {
  '.html': 'text/html; charset=utf-8',
  '.js': 'text/javascript; charset=utf-8',
  '.css': 'text/css; charset=utf-8',
  '.svg': 'image/svg+xml',
  '.json': 'application/json',
  '.md': 'text/plain; charset=utf-8',
  '.txt': 'text/plain; charset=utf-8',
};

/** The directory of this package's built page. */
const PAGE = fileURLToPath(new URL('../../dist/page', import.meta.url));

/** npm does not pack symbolic links, so the installed package has `.link` files that contain a relative path. */
const LINK = /\.link$/;

/** Loads the built page's files by URL path, so requests cannot reach other files. Empty if the page is not built. */
export async function readPageFiles(directory = PAGE): Promise<ReadonlyMap<string, PageFile>> {
  // Not `withFileTypes`: in Yarn's archives, its entries lack the path of their directory.
  const names = await readdir(directory, { recursive: true }).catch(() => []);
  const files = new Map<string, PageFile>();
  for (const name of names) {
    const file = join(directory, name);
    if (!(await lstat(file)).isFile()) continue;
    const path = `/${name.split(sep).join('/')}`.replace(LINK, '');
    const source = LINK.test(file) ? join(dirname(file), await readFile(file, 'utf8')) : file;
    files.set(path, { body: await readFile(source), type: TYPES[extname(path)] ?? 'application/octet-stream' });
  }
  return files;
}
