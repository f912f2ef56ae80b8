import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { basename, join, relative, resolve } from 'node:path';
import { writeText } from '@synod/files/internal';
import { SynodError } from '@synod/protocol';
import { usageError } from '@synod/terminal/options';
import type { Output } from '@synod/terminal/output';
import { specificationIn } from '@synod/workbench/load/specifications';

const TEMPLATE = new URL('../../template/', import.meta.url);

/** The name of the protocol in the template. */
const PLACEHOLDER = 'my-protocol';

const FILES: Readonly<Record<string, string>> = {
  'messages.ts': 'what the actors say to each other',
  'server.ts': 'the statechart of the server',
  'client.ts': 'the statechart of the clients',
  'verify/specification.ts': 'what must hold, and where to look for a violation',
  'verify/specification.test.ts': 'the same search as a test',
};

/** The packages that the template imports besides Synod, by npm flag. */
const NEEDED = { '': ['xstate', 'valibot'], '--save-dev ': ['vitest', 'typescript'] } as const;

/**
 * Creates a folder with a working example protocol.
 * @throws SynodError `USAGE` for a name that no protocol can have, `FILE_EXISTS`, `FILE_UNWRITABLE`.
 */
export async function createProtocol(path: string, output: Output): Promise<void> {
  const folder = resolve(path);
  const name = basename(folder);
  if (!/^[a-z][a-z0-9-]*$/.test(name))
    throw usageError(
      `A protocol cannot be called "${name}"; use lower-case letters, digits and dashes, such as lease.`,
    );
  const files = Object.keys(FILES).map((file) => ({ file, to: join(folder, file) }));
  // A specification outside `verify` would be loaded instead of the new one.
  const existing = files.find(({ to }) => existsSync(to))?.to ?? specificationIn(folder);
  if (existing) throw exists(existing);
  for (const { file, to } of files)
    writeText(to, (await readFile(new URL(file, TEMPLATE), 'utf8')).replaceAll(PLACEHOLDER, name));
  const place = relative(process.cwd(), folder);
  const install = missing(folder);
  output.result([...created(place), '', ...next(place, install)].join('\n'), {
    folder,
    files: files.map(({ to }) => to),
    install,
  });
}

const created = (place: string): readonly string[] =>
  Object.entries(FILES).map(([file, about]) => `${join(place, file).padEnd(place.length + 31)} ${about}`);

const next = (place: string, install: readonly string[]): readonly string[] => [
  'Next:',
  ...install.map((command) => `  ${command}`),
  `  npx synod check ${place} --strict`,
  `  npx synod sim ${place} --strict`,
  `  npx synod run ${place}`,
  `  npx vitest run ${place}`,
];

/** The commands that install what the folder's project does not have yet. */
function missing(folder: string): readonly string[] {
  const { resolve: find } = createRequire(join(folder, 'specification.ts'));
  const isMissing = (name: string): boolean => {
    try {
      return find(name) === undefined;
    } catch (error) {
      // Any other error means that the package is installed, but has no entry for `require`.
      return (error as NodeJS.ErrnoException).code === 'MODULE_NOT_FOUND';
    }
  };
  return Object.entries(NEEDED).flatMap(([flag, names]) => {
    const needed = names.filter(isMissing);
    return needed.length === 0 ? [] : [`npm install ${flag}${needed.join(' ').replace('xstate', 'xstate@5')}`];
  });
}

const exists = (path: string) =>
  new SynodError('FILE_EXISTS', `${path} already exists; nothing was changed. Choose another folder.`);
