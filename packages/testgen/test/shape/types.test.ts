/** @module-tag slow */

import { describe, expect, it } from 'vitest';
import { Project } from './project.ts';

const MODULE = 'm.versions.ts';
const OUTDATED = [expect.stringContaining('npx synod shape')];

/** `fields` are those of the context's type, and `initial` those of its value. The input gives all others. */
const machineWith = (fields: string, initial = '', above = '') => `
import { type ActorRefFrom, type AnyStateMachine, setup } from 'xstate';
export type Actor = ActorRefFrom<AnyStateMachine>;
${above}
type Context = { ${fields} };
export const machine = setup({ types: { context: {} as Context, input: {} as any } }).createMachine({
  context: ({ input }) => ({ ...input, ${initial} }),
});`;

type Source = Parameters<typeof machineWith>;

async function change(before: Source, after: Source) {
  const project = new Project({ 'm.ts': machineWith(...before) });
  await project.shape('m.ts');
  expect(project.typeErrorsOf(MODULE)).toEqual([]);
  project.edit({ 'm.ts': machineWith(...after) });
  const typeErrors = project.typeErrorsOf(MODULE);
  return { project, typeErrors, ...(await project.shape('m.ts')) };
}

it('reads back each kind of type, and the type check agrees', async () => {
  const above = `
    enum Level { Low = 'low', High = 'high' }
    enum Rank { First, Second }
    type Id = string & { __brand: 'Id' };
    type Json = string | number | null | Json[] | { [key: string]: Json };
    interface Tree { name: string; children: Tree[]; parent?: Tree }
    class Money { cents = 0; add() {} }
    class Hidden { private secret = 1; shown = this.secret }
    class Row { id = 0 }`;
  const fields = `level: Level; rank: Rank; id: Id; json: Json; tree: Tree; money: Money; hidden: Hidden; row: Row;
    actor?: Actor; error: Error | null; anything: unknown; maybe?: any; list: readonly (string | number)[]; pair: [string, 1n];
    rest: [string, ...number[]]; map: ReadonlyMap<Id, Date>; set: Set<'a' | 'b'>; byNumber: Record<number, boolean>;
    mixed: { a: string } & Record<string, string>; loose: 'a' | (string & {}); template: \`id-\${number}\`; bytes: Uint8Array;
    'with space': true; '*/': "it's"; 0: never[]; empty: {}; object: object; nothing: undefined; plans: Record<Level, number>;
    step: { kind: 'a'; x: number } | { kind: 'b'; y?: string }; partial: Partial<{ a: number }>; void: void`;
  const project = new Project({ 'm.ts': machineWith(fields, '', above) });
  const { notes } = await project.shape('m.ts');
  expect(project.typeErrorsOf(MODULE)).toEqual([]);
  expect(notes).toEqual([expect.stringMatching(/^No change within 'money', 'hidden', 'actor', 'error', 'anything'/)]);
  expect((await project.edit({}).shape('m.ts')).outcome).toBe('current');
});

it('records the types of Temporal, and asks about a change between them', async () => {
  const lib = '/// <reference lib="esnext.temporal" />';
  const source = (type: string) => lib + machineWith(`at: Temporal.${type}; lengths: Temporal.Duration[]`);
  const project = new Project({ 'm.ts': source('Instant') });
  await project.shape('m.ts');
  expect([project.typeErrorsOf(MODULE), (await project.edit({}).shape('m.ts')).outcome]).toEqual([[], 'current']);
  expect(project.edit({ 'm.ts': source('PlainDate') }).typeErrorsOf(MODULE)).toEqual(OUTDATED);
  await project.shape('m.ts');
  expect(project.read(MODULE)).toMatch(/was Temporal.Instant, and is now Temporal.PlainDate/);
});

it('writes a type once, however often it is used', async () => {
  const levels = Array.from({ length: 30 }, (_, at) => `type L${at} = { a: L${at + 1}; b: L${at + 1}[] };`);
  const source = (last: string): Source => ['top: L0', '', `${levels.join('\n')} type L30 = { ${last} };`];
  const { project, outcome } = await change(source('a: number'), source('a: number; b?: string'));
  expect([outcome, project.read(MODULE).length < 5_000]).toEqual(['updated', true]);
});

it.each<[string, Source, Source]>([
  ['the order of fields and members', ["a: 'x' | 'y'; b: number"], ["b: number; a: 'y' | 'x'"]],
  ['the name of a type', ['a: A', '', 'type A = { n: 1 };'], ['a: B', '', 'interface B { n: 1 }']],
  ['an enum in place of its values', ["a: 'x' | 'y'"], ['a: E', '', "enum E { X = 'x', Y = 'y' }"]],
  ['a constant of an existing field', ['a: number', 'a: 1'], ['a: number', 'a: 2']],
  [
    'the keys of a record',
    ['team: Record<string, string>', "team: { ann: 'x' }"],
    ['team: Record<string, string>', "team: { bob: 'x' }"],
  ],
])('ignores %s', async (_, before, after) => {
  expect(await change(before, after)).toMatchObject({ outcome: 'current', typeErrors: [] });
});

describe('without a question', () => {
  it.each<[string, Source, Source, object]>([
    ['an optional field', ['a: 1'], ['a: 1; b?: string'], {}],
    ['a field that may be undefined', ['a: 1'], ['a: 1; b: string | undefined'], {}],
    ['an optional field of an item', ['a: { n: 1 }[]'], ['a: { n: 1; m?: 2 }[]'], {}],
    ['an optional field with a constant', ['a: 1'], ['a: 1; b?: number', 'b: 100'], { b: 100 }],
    [
      'constants of each form',
      ['a: 1'],
      [
        'a: 1; b: number; c: string[]; d: null; e: E; f: Set<number>; g: { h: boolean }',
        'b: -7 * DAY, c: [], d: null, e: E.X, f: new Set([1]), ...rest()',
        "const DAY = 10; enum E { X = 'x' } const G = { h: false }; const rest = () => ({ g: structuredClone(G) });",
      ],
      { b: -70, c: [], d: null, e: 'x', f: new Set([1]), g: { h: false } },
    ],
    [
      'a nested constant',
      ['a: { n: string }', 'a: { n: input.n }'],
      ['a: { n: string; m: 2 }', 'a: { n: input.n, m: 2 }'],
      { 'a.m': 2 },
    ],
  ])('keeps the version for %s', async (_, before, after, defaults) => {
    const { project, ...update } = await change(before, after);
    expect(update).toMatchObject({ outcome: 'updated', version: 1, questions: [], typeErrors: OUTDATED });
    expect(project.typeErrorsOf(MODULE)).toEqual([]);
    expect((await project.load(MODULE)).versions.shapes[1].defaults).toEqual(defaults);
    expect((await project.edit({}).shape('m.ts')).outcome).toBe('current');
  });

  it.each<[string, Source, Source]>([
    ['a removed field', ['a: 1; b: 2'], ['a: 1']],
    ['a removed optional field', ['a: 1; b?: 2'], ['a: 1']],
    ['a further literal', ["a: 'x'"], ["a: 'x' | 'y'"]],
    ['a string in place of literals', ["a: 'x' | 'y'"], ['a: string']],
    ['null', ['a: number'], ['a: number | null']],
    ['a field that becomes optional', ['a: number'], ['a?: number']],
    ['a further variant', ["a: { k: 'x'; n: 1 }"], ["a: { k: 'x'; n: 1 } | { k: 'y' }"]],
  ])('raises the version for %s, which the old code does not expect', async (_, before, after) => {
    const { project, ...update } = await change(before, after);
    expect(update).toMatchObject({ outcome: 'raised', version: 2, questions: [], typeErrors: OUTDATED });
    expect(project.typeErrorsOf(MODULE)).toEqual([]);
    expect((await project.load(MODULE)).versions.migrate).toEqual({ 1: {} });
  });
});

/** The change, the question, its answer, and a context before and after the migration. */
const QUESTIONS: [string, Source, Source, object, string, object, object][] = [
  ['a field from the input', ['a: 1'], ['a: 1; b: string'], { kind: 'new field' }, "'x'", { a: 1 }, { a: 1, b: 'x' }],
  [
    'a field with a default',
    ['a: 1'],
    ['a: 1; b: number', 'b: input.b ?? 100'],
    { kind: 'new field', proposal: '100' },
    '100',
    { a: 1 },
    { a: 1, b: 100 },
  ],
  [
    'a computed field',
    ['a: 1'],
    ['a: 1; at: number', 'at: Date.now()'],
    { kind: 'new field' },
    '0',
    { a: 1 },
    { a: 1, at: 0 },
  ],
  [
    'a variable',
    ['a: 1'],
    ['a: 1; b: number', 'b', 'let b = 1;'],
    { kind: 'new field' },
    '0',
    { a: 1 },
    { a: 1, b: 0 },
  ],
  [
    'a new member of a team',
    ["team: Record<'ann', string>", "team: { ann: 'editor' }"],
    ["team: Record<'ann' | 'bob', string>", "team: { ann: 'editor', bob: 'editor' }"],
    { kind: 'new field', proposal: "'editor'" },
    "'none'",
    { team: { ann: 'x' } },
    { team: { ann: 'x', bob: 'none' } },
  ],
  [
    'a field of an item',
    ['a: { n: 1 }[]'],
    ['a: { n: 1; m: number }[]'],
    { kind: 'new field' },
    'item.n',
    { a: [{ n: 1 }] },
    { a: [{ n: 1, m: 1 }] },
  ],
  [
    "a field of a record's value",
    ['a: Record<string, { n: 1 }>'],
    ['a: Record<string, { n: 1; m: string }>'],
    { kind: 'new field' },
    'key',
    { a: { k: { n: 1 } } },
    { a: { k: { n: 1, m: 'k' } } },
  ],
  [
    'a field of an object that may be null',
    ['a: { n: 1 } | null'],
    ['a: { n: 1; m: 2 } | null'],
    { kind: 'new field' },
    '2',
    { a: null },
    { a: null },
  ],
  [
    'a renaming',
    ['total: number'],
    ['cents: number', 'cents: 0'],
    { kind: 'renamed field' },
    '100 * total',
    { total: 2 },
    { cents: 200 },
  ],
  [
    'a renaming of an optional field',
    ['default?: number'],
    ['b?: number'],
    { kind: 'renamed field' },
    'value',
    { default: 2 },
    { b: 2 },
  ],
  [
    'a nested renaming',
    ["a: { 'zip code': string }"],
    ['a: { zip: string }'],
    { kind: 'renamed field' },
    'value',
    { a: { 'zip code': '1' } },
    { a: { zip: '1' } },
  ],
  [
    'a field that moves out of an object',
    ['a: { hidden: boolean; n: 1 }'],
    ['a: { n: 1 }; isPrivate: boolean', 'isPrivate: false'],
    { kind: 'renamed field', proposal: expect.stringContaining('old.a.hidden') },
    'old.a.hidden',
    { a: { hidden: true, n: 1 } },
    { a: { hidden: true, n: 1 }, isPrivate: true },
  ],
  [
    'a field that moves into an object',
    ['a: { n: 1 }; hidden: boolean', 'a: { n: 1 }'],
    ['a: { n: 1; hidden: boolean }', 'a: { n: 1, hidden: false }'],
    { kind: 'renamed field' },
    'old.hidden',
    { a: { n: 1 }, hidden: true },
    { a: { n: 1, hidden: true }, hidden: true },
  ],
  [
    'a renaming in a list',
    ['a: { n: 1 }[]'],
    ['a: { m: 1 }[]'],
    { kind: 'renamed field' },
    'n',
    { a: [{ n: 1 }] },
    { a: [{ m: 1 }] },
  ],
  [
    'an object in place of a number',
    ['a: number'],
    ['a: { n: number }'],
    { kind: 'changed type' },
    '{ n: old.a }',
    { a: 1 },
    { a: { n: 1 } },
  ],
  [
    'a Date in place of a string',
    ['a: string'],
    ['a: Date'],
    { kind: 'changed type' },
    'new Date(old.a)',
    { a: '2030-01-01' },
    { a: new Date('2030-01-01') },
  ],
  [
    'another literal',
    ["a: 'free' | 'pro'"],
    ["a: 'free' | 'paid'"],
    { kind: 'changed type' },
    "'paid'",
    { a: 'pro' },
    { a: 'paid' },
  ],
  [
    'a type without null',
    ['a: number | null'],
    ['a: number', 'a: 5'],
    { kind: 'changed type', proposal: 'old.a ?? 5' },
    'old.a ?? 5',
    { a: null },
    { a: 5 },
  ],
  [
    'another type of item',
    ['a: number[]'],
    ['a: string[]'],
    { kind: 'changed type' },
    'String(item)',
    { a: [1] },
    { a: ['1'] },
  ],
  [
    'another value of a Map',
    ['a: Map<1, 2>'],
    ['a: Map<1, 3>'],
    { kind: 'changed type' },
    'new Map()',
    { a: new Map([[1, 2]]) },
    { a: new Map() },
  ],
  [
    'a class in place of a number',
    ['a: number'],
    ['a: URL | RegExp'],
    { kind: 'changed type' },
    '/a/',
    { a: 1 },
    { a: /a/ },
  ],
];

it.each(QUESTIONS)('asks about %s', async (_, before, after, question, answer, old, expected) => {
  const { project, ...update } = await change(before, after);
  expect(update).toMatchObject({ outcome: 'raised', questions: [question], typeErrors: OUTDATED });
  expect(project.typeErrorsOf(MODULE)).toContain("Cannot find name 'TODO'.");
  await expect(project.load(MODULE)).rejects.toThrow('Answer each TODO');
  project.answer(MODULE, answer);
  expect(project.typeErrorsOf(MODULE)).toEqual([]);
  const migration = (await project.load(MODULE)).versions.migrate[1];
  expect(migration.context(old)).toEqual(expected);
  expect('adds' in migration).toBe(Object(question).kind === 'new field');
  expect((await project.shape('m.ts')).outcome).toBe('current');
});

it('lets the compiler refuse a wrong answer', async () => {
  const { project } = await change(['a: 1'], ['a: 1; b: string']);
  expect(project.answer(MODULE, 'old.a').typeErrorsOf(MODULE)).toEqual([expect.stringContaining("to type 'string'")]);
});

it('names each new path in adds, also that of a constant', async () => {
  const { project } = await change(['a: { n: 1 }[]'], ['a: { n: 1; m: 2 }[]; tip: number', 'tip: 0']);
  expect((await project.answer(MODULE, '2').load(MODULE)).versions.migrate[1].adds).toEqual(['a.*.m', 'tip']);
});

it('asks about a field that comes back, because sleeping rows still have its old value', async () => {
  const { project } = await change(['a: 1; isPublic: boolean'], ['a: 1']);
  project.edit({ 'm.ts': machineWith('a: 1; isPublic: boolean', 'isPublic: false') });
  expect((await project.shape('m.ts')).questions).toMatchObject([{ text: expect.stringContaining('is back') }]);
  const migration = (await project.answer(MODULE, 'false').load(MODULE)).versions.migrate[2];
  expect([migration.context({ a: 1, isPublic: true }), migration.adds]).toEqual([{ a: 1, isPublic: false }, undefined]);
});

it('requires no field of earlier rows that the initial value shows to be missing', async () => {
  const source = machineWith(
    'draft: { title: string }; limits: { daily: number }; user: { name: string }',
    'draft: {} as never, limits: { daily: 1 }',
  );
  const project = new Project({ 'm.ts': source });
  await project.shape('m.ts');
  const { fields } = (await project.load(MODULE)).versions.shapes[1];
  expect(fields).toEqual({ draft: {}, limits: { daily: 'number' }, user: 'object' });
});

it('writes no value that the source does not show', async () => {
  process.env.SHAPE_TEST_KEY = 'hunter2';
  const source = `import { createMachine } from 'xstate'; declare const process: any;
    export const machine = createMachine({ context: { key: process.env.SHAPE_TEST_KEY as string } });`;
  const { text } = await new Project({ 'm.ts': source }).shape('m.ts').finally(() => delete process.env.SHAPE_TEST_KEY);
  expect(text).toContain('key: string');
  expect(text).not.toContain('hunter2');
});

describe('the source of the types', () => {
  const IMPORTS =
    "import { createMachine, setup } from 'xstate'; import * as v from 'valibot'; void [createMachine, setup, v];";
  const sources: [string, string, (field: string) => string][] = [
    [
      'JSDoc',
      'm.js',
      (field) =>
        `setup({ types: { context: /** @type {{ ${field}: number }} */ ({}) } }).createMachine({ context: ({ input }) => Object(input) })`,
    ],
    [
      'a schema in JavaScript',
      'm.js',
      (field) =>
        `setup({ schemas: { context: v.object({ ${field}: v.number() }) } }).createMachine({ context: ({ input }) => Object(input) })`,
    ],
    [
      'a schema beside an inferred type',
      'm.ts',
      (field) =>
        `createMachine({ schemas: { context: v.object({ list: v.array(v.object({ ${field}: v.number() })) }) }, context: { list: [] } })`,
    ],
    ['an object', 'm.js', (field) => `createMachine({ context: { ${field}: 0, user: null, list: [] } })`],
    [
      'an object under setup',
      'm.ts',
      (field) => `setup({}).createMachine({ context: { ${field}: 0, user: null, list: [] } })`,
    ],
    [
      'a function that returns a literal',
      'm.mjs',
      (field) => `createMachine({ context: ({ input }) => ({ ${field}: Object(input).a, count: 0 }) })`,
    ],
    [
      'a factory',
      'm.ts',
      (field) =>
        `() => setup({ types: { context: {} as { ${field}: 1 } } }).createMachine({ context: { ${field}: 1 } }).provide({})`,
    ],
  ];

  it.each(sources)('may be %s', async (_, file, machineOf) => {
    const module = file.replace('.', '.versions.');
    const project = new Project({ [file]: `${IMPORTS} export const machine = ${machineOf('total')};` });
    await project.shape(`${file}#machine`);
    expect(project.typeErrorsOf(module)).toEqual([]);
    project.edit({ [file]: `${IMPORTS} export const machine = ${machineOf('cents')};` });
    expect((await project.shape(module)).questions).toMatchObject([{ kind: 'renamed field' }]);
    expect(project.answer(module, 'total').typeErrorsOf(module)).toEqual([]);
    expect((await project.load(module)).versions.version).toBe(2);
    expect((await project.shape(module)).outcome).toBe('current');
  });

  it.each([
    [
      'a spread of an untyped input',
      'm.js',
      'createMachine({ id: "m", context: ({ input }) => ({ count: 0, ...input }) })',
      'Nothing gives the fields of the context of "m"',
    ],
    [
      'an untyped input',
      'm.ts',
      'createMachine({ id: "m", context: ({ input }: any) => input })',
      'Nothing gives the fields of the context of "m"',
    ],
    [
      'a missing package',
      'm.ts',
      "setup({ types: { context: {} as { user: import('missing').User } } }).createMachine({ context: {} as never })",
      'cannot resolve',
    ],
  ])('may not be %s', async (_, file, machine, text) => {
    const project = new Project({ [file]: `${IMPORTS} export const machine = ${machine};` });
    await expect(project.shape(file)).rejects.toMatchObject({
      code: 'SHAPE_UNREADABLE',
      message: expect.stringContaining(text),
    });
  });
});

it('keeps a migration valid when its version gains a constant', async () => {
  const { project } = await change(['total: number; a: { n: 1 }'], ['cents: number; a: { n: 1 }']);
  project.answer(MODULE, '100 * total');
  const later: Source[] = [
    ['cents: number; a: { n: 1 }; tip: number', 'tip: 0'],
    ['cents: number; a: { n: 1; m: 2 }; tip: number', 'tip: 0, a: { n: 1, m: 2 }'],
  ];
  for (const source of later) {
    expect(await project.edit({ 'm.ts': machineWith(...source) }).shape('m.ts')).toMatchObject({ outcome: 'updated' });
    expect(project.typeErrorsOf(MODULE)).toEqual([]);
  }
  project.edit({ [MODULE]: project.read(MODULE).replace('100 * total', 'String(total)') });
  expect(project.typeErrorsOf(MODULE)).toEqual([expect.stringContaining("'string' is not assignable")]);
});

it.each<[string, Source, string[]]>([
  [
    'asks if a field of the same type goes',
    ['name: string; cents: number', 'cents: 0'],
    ['old.total (if renamed), or old.cents (if unrelated)'],
  ],
  ['asks nothing if a field of another type goes', ['total: number; cents: number', 'cents: 0'], []],
])('after a new constant, %s', async (_, last, proposals) => {
  const { project } = await change(
    ['name: string; total: number'],
    ['name: string; total: number; cents: number', 'cents: 0'],
  );
  const { questions } = await project.edit({ 'm.ts': machineWith(...last) }).shape('m.ts');
  expect(questions.map(({ proposal }) => proposal)).toEqual(proposals);
  expect(project.answer(MODULE, 'old.total').typeErrorsOf(MODULE)).toEqual([]);
});
