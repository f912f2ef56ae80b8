import { mkdir, readdir, readFile, rename, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { applyDiff, fencedBlocksOf } from '@synod/test-support/command/walkthrough';
import { expect, vi } from 'vitest';
import { read } from '../../src/pages.ts';
import { shell } from './shell.ts';

export const PATIENCE = { timeout: 60_000 };

const SHARED_WITH_NEXT = ['server/order.ts', 'server/setup.ts', 'server/shop.ts', 'ui/order.tsx'];

/**
 * The files of the book's web app, the command that writes its module of versions, and those that build and start it.
 * The reference adapts it to Next.js.
 */
export function frameworkGuide(framework: 'Vite and Hono' | 'Next.js') {
  const book = fencedBlocksOf(read('packages/docs/book/web.md'));
  const [, next = ''] = read('packages/docs/reference/entities-http.md').split('\n## Next.js\n');
  const shared = book.filter(({ info }) => SHARED_WITH_NEXT.includes(info));
  const record = book.find(({ text }) => text.startsWith('npx synod shape server/'))?.text ?? expect.unreachable();
  const files: Record<string, string> = {};
  const commands: string[] = [];
  for (const { language, info, text } of framework === 'Next.js' ? [...shared, ...fencedBlocksOf(next)] : book) {
    if (language !== 'sh') files[info] = language === 'diff' ? applyDiff(files[info] ?? '', text) : text;
    else if (!text.startsWith('npm install') && text !== record) commands.push(...text.trim().split('\n'));
  }
  return { files, record, commands };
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
    const body = type ? JSON.stringify({ type, ...(type === 'ADD' && { count: 1 }) }) : null;
    const response = await fetch(`${url}/api/orders/${id}`, { method, body });
    return (await response.json()) as { code?: string; view?: { state: string; items: number } };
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
  const server = await scriptsBelow(serverFolder);
  const page = await scriptsBelow(pageFolder);
  const texts = ['isClerk', 'Only the customer', 'DATABASE_URL', 'xstate'];
  expect(texts.filter((text) => server.includes(text))).toEqual(texts);
  const found = [...texts, 'lmdb', 'ENTITY_CROSS_SITE', '/api/orders'].filter((text) => page.includes(text));
  expect(found).toEqual(['/api/orders']);
}
