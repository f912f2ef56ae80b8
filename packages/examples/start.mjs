// `node /path/to/synod/packages/examples/start.mjs NAME`, in an empty folder: copies the app, installs what it needs,
// and starts it.
import { cp, readdir, rename } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { packInto } from '../../.scripts/pack.mjs';
import { spawnNpm } from '../../.scripts/run.mjs';

const ROOT = fileURLToPath(new URL('../..', import.meta.url));
const APPS = fileURLToPath(new URL('apps', import.meta.url));

/** The apps that the shop has replaced, each with its subject and the page that covers it. */
const REPLACED = new Map([
  ['order', `persistent actors on several nodes, see ${join(ROOT, 'packages/docs/book/actors.md')}`],
  ['react', `actors in a page, see ${join(ROOT, 'packages/docs/book/network.md')}`],
]);

function stop(why) {
  process.stderr.write(`${why}\n`);
  process.exit(2);
}

/** Runs npm, and exits with its exit code if it fails. */
async function npm(folder, ...args) {
  const child = spawnNpm('npm', args, { cwd: folder, stdio: 'inherit' });
  const code = await new Promise((resolve) => {
    child.on('error', (error) => stop(`npm could not be started: ${error.message}`));
    child.on('exit', (status, signal) => resolve(status ?? (signal === 'SIGINT' ? 130 : 1)));
  });
  if (code !== 0) process.exit(code);
}

const [name, ...args] = process.argv.slice(2);
const apps = (await readdir(APPS, { withFileTypes: true }))
  .filter((each) => each.isDirectory())
  .map((each) => each.name);
const here = process.cwd();
if (REPLACED.has(name)) stop(`The app "shop" has replaced "${name}". For ${REPLACED.get(name)}`);
if (!apps.includes(name)) stop(`Usage: node start.mjs NAME, in an empty folder. Apps: ${apps.sort().join(', ')}`);
if ((await readdir(here)).length > 0) stop(`${here} is not empty; call this in an empty folder.`);

// The app gets Ctrl-C too, so wait for it to exit.
process.on('SIGINT', () => {});
const isOurs = (path) => !['node_modules', 'dist'].includes(basename(path));
await cp(join(APPS, name), here, { recursive: true, filter: isOurs });
await rename(await packInto(here), join(here, 'synod.tgz'));
await npm(here, 'install', '--no-audit', '--no-fund', '--loglevel=error');
await npm(here, 'start', ...(args.length > 0 ? ['--', ...args] : []));
