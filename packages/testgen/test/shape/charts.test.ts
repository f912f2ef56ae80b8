/** @module-tag slow */

import type { Versions } from '@synod/statechart/internal/host';
import { expect, it } from 'vitest';
import { checkUpgrade } from '../../src/index.ts';
import { Project } from './project.ts';

const MODULE = 'm.versions.ts';

/** The machine begins in `a`. */
const machineWith = (states: string, settings = '', above = '') => `
import { fromPromise, raise, setup } from 'xstate';
const work = fromPromise(async () => {});
void [raise, work];
${above}
export const machine = setup({ ${settings} }).createMachine({ id: 'm', initial: 'a', states: { ${states} } });`;

type Source = Parameters<typeof machineWith>;

async function change(before: Source, after: Source) {
  const project = new Project({ 'm.ts': machineWith(...before), 'old.ts': machineWith(...before) });
  await project.shape('m.ts');
  expect(project.typeErrorsOf(MODULE)).toEqual([]);
  const update = await project.edit({ 'm.ts': machineWith(...after) }).shape('m.ts');
  return { project, ...update, needsWake: update.notes.some((note) => note.includes('wake(id)')) };
}

/** Restores each snapshot of the old machine in the new one. */
async function restoreAll(project: Project) {
  const [old, next, { versions }] = await Promise.all(['old.ts', 'm.ts', MODULE].map((file) => project.load(file)));
  expect(checkUpgrade(old.machine, next.machine, versions as Versions).snapshots).toBeGreaterThan(0);
}

const GO = "a: { on: { GO: 'b' } }";

it.each<[string, Source, Source, string, boolean]>([
  [
    'a guard and an action',
    [`${GO}, b: {}`],
    ["a: { on: { GO: { target: 'b', guard: () => true, actions() {} } } }, b: {}"],
    'current',
    false,
  ],
  [
    'the value of a named delay',
    ['a: { after: { wait: {} } }', 'delays: { wait: 1 }'],
    ['a: { after: { wait: {} } }', 'delays: { wait: 2 }'],
    'current',
    false,
  ],
  ['a removed event', [`${GO}, b: { on: { BACK: 'a' } }`], [`${GO}, b: {}`], 'updated', false],
  [
    'a removed state that always leaves',
    [`${GO}, b: { always: 'c' }, c: {}`],
    ["a: { on: { GO: 'c' } }, c: {}"],
    'updated',
    false,
  ],
  [
    'a new eventless transition',
    [`${GO}, b: {}`],
    [`${GO}, b: { always: { guard: () => false, target: 'a' } }`],
    'updated',
    true,
  ],
  ['a new event', [`${GO}, b: {}`], [`${GO}, b: { on: { BACK: 'a' } }`], 'raised', false],
  [
    'a new state with a timer',
    [`${GO}, b: {}`],
    [`${GO}, b: { on: { GO: 'c' } }, c: { after: { 5: 'a' } }`],
    'raised',
    false,
  ],
  ['a new timer', [`${GO}, b: {}`], [`${GO}, b: { after: { 5: 'a' } }`], 'raised', true],
  ['a new invoke', [`${GO}, b: {}`], [`${GO}, b: { invoke: { src: work } }`], 'raised', true],
  [
    'new substates',
    [`${GO}, b: {}`],
    [`${GO}, b: { initial: 'x', states: { x: { after: { 5: {} } } } }`],
    'raised',
    true,
  ],
  [
    'a new region',
    ["a: { type: 'parallel', states: { x: {} } }"],
    ["a: { type: 'parallel', states: { x: {}, y: {} } }"],
    'raised',
    false,
  ],
  [
    'another id of a state',
    ["a: { id: 'one', after: { 5: {} } }"],
    ["a: { id: 'two', after: { 5: {} } }"],
    'raised',
    false,
  ],
  [
    'a removed id of a state',
    ["a: { id: 'one', invoke: { src: work } }"],
    ['a: { invoke: { src: work } }'],
    'raised',
    false,
  ],
])('asks nothing about %s', async (_, before, after, outcome, needsWake) => {
  const { project, ...update } = await change(before, after);
  expect(update).toMatchObject({ outcome, questions: [], needsWake });
  expect(project.typeErrorsOf(MODULE)).toEqual([]);
  await restoreAll(project);
});

const REGION = (name: string) =>
  `${name}: { initial: 'open', states: { open: { on: { ${name}: 'ok' } }, ok: { type: 'final' } } }`;
const NESTED = "{ initial: 'x', states: { x: { on: { GO: 'y' } }, y: {} } }";
const withChild = (states: string, context = '{ a: 1 }'): Source => [
  "a: { invoke: { src: 'child' } }",
  'actors: { child }',
  `const child = setup({ types: { context: {} as ${context} } }).createMachine({ context: ({ input }) => ({ a: 1, ...Object(input) }), initial: '${states}', states: { ${states}: {} } });`,
];
const withInput = (type: string): Source => [
  "a: { invoke: { src: 'charge', input: { cents: 1 } as never } }",
  `actors: { charge: fromPromise(async (_: { input: ${type} }) => {}) }`,
];
const withEvent = (type: string, fields: string, value: string): Source => [
  `a: { entry: raise({ type: '${type}', ${value} }, { delay: 5 }), on: { ${type}: {} } }`,
  `types: { events: {} as { type: '${type}'; ${fields} } }`,
];

/** An answer is the proposal, unless the row has another. */
it.each<[string, Source, Source, [kind: string, proposal?: string | undefined, answer?: string][]]>([
  [
    'a renamed state',
    [`${GO}, b: { after: { 5: 'a' }, invoke: { src: work } }`],
    ["a: { on: { GO: 'c' } }, c: { after: { 5: 'a' }, invoke: { src: work } }"],
    [['state', "'c'"]],
  ],
  [
    'a renamed state with substates',
    [`${GO}, b: ${NESTED}`],
    [`a: { on: { GO: 'c' } }, c: ${NESTED}, d: {}`],
    [['state', "'c'"]],
  ],
  [
    'a moved state',
    [`${GO}, b: {}`],
    ["a: { on: { GO: 'c' } }, c: { initial: 'b', states: { b: {} } }"],
    [['state', "'c.b'"]],
  ],
  [
    'each leaf of a removed state',
    [`${GO}, b: ${NESTED}`],
    ['a: { on: { GO: {} } }'],
    [
      ['state', undefined, "'a'"],
      ['state', undefined, "() => 'a'"],
    ],
  ],
  [
    'a removed region',
    [`a: { type: 'parallel', states: { ${REGION('x')}, ${REGION('y')} } }`],
    [`a: { type: 'parallel', states: { ${REGION('x')} } }`],
    [
      ['state', "'a'"],
      ['state', "'a'"],
    ],
  ],
  ['a state that has become final', [`${GO}, b: {}`], [`${GO}, b: { type: 'final' }`], [['state', undefined, "'a'"]]],
  ['a state that is now left at once', [`${GO}, b: {}`], [`${GO}, b: { always: 'a' }`], [['state', "'b'"]]],
  ['a changed delay', ['a: { after: { 5: {} } }'], ['a: { after: { 9: {} } }'], [['timer', '9']]],
  [
    'a delay that has got a name',
    ['a: { after: { 5: {} } }'],
    ['a: { after: { wait: {} } }', 'delays: { wait: 5 }'],
    [['timer', "'wait'"]],
  ],
  ['a removed timer', ['a: { after: { 5: {} } }'], ['a: {}'], [['timer', 'null']]],
  ['a removed invoke', ['a: { invoke: { src: work } }'], ['a: {}'], [['invoke', 'null']]],
  [
    'a renamed actor',
    ["a: { invoke: { src: 'one' } }", 'actors: { one: work }'],
    ["a: { invoke: { src: 'two' } }", 'actors: { two: work }'],
    [['invoke', "'0.m.a'"]],
  ],
  [
    'an invoke that has got an id',
    ["a: { invoke: { src: 'work' } }", 'actors: { work }'],
    ["a: { invoke: { src: 'work', id: 'job' } }", 'actors: { work }'],
    [['invoke', "'job'"]],
  ],
  [
    'a further inline invoke',
    ['a: { invoke: { src: work } }'],
    ['a: { invoke: [{ src: work }, { src: work }] }'],
    [['invoke', "'0.m.a'"]],
  ],
  [
    'an actor that may have been spawned',
    ['a: {}', 'actors: { one: work }'],
    ['a: {}', 'actors: { two: work }'],
    [['invoke', undefined, "'two'"]],
  ],
  ['a state of a child', withChild('x'), withChild('y'), [['state', "'y'"]]],
  ['the context of a child', withChild('x'), withChild('x', '{ a: 1; b: 2 }'), [['new field', undefined, '2']]],
  [
    'the input of a promise',
    withInput('{ cents: 1 }'),
    withInput('{ cents: 1; key: string }'),
    [['new field', undefined, "'k'"]],
  ],
  [
    'a field of a delayed event',
    withEvent('RING', 'n: 1', 'n: 1'),
    withEvent('RING', 'n: 2', 'n: 2'),
    [['changed type', undefined, '2']],
  ],
  ['a renamed delayed event', withEvent('RING', '', ''), withEvent('CALL', '', ''), [['event', '(old) => old']]],
])('asks about %s, and each snapshot restores after the answers', async (_, before, after, expected) => {
  const { project, questions } = await change(before, after);
  expect(questions.map(({ kind, proposal }) => [kind, proposal])).toEqual(
    expected.map(([kind, proposal]) => [kind, proposal]),
  );
  project.answer(MODULE, ...expected.map(([, proposal, answer]) => (answer ?? proposal) as string));
  expect(project.typeErrorsOf(MODULE)).toEqual([]);
  await restoreAll(project);
});

it.each<[string, Source, Source]>([
  ['a state', ['a: {}'], ['a: {}, b: {}']],
  ['an event', withEvent('RING', 'n: 1', 'n: 1'), withEvent('RING', 'n: 1; m?: 2', 'n: 1')],
  ['the input', ['a: {}', 'types: { input: {} as { a: 1 } }'], ['a: {}', 'types: { input: {} as { b: 1 } }']],
  ['the context of a child', withChild('x'), withChild('x', '{ a: 1; b?: 2 }')],
  ['the input of a promise', withInput('{ cents: 1 }'), withInput('{ cents: 2 }')],
])("fails the app's type check after a change of %s", async (_, before, after) => {
  const project = new Project({ 'm.ts': machineWith(...before) });
  await project.shape('m.ts');
  expect(project.edit({ 'm.ts': machineWith(...after) }).typeErrorsOf(MODULE)).toEqual([
    expect.stringContaining('npx synod shape'),
  ]);
});

it.each<[string, Source, boolean]>([
  ['keeps its timer', ["a: { on: { GO: 'c' } }, c: { after: { 5: 'a' } }"], false],
  ['gains a timer', ["a: { on: { GO: 'c' } }, c: { after: { 3: {}, 5: 'a' } }"], true],
])('tells whether rows need a wake if a renamed state %s', async (_, after, needsWake) => {
  expect(await change([`${GO}, b: { after: { 5: 'a' } }`], after)).toMatchObject({ needsWake });
});

it('lets the compiler refuse a state that the machine lacks', async () => {
  const { project } = await change([`${GO}, b: {}`], ['a: { on: { GO: {} } }']);
  expect(project.answer(MODULE, "'b'").typeErrorsOf(MODULE)).toEqual([expect.stringContaining('"b"')]);
});

it('reminds of stored messages if the type of an event changes', async () => {
  const withType = (type: string): Source => [
    'a: { on: { PAY: {} } }',
    `types: { events: {} as { type: 'PAY'; n: ${type} } }`,
  ];
  const update = await change(withType('number'), withType('string'));
  expect(update).toMatchObject({
    outcome: 'raised',
    questions: [],
    notes: [expect.stringContaining("the event 'PAY'")],
  });
});

it('gives an inline child the constant of its new field', async () => {
  const withField = (type: string, value: string): Source => [
    `a: { invoke: [{ src: work }, { src: setup({ types: { context: {} as { ${type} } } }).createMachine({ context: () => ({ ${value} }) }) }] }`,
  ];
  const { project, outcome } = await change(withField('a: 1', 'a: 1'), withField('a: 1; b: 2', 'a: 1, b: 2'));
  const { children } = (await project.load(MODULE)).versions.shapes[1];
  expect([outcome, children['xstate.invoke.1.m.a'].defaults]).toEqual(['updated', { a: 1, b: 2 }]);
});
