import { cp, readFile, rename, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { emptyDirectory } from '@synod/test-support/command/synod';
import { expect } from 'vitest';
import { read } from '../../src/pages.ts';
import { ROOT } from '../../src/paths.ts';
import { installedApp, installedSynod } from './project.ts';
import { shell } from './shell.ts';

export const SHOP = 'packages/examples/apps/shop';
export const MINIMAL_APP = 'packages/examples/minimal-app';

export async function shopFolder(): Promise<string> {
  const folder = await installedApp();
  await cp(join(ROOT, SHOP), folder, { recursive: true });
  return folder;
}

/** The minimal app, as `synod new` writes it. */
export async function minimalFolder(): Promise<string> {
  const folder = await emptyDirectory();
  expect(await installedSynod('new', folder, '--app', '--minimal')).toMatchObject({ code: 0 });
  await symlink(join(await installedApp(), 'node_modules'), join(folder, 'node_modules'));
  return folder;
}

/** Makes the changes in one write, so that a dev server sees all of them or none. */
export async function edit(folder: string, file: string, ...changes: [from: string | RegExp, to: string][]) {
  const path = join(folder, file);
  let text = await readFile(path, 'utf8');
  for (const [from, to] of changes) {
    expect(text).toMatch(from);
    text = text.replace(from, to);
  }
  await writeFile(`${path}.new`, text);
  await rename(`${path}.new`, path);
}

export async function outputOf(folder: string, script: string): Promise<string> {
  const command = shell(folder, script);
  expect(await command.status, command.output).toBe(0);
  return command.output;
}

export async function startShop(folder: string, databaseUrl = '', variables = {}) {
  const others = Object.entries(variables).map((pair) => pair.join('='));
  const service = shell(folder, `PORT=0 DATABASE_URL=${databaseUrl} ${others.join(' ')} jiti server.ts`);
  const sign = /Process (\d+) serves (\S+)\n/;
  expect(await service.shows(sign), service.output).toBe(true);
  const [, pid, url = ''] = sign.exec(service.output) ?? [];
  const request = (method: string, id: string, event?: object, headers = {}) =>
    fetch(`${url}/api/orders/${id}`, {
      method,
      headers: { authorization: 'Bearer ann', ...headers },
      body: event ? JSON.stringify(event) : null,
    });
  return {
    url,
    output: () => service.output,
    request,
    json: async (...args: Parameters<typeof request>) => (await request(...args)).json(),
    followReadme: () =>
      outputOf(
        folder,
        `URL=${url}\n${read(`${SHOP}/README.md`)
          .match(/^curl .*/gm)
          ?.join('\n')}`,
      ),
    kill(signal: NodeJS.Signals) {
      process.kill(Number(pid), signal);
      return service.status;
    },
  };
}
