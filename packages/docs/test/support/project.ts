import { mkdir, mkdtemp, readFile, realpath, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { runInCleanShell } from '@synod/test-support/command/packed';
import { commandRunner, emptyDirectory } from '@synod/test-support/command/synod';
import { DOCS, ROOT } from '../../src/paths.ts';
import type { Snippet } from '../../src/snippets.ts';

const MODULES = join(ROOT, DOCS, 'node_modules');
const MANIFEST = JSON.stringify({ name: 'app', private: true, type: 'module' });

async function link(folder: string, name: string, target: string): Promise<void> {
  const path = join(folder, 'node_modules', name);
  await mkdir(dirname(path), { recursive: true });
  await symlink(await realpath(target), path);
}

/**
 * Installs a copy of the files that `npm pack` ships, but does not generate the reference. Other packages are linked,
 * so this needs no registry.
 */
async function install() {
  await runInCleanShell(ROOT, process.execPath, '.scripts/build-package.mjs');
  const folder = await mkdtemp(join(tmpdir(), 'synod-app-'));
  const installed = join(folder, 'node_modules/synod');
  const { bin, files, dependencies } = JSON.parse(await readFile(join(ROOT, 'package.json'), 'utf8'));
  await mkdir(installed, { recursive: true });
  // The shell expands the patterns in `files`. One that begins with `!` excludes files.
  const included = files.filter((pattern: string) => !pattern.startsWith('!'));
  const excluded = files.flatMap((pattern: string) => (pattern.startsWith('!') ? [pattern.slice(1)] : []));
  await runInCleanShell(ROOT, 'sh', '-c', `cp -R --parents package.json ${included.join(' ')} "$0"`, installed);
  await runInCleanShell(installed, 'sh', '-c', `rm -f ${excluded.join(' ')}`);
  for (const name of Object.keys(dependencies)) await link(installed, name, join(ROOT, 'node_modules', name));
  for (const name of ['react', 'react-dom', '@types/react', '@types/react-dom', '@types/ws', 'vite'])
    await link(folder, name, join(ROOT, 'inspector/node_modules', name));
  await addTools(folder, join(installed, bin.synod));
  // Vitest does not transform files in `dist`, so this module's imports resolve through Node, as an app's do.
  await mkdir(join(folder, 'dist'));
  await writeFile(join(folder, 'dist/import.js'), 'export default (name) => import(name);');
  await writeFile(join(folder, 'package.json'), MANIFEST);
  return {
    folder,
    commands: commandRunner(pathToFileURL(join(installed, dirname(bin.synod), 'command-line.chunk.js'))),
  };
}

let installation: ReturnType<typeof install> | undefined;

/** The installation that all tests of a file share. The file must pass `uninstall` to `afterAll`. */
function sharedInstallation() {
  installation ??= install();
  return installation;
}

export async function uninstall(): Promise<void> {
  if (!installation) return;
  const { folder, commands } = await installation;
  installation = undefined;
  commands.stop();
  await rm(folder, { recursive: true, force: true });
}

/** Creates an empty app in which Synod is installed. */
export async function installedApp(): Promise<string> {
  const app = await emptyDirectory();
  const { folder } = await sharedInstallation();
  await symlink(join(folder, 'node_modules'), join(app, 'node_modules'));
  await writeFile(join(app, 'package.json'), MANIFEST);
  return app;
}

/** Imports a module as the installed app does. */
export async function importInApp<Module>(name: string): Promise<Module> {
  const { folder } = await sharedInstallation();
  return (await import(join(folder, 'dist/import.js'))).default(name);
}

/** Runs a command of the installed Synod, without the cost of a new process. */
export const installedSynod = async (...args: string[]) => (await sharedInstallation()).commands.run(...args);

/** Adds the packages and commands that the pages assume. `main` is the script of the `synod` command. */
async function addTools(folder: string, main: string): Promise<void> {
  for (const name of ['xstate', 'valibot', 'jiti', 'ws', 'msgpackr', '@opentelemetry', '@statelyai'])
    await link(folder, name, join(MODULES, name));
  for (const name of ['pg', '@types/pg', 'hono', '@hono', 'get-port']) await link(folder, name, join(MODULES, name));
  for (const name of ['vitest', 'typescript', '@types/node', 'croner'])
    await link(folder, name, join(ROOT, name === 'typescript' ? 'packages/testgen' : '', 'node_modules', name));
  await link(folder, '@playwright', join(ROOT, 'packages/examples/node_modules/@playwright'));
  const programs = {
    synod: `"${process.execPath}" "${main}"`,
    jiti: `"${join(MODULES, '.bin/jiti')}"`,
    vite: `"${join(ROOT, 'inspector/node_modules/.bin/vite')}"`,
    playwright: `"${join(ROOT, 'packages/examples/node_modules/.bin/playwright')}"`,
    vitest: `"${join(ROOT, 'node_modules/.bin/vitest')}"`,
    tsc: `"${join(ROOT, 'node_modules/.bin/tsc')}"`,
    npx: '',
  };
  await mkdir(join(folder, 'node_modules/.bin'));
  for (const [name, program] of Object.entries(programs))
    await writeFile(join(folder, 'node_modules/.bin', name), `#!/bin/sh\nexec ${program} "$@"\n`, { mode: 0o755 });
}

/** Files that documented commands assume the reader has. */
const OWN_FILES = {
  'order.json': JSON.stringify({
    compare: [{ key: 'sold-out', exists: false }],
    success: [{ type: 'put', key: 'order/1', value: 'tea' }],
  }),
  'lease.ts': "export { specification } from 'synod/machines/paxos';",
  'checkout.ts': `import { assign, createMachine } from 'xstate';
    export const checkoutMachine = createMachine({
      context: { items: 0 },
      initial: 'cart',
      states: {
        cart: { on: { ADD: { actions: assign({ items: ({ context, event }) => context.items + event.amount }) }, PAY: 'paid' } },
        paid: {},
      },
    });`,
  'app.log': '{"msg":"cart","order":{"id":"a1"},"amount":2,"total":2}\n[a1] PAY -> paid\n',
};

/** Creates an app with the files that a page's commands read: its named code blocks and `OWN_FILES`. */
export async function appForCommands(snippets: readonly Snippet[]): Promise<string> {
  const folder = await installedApp();
  const named = snippets.filter(({ info }) => info.includes('.')).map(({ info, text }) => [info, text] as const);
  for (const [name, text] of [...Object.entries(OWN_FILES), ...named]) await writeFile(join(folder, name), text);
  return folder;
}
