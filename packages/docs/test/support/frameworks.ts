import { mkdir, readdir, readFile, rename, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { fencedBlocksOf } from '@synod/test-support/command/walkthrough';
import { expect, vi } from 'vitest';
import { read } from '../../src/pages.ts';
import { shell } from './shell.ts';

export const PATIENCE = { timeout: 60_000 };

/** The files and commands of the guide to frameworks, for the reader of one framework's section. */
export function frameworkGuide(framework: 'Vite and Hono' | 'Next.js') {
  const other = framework === 'Next.js' ? 'Vite and Hono' : 'Next.js';
  const sections = read('packages/docs/guides/frameworks.md').split(/^## /m);
  const blocks = sections.filter((text) => !text.startsWith(`${other}\n`)).flatMap(fencedBlocksOf);
  return {
    files: Object.fromEntries(blocks.filter(({ language }) => language !== 'sh').map(({ info, text }) => [info, text])),
    commands: blocks.filter(({ language }) => language === 'sh').flatMap(({ text }) => text.trim().split('\n')),
  };
}

export async function writeAppFiles(folder: string, files: Record<string, string>): Promise<void> {
  for (const [name, text] of Object.entries(files)) {
    await mkdir(dirname(join(folder, name)), { recursive: true });
    // A dev server must not read a file that is half written.
    await writeFile(join(folder, `${name}.new`), text);
    await rename(join(folder, `${name}.new`), join(folder, name));
  }
}

/**
 * Runs a server command of the guide on `port`, and waits until its handler answers. `status` is that of the server
 * itself.
 */
export async function startGuideServer(folder: string, command: string, port: number, variables = '') {
  const direct = command.replace('npx ', '').replace('3000', String(port));
  const server = shell(folder, `exec env DATABASE_URL= ROLE= ${variables} ${direct}`);
  const url = `http://127.0.0.1:${port}`;
  const request = async (method: string, id: string, type?: string) => {
    const response = await fetch(`${url}/api/orders/${id}`, { method, body: type ? JSON.stringify({ type }) : null });
    return (await response.json()) as { code?: string; view?: { state: string; items: number; attempts: number } };
  };
  await vi.waitFor(async () => {
    const answer = await request('GET', 'missing').catch(() => undefined);
    expect(answer?.code, server.output).toBe('ENTITY_NOT_FOUND');
  }, PATIENCE);
  return Object.assign(server, { url, request });
}

async function scriptsBelow(folder: string): Promise<string> {
  const names = (await readdir(folder, { recursive: true })).filter((name) => name.endsWith('.js'));
  return (await Promise.all(names.map((name) => readFile(join(folder, name), 'utf8')))).join('\n');
}

/** Expects texts that survive minification in the server's bundles, and not in the page's. */
export async function expectServerCodeOnlyIn(serverFolder: string, pageFolder: string): Promise<void> {
  const [server, page] = [await scriptsBelow(serverFolder), await scriptsBelow(pageFolder)];
  const texts = ['backingOff', 'The bank is down', 'DATABASE_URL', 'xstate'];
  expect(texts.filter((text) => server.includes(text))).toEqual(texts);
  const found = [...texts, 'lmdb', 'ENTITY_CROSS_SITE', '/api/orders'].filter((text) => page.includes(text));
  expect(found).toEqual(['/api/orders']);
}
