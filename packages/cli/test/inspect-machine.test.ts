/** @module-tag exhaustive */

import { readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import type { MachineFrame, MachinePageState, MachineRequest } from '@synod/inspector/internal';
import { appFolder } from '@synod/test-support/app-folder';
import { startCommand, synod } from '@synod/test-support/command/synod';
import { MachinePlayer } from '@synod/workbench/machine/player';
import { MachineProcess, SpareProcess } from '@synod/workbench/machine/process';
import { expect, it, onTestFinished, vi } from 'vitest';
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
  return { command, origin, cookie, connect, send, shows, refuses, choice };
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

/** Plays a module without a server. */
function play(text: string) {
  const file = join(appFolder({ 'door.mjs': text }), 'door.mjs');
  const spare = new SpareProcess();
  const player = new MachinePlayer({ steps: [] }, {}, spare, () => {});
  onTestFinished(() => {
    vi.useRealTimers();
    player.stop();
    spare.stop();
  });
  const take = (label: string, value?: string) => {
    const choice = player.state.view?.choices.find((each) => each.label === label)?.id ?? '';
    return player.handle({ type: 'take', choice, value });
  };
  const save = (saved = text) => {
    writeFileSync(file, saved);
    return player.reload({ id: file });
  };
  return { player, take, save };
}

it.each([
  ['export const check = { maxEvent: 1 };', 'there is no option "maxEvent"'],
  ["export const check = { properties: [{ name: 'Shut' }] };", 'PROPERTY_INVALID'],
  ["export const check = { properties: [{ name: 'Shut', kind: 'always', holds: (s) => s.no.such }] };", 'such'],
  ["export const check = { properties: [{ name: 'Shut', kind: 'step', holds: (s) => s.no.such }] };", 'such'],
])('plays a machine whose check has a mistake: %s', async (mistake, says) => {
  const { player, take, save } = play(moduleOf("{ on: { RING: { actions: ['chime', () => fetch('')] } } }", mistake));
  await save();
  expect(player.state).toMatchObject({ problem: undefined, checkProblem: expect.stringContaining(says) });
  expect(player.state.view?.mistake).toContain(says);
  await take('RING');
  expect(player.state.view?.steps).toMatchObject([{ outcome: 'handled', skippedActions: ['chime', '(inline)'] }]);
});

it('undoes a step that loops after a save', async () => {
  const config = '{ on: { SET: { guard: ({ event }) => { while (event.n === LOOP); return true; }, actions: [] } } }';
  const text = moduleOf(config, 'const LOOP = 0; export const cases = { events: { SET: [{ n: 1 }] } };');
  const { player, take, save } = play(text);
  await save();
  await take('SET', '{"n": 1}');
  await take('SET', '{"n": 2}');
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
  const ask = vi.spyOn(MachineProcess.prototype, 'ask');
  onTestFinished(() => ask.mockRestore());
  const saved = save(text.replace('LOOP = 0', 'LOOP = 2'));
  while (!ask.mock.calls.some(([task]) => task === 'view')) await setTimeout(20);
  vi.advanceTimersByTime(10_000);
  vi.useRealTimers();
  await saved;
  expect(player.state.problem).toContain('did not end within 10 s');
  await player.handle({ type: 'undo' });
  const recovered = { isLoading: false, problem: undefined, checking: 'done', view: { taken: 1 } };
  await expect.poll(() => player.state, PATIENT).toMatchObject(recovered);
  await take('SET', '{"n": 3}');
  expect(player.state.view?.steps.map(({ payload }) => payload)).toEqual(['{ n: 1 }', '{ n: 3 }']);
});

it('plays an input and a child, and survives a step that throws or loops', async () => {
  const child = "const bell = createMachine({ initial: 'off', states: { off: { after: { 50: 'on' } }, on: {} } });";
  const config = `{ context: ({ input }) => ({ n: input.n }), invoke: { id: 'bell', src: bell }, on: {
    SET: { guard: ({ event }) => { while (event.n === 77 + 1); return true; }, actions: assign({ n: ({ event }) => event.n }) },
    FAIL: { actions: assign(() => { throw new Error('broken'); }) } } }`;
  const cases = 'export const cases = { inputs: [{ n: 1 }], events: { SET: [{ n: 2 }] } };';
  const { player, take, save } = play(moduleOf(config, child + cases));
  await save();
  expect(player.state.check).toMatchObject({ verdict: 'violated', findings: [{ line: 5 }] });
  await player.handle({ type: 'restart', input: '{"n": 5}' });
  await take('after 50 ms in bell');
  expect(player.state.view).toMatchObject({
    inputs: [{ value: '{"n":1}' }],
    machines: [{ context: [{ field: 'n', text: '5' }] }, { name: 'bell', state: 'on' }],
    steps: [{ summary: 'bell: off → on' }],
  });
  await take('FAIL');
  expect(player.state.view).toMatchObject({ error: expect.stringContaining('broken'), choices: [] });
  await player.handle({ type: 'undo' });

  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
  let refusal = '';
  take('SET', '{"n": 78}').catch((error) => (refusal = error.message));
  while (!refusal) {
    await setTimeout(20);
    vi.advanceTimersByTime(1_000);
  }
  vi.useRealTimers();
  expect(refusal).toContain('did not end within 10 s');
  await expect.poll(() => player.state.isLoading, PATIENT).toBe(false);
  await take('SET', '{"n": 3}');
  expect(player.state.view?.steps.map(({ outcome }) => outcome)).toEqual(['moved', 'changed']);
  // With the value in the summary, a save that changes it shows the earlier one.
  expect(player.state.view?.steps[1]?.summary).toMatch(/\w = \S/);
});
