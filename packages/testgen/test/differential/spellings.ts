// One random function in several equivalent spellings. It does something with each row of a table in the context.
import { streamOf } from '@synod/protocol';
import * as xstate from 'xstate';
import { type AppProperty, searchMachine } from '../../src/index.ts';
import { cycle, keysOf } from './plan.ts';

/** Ways to put the field `$` of the context into the variable `table`. */
const TABLES = [
  'const table = context.$;',
  'const { $: table } = context;',
  'let table; table = context?.["$"];',
  'const { ...all } = context, table = all.$;',
  'const table = field(context, "$");',
  'const [table] = [context].map((each) => each.$);',
  'const table = { ...context.$ };',
  'const table = Object.assign({}, context.$);',
  'const table = Object.fromEntries(Object.entries(context.$));',
];

/** Ways to run the statement `$` for each `row` of `table`. */
const LOOPS = [
  '{ const row = table.a; $ } { const { b: row } = table; $ }',
  'for (const id in table) { const row = table[id]; $ }',
  'for (const row of Object.values(table)) { $ }',
  'for (const [, row] of Object.entries(table)) { $ }',
  'Object.values(table).forEach((row) => { $ });',
  'Object.keys(table).map((id) => table[id]).filter(Boolean).forEach(function (row) { $ });',
  'for (let at = 0, rows = Object.values(table); at < rows.length; at++) { const row = rows[at]; $ }',
  'const rows = Object.values(table); while (rows.length > 0) { const row = rows.pop(); $ }',
  'for (const row of new Set(Object.values(table))) { $ }',
  'new Map(Object.entries(table)).forEach((row) => { $ });',
  'for (const row of [].concat(Object.values(table))) { $ }',
  'eachRow(table, (row) => { $ });',
];

/** Ways to do something with a `row` and the number `$`. */
const STATEMENTS = {
  write: [
    'row.n = $;',
    'const alias = row; alias["n"] = $;',
    '[row.n] = [$];',
    '({ n: row.n } = { n: $ });',
    'Object.assign(row, { n: $ });',
    'Reflect.set(row, "n", $);',
    'put(row, "n", $);',
    'tools.put(row, "n", $);',
    'put.call(null, row, "n", $);',
  ],
  send: [
    'if (row.n < $) self.send({ type: "BAD" });',
    'const to = self; row.n < $ && to.send({ type: "BAD" });',
    'if (row.n < $) tell(self);',
    'if (row.n < $) [self].forEach(tell);',
  ],
  count: ['outer.n = row.n + $;', 'put(outer, "n", row.n + $);', 'Object.assign(outer, { n: row.n + $ });'],
};

/** Ways to define `run` with the body `$`. */
const FUNCTIONS = [
  'const run = ({ context, self }) => { $ };',
  'function run(args) { const { context, self } = args; $ }',
  'const helper = (context, self) => { $ }, run = (args) => helper(args.context, args.self);',
  'const service = { act({ context, self }) { $ } }, run = (args) => service.act(args);',
];

/** The states in which a machine calls `run`, and whether a check runs it there. */
export const ROLES = {
  action: ['write', 'entry: run', true],
  assignment: ['write', 'entry: xstate.assign((args) => { run(args); return {}; })', true],
  enqueueActions: ['write', 'entry: enqueueActions(run)', true],
  'action with an effect': ['write', 'entry: (args) => { run(args); effect(); }', false],
  'enqueued action': ['write', 'entry: enqueueActions(({ enqueue }) => enqueue(run))', false],
  callback: [
    'write',
    'invoke: { src: fromCallback(({ input }) => run(input)), input: ({ context }) => ({ context }) }',
    false,
  ],
  sender: ['send', 'entry: run', true],
  'sender with an effect': ['send', 'entry: (args) => { run(args); effect(); }', false],
  'outer state': ['count', 'entry: run', false],
} as const;

const HELPERS = `
  const { createMachine, enqueueActions, fromCallback } = xstate;
  const field = (object, key) => object[key];
  const put = (object, key, value) => { object[key] = value; };
  const eachRow = (table, visit) => { for (const id of Object.keys(table)) visit(table[id]); };
  const tell = (actor) => actor.send({ type: 'BAD' });
  const newTable = () => ({ a: { n: 0 }, b: { n: 0 } });
  const tools = { put }, outer = { n: 0 }, effect = (() => {}).bind(null);`;

/** Names that functions of XState, Synod, JavaScript and popular packages have. */
export const MISLEADING_NAMES = [
  ...'createId nanoid v4 randomUUID forwardTo sendTo sendParent sendToEntity raise assign log fromPromise'.split(' '),
  ...'assertEvent callerOf __name send get add map then once on subscribe entry structuredClone'.split(' '),
];

const FUNCTION_NAMES = /\b(field|put|eachRow|tell|helper|act)\b/g;

export function randomSpellings(seed: number) {
  const random = streamOf(seed, 'spellings');
  const role = cycle(keysOf(ROLES), seed);
  const table = random.pick(['read', 'read', 'unread']);
  const number = random.pick(['0', '1', '1']);
  const fill = (templates: readonly string[], part: string) => random.pick(templates).replaceAll('$', () => part);
  const spell = () => fill(FUNCTIONS, fill(TABLES, table) + fill(LOOPS, fill(STATEMENTS[ROLES[role][0]], number)));
  const renamed = (code: string) => {
    const names = new Map<string, string>();
    for (const name of new Set(code.match(FUNCTION_NAMES)))
      names.set(name, random.pick(MISLEADING_NAMES.filter((each) => ![...names.values()].includes(each))));
    return code.replace(FUNCTION_NAMES, (name) => names.get(name) ?? name);
  };
  const [first = '', ...others] = Array.from({ length: 4 }, () => HELPERS + spell());
  return { role, spellings: [first, ...others.map(renamed)] };
}

function machineOf(spelling: string, state: string): xstate.AnyStateMachine {
  const config = `{
    context: () => ({ read: newTable(), unread: newTable() }), initial: 'idle', on: { BAD: '.bad' },
    states: { idle: { on: { GO: 'busy' } }, bad: {},
      busy: { ${state}, on: { GO: { guard: ({ context }) => context.read.b.n + outer.n > 0, target: 'bad' } } } } }`;
  return new Function('xstate', `'use strict'; ${spelling} return createMachine(${config});`)(xstate);
}

const NEVER_BAD: AppProperty = { name: 'Never bad', kind: 'always', holds: ({ value }) => value !== 'bad' };

export async function compareSpellings({ role, spellings }: ReturnType<typeof randomSpellings>) {
  const [, state, isRun] = ROLES[role];
  const verdicts: string[] = [];
  const faults: string[] = [];
  for (const spelling of spellings) {
    const actor = xstate.createActor(machineOf(spelling, state)).start();
    for (const type of ['GO', 'GO']) actor.send({ type });
    const real = actor.getSnapshot().value === 'bad' ? 'violated' : 'holds';
    const { verdict, gaps } = await searchMachine(machineOf(spelling, state), {
      properties: [NEVER_BAD],
      outside: ['GO'],
    });
    if (verdict !== real && (isRun || verdict !== 'unknown'))
      faults.push(`${verdict}, not ${real}: ${spelling} ${gaps}`);
    verdicts.push(verdict);
  }
  if (new Set(verdicts).size > 1) faults.push(`The verdicts differ: ${verdicts}`);
  return { faults, covered: [role, ...verdicts] };
}
