import { cp } from 'node:fs/promises';
import { join } from 'node:path';
import { expect } from 'vitest';
import { read } from '../../src/pages.ts';
import { ROOT } from '../../src/paths.ts';
import { installedApp } from './project.ts';
import { shell } from './shell.ts';

export const SHOP = 'packages/examples/apps/shop';
export const MINIMAL_APP = 'packages/examples/minimal-app';

export async function shopFolder(): Promise<string> {
  const folder = await installedApp();
  await cp(join(ROOT, SHOP), folder, { recursive: true });
  return folder;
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
