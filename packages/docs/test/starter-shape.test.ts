/** @module-tag exhaustive */

// The starters and their modules of versions: in the scripts, under the dev server, and in `checkUpgrade`.
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { writeAppFiles } from './support/frameworks.ts';
import { uninstall } from './support/project.ts';
import { shell } from './support/shell.ts';
import { edit, minimalFolder, outputOf, shopFolder } from './support/shop.ts';

afterAll(uninstall);

const STARTERS = [
  {
    name: 'order',
    folderOf: shopFolder,
    field: '  note: string',
    values: "{ ...cases, inputs: [{ id: '17', customer: 'ann' }] }",
    states: 12,
  },
  {
    name: 'ticket',
    folderOf: minimalFolder,
    field: 'owner: string; text: string',
    values: "{ ...cases, inputs: [{ owner: 'ann' }] }",
    states: 3,
  },
];

describe.for(STARTERS)('the starter of $name', ({ name, folderOf, field, values, states }) => {
  it('has a current module of versions, and neither starts, tests nor builds with an outdated one', async () => {
    const folder = await folderOf();
    expect(await outputOf(folder, 'synod shape --check')).toBe(`${name}.versions.ts is up to date (version 1).\n`);
    // Only the command sees a change of a type.
    await edit(folder, `${name}.ts`, [field, '$& | null']);
    for (const script of ['start', 'test', 'run build']) {
      const command = shell(folder, `npm ${script}`);
      expect([await command.status, command.output]).toEqual([1, expect.stringContaining('.versions.ts is outdated')]);
    }
    await outputOf(folder, 'synod shape\nnpm run build');
  });

  it('passes checkUpgrade with its unchanged machine', async () => {
    const folder = await folderOf();
    const script = `import { checkUpgrade } from 'synod/testgen';
      import { cases, ${name}Machine as machine } from './test/rules.ts';
      import { versions } from './${name}.versions.ts';
      console.log(JSON.stringify(checkUpgrade(machine, machine, { ...versions, ...${values} })));`;
    await writeFile(join(folder, 'upgrade.ts'), script);
    const report = JSON.parse(await outputOf(folder, 'node upgrade.ts'));
    const findings = { added: [], unconverted: [], dropped: [], missingTimers: [], unmatched: [], unchecked: [] };
    expect(report).toMatchObject(findings);
    expect(report.states).toHaveLength(states);
  });
});

/** Starts the dev server of the minimal app. A request resolves with the view, or with the status and the error. */
async function startDevServer(folder: string) {
  const vite = shell(folder, `DATABASE_URL= exec node node_modules/vite/bin/vite.js --port 0`);
  const sign = /Local: +(\S+)\n/;
  expect(await vite.shows(sign), vite.output).toBe(true);
  const [, url] = sign.exec(vite.output) ?? [];
  async function request(method = 'GET', event?: object) {
    const init = { method, body: event ? JSON.stringify(event) : null, headers: { authorization: 'Bearer ann' } };
    const response = await fetch(`${url}api/tickets/1`, init);
    const text = await response.text();
    return response.ok ? JSON.parse(text).view : `${response.status} ${text}`;
  }
  return { vite, url, request, read: () => request() };
}

/** A running app with one stored ticket, whose view has the whole context. */
async function appWithTicket(prepare?: (folder: string) => Promise<unknown>) {
  const folder = await minimalFolder();
  await edit(folder, 'api.ts', ['text: context.text', '...context']);
  await prepare?.(folder);
  const server = await startDevServer(folder);
  await server.request('PUT');
  expect(await server.request('POST', { type: 'EDIT', text: 'Hello' }), server.vite.output).toEqual(TICKET);
  return { ...server, folder, module: () => readFile(join(folder, 'ticket.versions.ts'), 'utf8') };
}

const TICKET = { state: 'open', owner: 'ann', text: 'Hello' };

const addPriority = (folder: string) =>
  edit(folder, 'ticket.ts', ['owner: string; text: string', '$&; priority: number'], ["text: ''", '$&, priority: 3']);

const renameOpen = (folder: string) => edit(folder, 'ticket.ts', [/\bopen\b/g, 'active']);

describe("the starter's dev server", () => {
  it('needs no command for a new constant field or a new state, and keeps the stored data', async () => {
    const { folder, vite, request, read, module } = await appWithTicket();
    await addPriority(folder);
    await expect.poll(read).toEqual({ ...TICKET, priority: 3 });
    expect(await module()).toContain('version: 1,');

    await edit(folder, 'ticket.ts', [
      "CLOSE: 'closed' } },",
      "CLOSE: 'solved' } }, solved: { on: { CLOSE: 'closed' } },",
    ]);
    await expect.poll(module).toContain('version: 2,');
    const solved = { ...TICKET, priority: 3, state: 'solved' };
    expect(await request('POST', { type: 'CLOSE' })).toEqual(solved);
    expect(vite.output).toMatch(/It keeps version 1.*Added version 2/s);
    expect(vite.output).not.toMatch(/error|warn|SHAPE_|ENTITY_/i);

    await vite.stop();
    await outputOf(folder, 'synod shape --check\ntsc --checkers 1');
    expect(await (await startDevServer(folder)).read()).toEqual(solved);
  });

  it('refuses an edit with its question, stores nothing, and goes on after the answer', async () => {
    const { folder, vite, request, read, module } = await appWithTicket();
    const before = await module();
    await renameOpen(folder);
    const question = /SHAPE_OUTDATED: .*Run "npx synod shape".*\? The state 'open' has gone/s;
    await expect.poll(read).toMatch(question);
    expect(await request('POST', { type: 'EDIT', text: 'Lost' })).toMatch(/^500 SHAPE_OUTDATED/);
    expect(vite.output).toMatch(question);
    expect(await module()).toBe(before);

    expect(await shell(folder, 'synod shape').status).toBe(1);
    await expect.poll(read).toMatch(/^500 SHAPE_UNANSWERED: ticket.versions.ts has open questions/);
    await edit(folder, 'ticket.versions.ts', ['open: TODO', "open: 'active'"], [/^throw .*/m, '']);
    await expect.poll(read).toEqual({ ...TICKET, state: 'active' });
    expect(await request('POST', { type: 'CLOSE' })).toEqual({ ...TICKET, state: 'closed' });
  });

  it('refuses a changed type, also at its start, and goes on once the edit is undone', async () => {
    const first = await appWithTicket();
    const { folder } = first;
    await edit(folder, 'ticket.ts', ['owner: string; text: string', 'owner: string; text: string[]']);
    const refusal = /^500 SHAPE_OUTDATED: .*\? .*'text'/s;
    await expect.poll(first.read).toMatch(refusal);
    await first.vite.stop();
    const { request, read } = await startDevServer(folder);
    expect(await request('POST', { type: 'EDIT', text: 'Lost' })).toMatch(refusal);
    await edit(folder, 'ticket.ts', ['string[]', 'string']);
    await expect.poll(read).toEqual(TICKET);
  });

  it('records at its start what has changed before', async () => {
    const { folder, vite } = await appWithTicket();
    await vite.stop();
    await addPriority(folder);
    expect(await (await startDevServer(folder)).read()).toEqual({ ...TICKET, priority: 3 });
  });

  it('follows a type in a module that only the page runs', async () => {
    const { folder, url, module } = await appWithTicket(async (folder) => {
      await writeFile(join(folder, 'shared.ts'), 'export type Extra = { due?: number };\nexport const a = 1;');
      await edit(folder, 'ticket.ts', [
        'export type Ticket = ',
        "import type { Extra } from './shared.ts';\n$&Extra & ",
      ]);
    });
    expect((await fetch(`${url}shared.ts`)).status).toBe(200);
    await edit(folder, 'shared.ts', ['due?: number', '$&; tag?: string']);
    await expect.poll(module).toContain('tag?: string');
  });

  it("reports the machine's own error, and tries again at the next request", async () => {
    const { folder, read } = await appWithTicket();
    // Vite does not watch this folder.
    await mkdir(join(folder, 'late/node_modules'), { recursive: true });
    await writeFile(join(folder, 'late/index.ts'), "import 'late';");
    await edit(folder, 'ticket.ts', [/^/, "import './late/index.ts';\n"]);
    await expect.poll(read).toMatch(/^500 MODULE_\w+: .*late/s);
    await writeAppFiles(folder, { 'late/node_modules/late/package.json': '{}', 'late/node_modules/late/index.js': '' });
    expect(await read()).toEqual(TICKET);
  });

  it("finds the module of a server outside Vite's root, and leaves out those of a build", async () => {
    const { folder, read } = await appWithTicket(async (folder) => {
      const compiled = '// Machine: ./ticket.ts#ticketMachine\n';
      await writeAppFiles(folder, { 'build/ticket.versions.js': compiled, 'dist/a/ticket.versions.js': compiled });
      await edit(folder, 'vite.config.ts', ["'dev.ts'", "'../dev.ts'"], ['clearScreen', "root: 'page', $&"]);
    });
    await addPriority(folder);
    await expect.poll(read).toEqual({ ...TICKET, priority: 3 });
  });
});
