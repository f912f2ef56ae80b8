// Writes the site's pages of the API and the command line into the package, as plain Markdown.
import { mkdir, rm, writeFile } from 'node:fs/promises';
import { dirname, join, posix } from 'node:path';
import { mapLinks } from '../markdown.ts';
import { DOCS, ROOT } from '../paths.ts';
import { apiPages } from './api.ts';
import { cliPage } from './cli.ts';
import { plainMarkdown } from './plain.ts';

const WRITTEN_FOR = `${DOCS}/reference`;
const OUT = '.package/reference';

// A build of the site may empty its own folder at the same time.
const pages = await apiPages('.synod/api-entries');
// This page is written last, so it shows that the reference is complete.
pages.set('cli.md', await cliPage());

await rm(join(ROOT, OUT), { recursive: true, force: true });
for (const [name, page] of pages) {
  const folder = posix.dirname(name);
  const moved = mapLinks(page, (path, anchor) => {
    if (path === '' || pages.has(posix.join(folder, path))) return path + anchor;
    return posix.relative(`/${OUT}/${folder}`, posix.join('/', WRITTEN_FOR, folder, path)) + anchor;
  });
  await mkdir(dirname(join(ROOT, OUT, name)), { recursive: true });
  await writeFile(join(ROOT, OUT, name), plainMarkdown(moved));
}
