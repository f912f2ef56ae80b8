/** @module-tag exhaustive */

import { readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { MachineFrame, MachinePageState, MachineRequest } from '@synod/inspector/internal';
import { appFolder } from '@synod/test-support/app-folder';
import { startCommand, synod } from '@synod/test-support/command/synod';
import { expect, it, onTestFinished } from 'vitest';
import { WebSocket } from 'ws';
import { namesMachines } from '../src/inspect/machines.ts';

const PATIENT = { timeout: 60_000 };
const moduleOf = (config: string, rest = '') =>
  `import { assign, createMachine } from 'xstate';\n${rest}\nexport const door = createMachine(${config});`;
const DOOR = moduleOf(
  "{ initial: 'closed', states: { closed: { on: { OPEN: { guard: () => isFree, target: 'open' } } }, open: {} } }",
  "import { isFree } from './lock.mjs';",
);

/** Starts the command, and connects to it as its page does. */
async function inspect(folder: string, target: string) {
  const command = startCommand(['inspect', target], undefined, folder);
  const [url] = await command.saw(/http:\S+/);
  const { origin } = new URL(url);
  const cookie = (await fetch(url, { redirect: 'manual' })).headers.get('set-cookie')?.split(';')[0] ?? '';
  const connect = (headers: Record<string, string>) =>
    new WebSocket(`${origin.replace('http', 'ws')}/watch`, { headers });
  const socket = connect({ cookie, origin });
  onTestFinished(() => socket.terminate());
  const seen: { state?: MachinePageState; refused?: string } = {};
  socket.on('message', (data) => {
    const frame: MachineFrame = JSON.parse(String(data));
    if (frame.type === 'state') seen.state = frame.state;
    if (frame.type === 'refused') seen.refused = frame.text;
  });
  const send = (request: MachineRequest) => socket.send(JSON.stringify(request));
  const shows = (state: object) => expect.poll(() => seen.state, PATIENT).toMatchObject(state);
  const refuses = (text: string) => expect.poll(() => seen.refused, PATIENT).toContain(text);
  const choice = () => seen.state?.view?.choices[0]?.id ?? '';
  return { command, origin, cookie, connect, send, shows, refuses, choice, seen };
}

it('follows the files of a folder, keeps the rules of access, and ends its processes', async () => {
  const folder = appFolder({ 'src/door.mjs': DOOR, 'src/lock.mjs': 'export const isFree = true;', 'other.mjs': DOOR });
  const path = (name: string) => join(folder, 'src', name);
  const { command, origin, cookie, connect, send, shows, refuses, choice } = await inspect(folder, 'src');
  const refusalOf = (headers: Record<string, string>) =>
    new Promise((resolve) => connect(headers).on('error', resolve));
  expect((await fetch(origin)).status).toBe(403);
  expect(String(await refusalOf({ origin }))).toContain('401');
  expect(String(await refusalOf({ cookie, origin: 'http://127.0.0.1:1' }))).toContain('403');
  await shows({ checking: 'done', check: { verdict: 'holds' }, view: { choices: [{ label: 'OPEN' }] } });
  send({ type: 'select', id: 'other.mjs#door' });
  await refuses('not in the list');
  send({ type: 'take', choice: choice(), value: '{' });
  await refuses('not valid JSON');
  send({ type: 'take', choice: choice(), value: '{"type": "SHUT"}' });
  await refuses('cannot have another "type"');
  send({ type: 'take', choice: choice(), value: '{"by": 1}' });
  await shows({ view: { steps: [{ payload: '{ by: 1 }', outcome: 'moved', summary: 'closed → open' }] } });

  // An editor saves an imported file by rename.
  writeFileSync(path('lock.tmp'), 'export const isFree = false;');
  renameSync(path('lock.tmp'), path('lock.mjs'));
  await shows({ isRepeated: true, view: { steps: [{ outcome: 'refused', was: 'Moved: closed → open' }] } });
  writeFileSync(path('lock.mjs'), 'export const isFree = process.exit(3);');
  await shows({ problem: expect.stringContaining('status 3'), checking: 'waiting', view: { taken: 1 } });
  writeFileSync(path('lock.mjs'), 'export const isFree = true;');
  writeFileSync(path('door.mjs'), DOOR.replace('const door', 'const gate').replace('OPEN', 'PUSH'));
  await shows({
    listed: [{ name: 'gate' }],
    view: { taken: 0, steps: [{ label: 'OPEN', outcome: 'unfit' }] },
  });
  rmSync(path('door.mjs'));
  await shows({ problem: expect.stringContaining('MODULE_NOT_FOUND'), view: { choices: [{ label: 'PUSH' }] } });
  writeFileSync(path('door.mjs'), `${DOOR}\nfor (;;);`);
  await shows({ isLoading: true, selected: { name: 'door' } });

  const { pid } = command.child;
  const children = readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').trim().split(' ');
  expect(children.length).toBeGreaterThan(1);
  command.child.kill('SIGINT');
  expect((await command.ended).code).toBe(0);
  const isRunning = (pid: string) => /^State:\s+[^Z\s]/m.test(statusOf(pid));
  await expect.poll(() => children.filter(isRunning), PATIENT).toEqual([]);
});

function statusOf(pid: string): string {
  try {
    return readFileSync(`/proc/${pid}/status`, 'utf8');
  } catch {
    return '';
  }
}

it('refuses a folder without a machine', async () => {
  const { code, err } = await synod('inspect', appFolder({ 'a.mjs': '' }));
  expect([code, err]).toEqual([2, expect.stringContaining('calls createMachine')]);
});

it('refuses a module without a machine, and leaves a protocol to its loader', async () => {
  const folder = appFolder({
    'a.mjs': 'export const price = 1;',
    'b.mjs': "export * from './c.mjs';",
    'c.mjs': 'export const specification = {};',
  });
  const { code, err } = await synod('inspect', join(folder, 'a.mjs'));
  expect([code, err]).toEqual([2, expect.stringMatching(/NOT_A_MACHINE.*It exports price/s)]);
  expect(await namesMachines(join(folder, 'b.mjs'), {})).toBe(false);
});

it('shows the guards as they were written, and notices a removed action', async () => {
  const config = "{ on: { GO: { guard: () => LIMIT > _own.n, actions: 'mail' } } }";
  const text = moduleOf(config, "import { LIMIT } from './limits.ts';\nconst _own = { n: 1 };");
  const folder = appFolder({ 'door.ts': text, 'limits.ts': 'export const LIMIT: number = 2;' });
  const { send, shows, choice } = await inspect(folder, 'door.ts');
  await shows({ view: { machines: [{ chart: { root: { transitions: [{ guard: 'LIMIT > _own.n' }] } } }] } });
  send({ type: 'take', choice: choice() });
  await shows({ view: { taken: 1 } });
  writeFileSync(join(folder, 'door.ts'), text.replace(", actions: 'mail'", ''));
  await shows({ view: { steps: [{ was: 'Handled. Not run: mail' }] } });
});

it('repeats a step that names a generated id after a save', async () => {
  const pages = (first: number) =>
    moduleOf(
      `{ context: () => ({ byId: { ['page-' + ++count]: 1 } }), initial: 'list', states: { open: {},
        list: { on: { OPEN: { guard: ({ context, event }) => event.id in context.byId, target: 'open' } } } } }`,
      `let count = ${first};`,
    );
  const folder = appFolder({ 'door.mjs': pages(0) });
  const { send, shows, choice, seen } = await inspect(folder, 'door.mjs');
  await shows({ checking: expect.stringMatching(/done|failed/), isLoading: false });
  const [id] = /page-\d+/.exec(JSON.stringify(seen.state?.view?.machines)) ?? [];
  send({ type: 'take', choice: choice(), value: JSON.stringify({ id }) });
  await shows({ view: { steps: [{ outcome: 'moved' }] } });
  writeFileSync(join(folder, 'door.mjs'), pages(5_000));
  await shows({
    isRepeated: true,
    view: { steps: [{ outcome: 'moved', payload: expect.stringMatching(/page-5\d{3}/) }] },
  });
});
