import { mkdir, readdir, readFile, realpath, symlink, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { emptyDirectory, MAIN } from '@synod/test-support/command/synod';
import { DOCS, ROOT } from '../../src/paths.ts';
import type { Snippet } from '../../src/snippets.ts';

const MODULES = join(ROOT, DOCS, 'node_modules');

/**
 * An empty project as after `npm install synod xstate valibot vitest`. It links what is built here in place of a packed
 * copy, which takes no time; `install.test.ts` shows that the packed one works.
 */
export async function project(): Promise<string> {
  const folder = await emptyDirectory();
  const link = async (name: string, target: string) => {
    const path = join(folder, 'node_modules', name);
    await mkdir(dirname(path), { recursive: true });
    await symlink(await realpath(target), path);
  };
  for (const name of await readdir(join(MODULES, '@synod')))
    await link(`synod/.package/${name}`, join(MODULES, '@synod', name));
  await writeFile(join(folder, 'node_modules/synod/package.json'), await readFile(join(ROOT, 'package.json')));
  for (const name of ['@synod', '@opentelemetry', 'xstate', 'valibot', 'jiti']) await link(name, join(MODULES, name));
  for (const name of ['vitest', 'typescript', '@types/node'])
    await link(name, join(ROOT, name === 'typescript' ? 'packages/testgen' : '', 'node_modules', name));
  const programs = {
    synod: `"${process.execPath}" "${MAIN}"`,
    jiti: `"${join(MODULES, '.bin/jiti')}"`,
    vitest: `"${join(ROOT, 'node_modules/.bin/vitest')}"`,
    tsc: `"${join(ROOT, 'node_modules/.bin/tsc')}"`,
    npx: '',
  };
  await mkdir(join(folder, 'node_modules/.bin'));
  for (const [name, program] of Object.entries(programs))
    await writeFile(join(folder, 'node_modules/.bin', name), `#!/bin/sh\nexec ${program} "$@"\n`, { mode: 0o755 });
  await writeFile(join(folder, 'package.json'), JSON.stringify({ name: 'app', private: true, type: 'module' }));
  return folder;
}

/** Files that commands take for the reader's own. */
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

/** A project with the files that the commands of a page read: the page's blocks that name a file, and the reader's own. */
export async function projectFor(snippets: readonly Snippet[]): Promise<string> {
  const folder = await project();
  const named = snippets.filter(({ info }) => info.includes('.')).map(({ info, text }) => [info, text] as const);
  for (const [name, text] of [...Object.entries(OWN_FILES), ...named]) await writeFile(join(folder, name), text);
  return folder;
}
