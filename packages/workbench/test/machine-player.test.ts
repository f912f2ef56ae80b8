/** @module-tag exhaustive */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { appFolder } from '@synod/test-support/app-folder';
import { expect, it, onTestFinished, vi } from 'vitest';
import { MachinePlayer } from '../src/machine/player.ts';
import { MachineProcess, SpareProcess } from '../src/machine/process.ts';

const PATIENT = { timeout: 60_000 };
const moduleOf = (config: string, rest = '') =>
  `import { assign, createMachine } from 'xstate';\n${rest}\nexport const door = createMachine(${config});`;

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
  ['export const check = { maxEvent: 1 };', 'check has no option "maxEvent"'],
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

it('names a misspelt export', async () => {
  const { player, save } = play(moduleOf('{}', 'export const casse = { firstEvents: [] };'));
  await save();
  await expect.poll(() => player.state.checkProblem).toContain('name it "cases"');
});

it('undoes each change of the run in turn', async () => {
  const { player, take, save } = play(moduleOf('{ on: { A: { actions: [] }, B: { actions: [] } } }'));
  await save();
  for (const label of 'ABA') await take(label);
  for (const steps of [2, 1]) await player.handle({ type: 'back', steps });
  await take('A');
  await player.handle({ type: 'restart' });
  await player.handle({ type: 'restart' });
  for (const run of ['AA', 'A', 'AB', 'ABA', 'AB', 'A', '']) {
    expect(player.state.canReturn).toBe(true);
    await player.handle({ type: 'undo' });
    expect(player.state.view?.steps.map(({ label }) => label).join('')).toBe(run);
  }
  expect(player.state.canReturn).toBe(false);
});

it('undoes a step that loops after a save', { tags: 'exhaustive' }, async () => {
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
