/** @module-tag slow */

import { readFileSync } from 'node:fs';
import { appFolder } from '@synod/test-support/app-folder';
import { expect, it } from 'vitest';
import type { AppProperty } from '../../src/app/model/options.ts';
import { searchLoadedMachine } from '../../src/findings/findings.ts';
import { loadMachine } from '../../src/load/machine.ts';

const IMPORT = "import { assign, createMachine, fromPromise, sendParent, sendTo } from 'xstate';\n";
const properties: AppProperty[] = [
  { name: 'Never bad', kind: 'always', holds: ({ value }) => value !== 'bad' },
  { name: 'Leaves', kind: 'leadsTo', when: ({ value }) => String(value).startsWith('stuck'), holds: () => false },
  { name: 'Small', kind: 'always', holds: ({ actors }) => actors.every(({ context }) => !Object(context).big) },
  { name: 'No x', kind: 'always', holds: ({ value }) => !JSON.stringify(value).includes('"x"') },
];
const regions = (one: string, two: string) => `a: { type: 'parallel', states: {${one}, ${two}} }`;

it.each([
  ['a transition', "a: { on: {\nGO: [{ guard: ({ context }) => context.no },\n{ target: 'bad' }, // here\n] } }", ''],
  ['a timer', "a: { after: {\n200: 'a',\n100: 'bad', // here\n} }", ''],
  [
    'a result',
    "a: { invoke: { src: part, onError: { target: 'a', reenter: true },\nonDone: 'bad', // here\n} }",
    'fromPromise(async () => {})',
  ],
  ['an invocation without onError', 'a: {\ninvoke: { // here\nsrc: part } }', 'fromPromise(() => fetch(url))'],
  ['a stuck state', "a: { on: { GO: 'stuck' } },\nstuck: {} // here", ''],
  ['a missing actor', "a: { on: {\nGO: { actions: sendTo('gone', { type: 'X' }) } // here\n} }", ''],
  [
    'a loop',
    "a: { on: { GO: 'b' } }, b: {\nalways: { target: 'b', reenter: true, actions: assign({}) } // here\n}",
    '',
  ],
  ['computed keys', "[part.a]: { on: { STAY: {},\n[part.go]: 'bad' // here\n} }", "{ a: 'a', go: 'GO' }"],
  ['a state of another file', '...part', "{ a: { on: {\nGO: 'bad' // here\n} } }"],
  [
    'code that throws',
    'a: { on: { GO: { actions: assign(() => part()) } } }',
    "() => {\nthrow new Error('no'); // here\n}",
  ],
  [
    'a child',
    'a: { invoke: { src: part } }',
    "createMachine({ id: 'child',\ninvoke: { src: fromPromise(() => fetch(url)) } // here\n})",
  ],
  [
    'the region that sets the value',
    regions(
      'p: { on: { GO: { actions: assign({ seen: 1 }) } } }',
      '\nq: { on: { GO: { actions: assign(() => ({ big: 1 })) } } } // here\n',
    ),
    '',
  ],
  [
    'the region that enters the state',
    regions(
      "\np: { initial: 'i', states: { i: { on: { GO: 'j' } }, j: {} } }",
      "\nq: { initial: 'i', states: { i: { on: { GO: 'x' } }, x: {} } } // here\n, r: { on: { GO: {} } }",
    ),
    '',
  ],
  [
    'the state around two transitions that may both set the value',
    regions(
      '// here\np: { on: { GO: { actions: assign(() => ({ seen: 1 })) } } }',
      '\nq: { on: { GO: { actions: assign(() => ({ big: 1 })) } } }',
    ),
    '',
  ],
  [
    'the transition of a chain that enters the state',
    `a: { on: { GO: 'b' } },
    b: { always: 'x' }, // here
    x: { initial: 'i', states: { i: { always: 'j' }, j: {} } }`,
    '',
  ],
  [
    'the entry of a child that sets the value',
    'a: { invoke: { src: part }, on: { FREE: { actions: assign({ seen: 1 }) } } }',
    `createMachine({ id: 'child', initial: 'i', states: { i: { after: { 5: 'j' } }, j: {
      entry: [assign({ big: 1 }), sendParent({ type: 'FREE' })] // here
    } } })`,
  ],
  [
    'the transition that sends to a child that has ended',
    `a: { entry: assign({ child: ({ spawn }) => spawn(part, { id: 'c' }) }), on: {
      'xstate.done.actor.c': { actions: sendTo(({ context }) => context.child, { type: 'X' }) } // here
    } }`,
    "createMachine({ id: 'child', initial: 'i', states: { i: { after: { 5: 'j' } }, j: { type: 'final' } } })",
  ],
])('names the line of %s', async (_, states, part) => {
  const folder = appFolder({
    'index.ts': "export * from './app';",
    'part.ts': `${IMPORT}export const part = ${part || 0};`,
    'app.ts': `${IMPORT}import { part } from './part';
      interface Removed {
        by: 'the compiler';
      }
      export const similar = createMachine({ initial: 'a', states: { a: {}, bad: {} } });
      const config = { initial: 'a', states: { bad: {},\n${states}\n} } as const;
      export const app = createMachine(config);`,
  });
  const { machine, file: module, name } = await loadMachine(`${folder}/index.ts#app`);
  const { failures } = await searchLoadedMachine(machine, { module, name }, { properties });
  const lines = failures.map(({ file, line }) => readFileSync(file, 'utf8').split('\n')[line - 1]);
  expect(lines).toEqual([expect.stringContaining('// here')]);
});

it('names the guard that keeps one of several regions stuck', async () => {
  const folder = appFolder({
    'app.ts': `${IMPORT}export const app = createMachine({ type: 'parallel', context: { late: false }, states: {
      flow: { initial: 'failed', states: { booked: {},
        failed: { on: { RETRY: { guard: ({ context }) => !context.late, target: 'booked' } } } } }, // here
      banner: { initial: 'off', states: { off: { after: { 5: { target: 'on', actions: assign({ late: true }) } } }, on: {} } },
    } });`,
  });
  const { machine, file: module, name } = await loadMachine(`${folder}/app.ts`);
  const canBook = {
    name: 'Can book',
    kind: 'eventually',
    holds: (state: { matches(value: { flow: string }): boolean }) => state.matches({ flow: 'booked' }),
  } as const;
  const { failures } = await searchLoadedMachine(machine, { module, name }, { properties: [canBook] });
  const lines = failures.map(({ file, line }) => readFileSync(file, 'utf8').split('\n')[line - 1]);
  expect(lines).toEqual([expect.stringContaining('// here')]);
});
