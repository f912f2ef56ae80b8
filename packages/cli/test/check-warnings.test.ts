/** @module-tag exhaustive */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { appFolder } from '@synod/test-support/app-folder';
import { MAIN, startCommandWith } from '@synod/test-support/command/synod';
import { expect, it } from 'vitest';

const run = (folder: string, ...args: string[]) =>
  startCommandWith(process.execPath, [MAIN, ...args], undefined, folder).ended;

const BLOCKED = `import { createMachine } from 'xstate';
export const cases = { accept: ['overridden:app.a#GO[1]'] }; const child = createMachine({ id: 'child', initial: 'busy', states: {
  busy: { on: { END: { guard: () => false, target: 'done' }, WAIT: 'idle' } }, idle: { on: { WORK: 'busy' } }, done: { type: 'final' } } });
export const app = createMachine({ id: 'app', initial: 'a', states: {
  a: { invoke: { src: child, onDone: 'b' }, on: { STAY: {},
    GO: ['a',
      { guard: () => true, target: 'shadowed' }] } },
  b: { on: { NEXT: 'c' } }, c: { on: { NEXT: 'a' } },
  later: { on: { BACK: 'orphan' } },
  shadowed: { on: { NEXT: 'd' } }, d: {},
  first: { on: { NEXT: 'orphan' } }, orphan: { on: { NEXT: 'later' } },
} });`;

it('prints one warning for each cause, and the proved ones first', async () => {
  const folder = appFolder({ 'a.mjs': BLOCKED });
  const { out, code } = await run(folder, 'check', 'a.mjs', '--lines', '--strict');
  expect(out.trimEnd().split('\n')).toEqual([
    'a.mjs:11: error: No run can reach the state app.first: no path of the chart leads there. Not reached behind it: app.orphan, app.later.',
    expect.stringMatching(
      /^a.mjs:3: error: The search did not pass the guard of "child: .* child.done, app.b, app.c.$/,
    ),
  ]);
  expect(code).toBe(1);
  const { warnings, omissions } = JSON.parse((await run(folder, 'check', 'a.mjs', '--json')).out);
  expect(warnings).toEqual([]);
  expect(omissions).toContainEqual(expect.objectContaining({ message: 'No run reached the state app.later.' }));
});

it('reports only proved causes after a bounded search', async () => {
  const { out } = await run(appFolder({ 'a.mjs': BLOCKED }), 'check', 'a.mjs', '--max-events', '1');
  expect(out.match(/^Warning: .{10}/gm)).toEqual(['Warning: No run can']);
  expect(out).toContain('States not reached: app.b, app.c, app.shadowed, app.d, child.done.');
});

it('claims no proof for the default of an initial history state', async () => {
  const text = `import { createMachine } from 'xstate';
export const app = createMachine({ id: 'app', initial: 'a', states: {
  a: { on: { END: 'z', GO: { guard: () => false, target: 'b' } } }, z: {},
  b: { initial: 'last', states: { last: { type: 'history', target: 'x' }, x: {} } } } });`;
  const { out } = await run(appFolder({ 'a.mjs': text }), 'check', 'a.mjs', '--lines');
  expect(out).toMatch(/^a.mjs:3: warning: The search did not pass the guard .* it: app.b.\n$/);
});

it('warns of the declared events that nothing handles, and fails --strict', async () => {
  const folder = appFolder({
    'events.ts': `export type Events =
  | { type: 'GO' | 'mouse.up' | 'SAVED' | 'PING' | 'WAKE' }
  | { type: 'KEEP'; text: string };`,
    'a.ts': `import { emit, fromCallback, sendTo, setup } from 'xstate';
import type { Events } from './events';
const schema = { '~standard': { version: 1, vendor: 'test', validate: () => ({ value: {} }) } };
export const app = setup({ types: { events: {} as Events }, schemas: { events: {
  DROP: schema } } }).createMachine({
  invoke: { id: 'socket', src: fromCallback(() => {}) }, initial: 'a',
  on: { 'mouse.*': {}, GO: { actions: [emit({ type: 'SAVED' }), sendTo('socket', { type: 'PING' })] } },
  states: { a: { always: { guard: ({ event }) => event.type === 'WAKE', target: 'b' } }, b: {} },
});`,
  });
  const { out, code } = await run(folder, 'check', 'a.ts', '--strict');
  expect(out.match(/^Warning: No state .*\n.*/gm)).toEqual([
    'Warning: No state handles the declared event KEEP.\n  at events.ts:3',
    'Warning: No state handles the declared event DROP.\n  at a.ts:5',
  ]);
  expect(code).toBe(1);
});

it('quotes the written name in an error of the engine, also for a folder', async () => {
  const folder = appFolder({
    'rules.ts': 'export const missing = undefined;',
    'a.ts': `import { assign, createMachine } from 'xstate';
import { missing as total } from './rules';
export const app = createMachine({ on: { GO: { actions: assign(() => total()) } } });`,
  });
  expect((await run(folder, 'check', '.', '--no-save')).out).toContain(': total is not a function');
});

it('quotes imports by their written names, except in a generated file', async () => {
  const folder = appFolder({
    'rules.ts': `export enum Level { Low, High }
export const hash = (text = '') => [...text].reduce((sum, each) => sum * 31 + each.charCodeAt(0), 7);
export default 1e3;`,
    'a.ts': `import { setup } from 'xstate';
import LIMIT, { hash as digest, Level } from './rules';
export const app = setup({ types: { events: {} as { type: 'GO'; user?: { name: string } } } }).createMachine({
  initial: 'a', states: { b: {}, a: { on: { GO: { target: 'b',
    guard: ({ event }) => digest(event.user?.name) === LIMIT * 1e9 + Level.High } } } } });`,
  });
  const written = 'digest(event.user?.name) === LIMIT * 1e9 + Level.High';
  const checked = await run(folder, 'check', 'a.ts', '--assumptions');
  expect(checked.out).toContain(written);
  expect(checked.out).not.toMatch(/_rules|default/);
  const generated = await run(folder, 'generate', 'a.ts', '--coverage', 'boundaries', '--out', 'a.test.ts');
  expect(generated.out).toContain(written);
  expect(generated.out).not.toContain('_rules');
  expect(readFileSync(join(folder, 'a.test.ts'), 'utf8')).toContain('_rules.hash');
});
