// Random source code in which a number from 0 to 2 flows from field `x` to field `y`, and from there to a guard.
// A check that overlooks one link of the chain merges states with different futures. In each template, `$` is the hole.
import type { streamOf } from '@synod/protocol';
import * as xstate from 'xstate';
import { type DataKind, PAUSE_MS } from './data.ts';

const SOURCES = {
  counter: '($ + 1) % 3',
  coin: '(Math.random() < 0.5 ? 2 : 0)',
  clock: `(Date.now() - context.since >= ${PAUSE_MS} ? 2 : 0)`,
};

/** How a field holds its number, and how to get it back. */
const CONTAINERS = [
  ['$', '$'],
  ['{ n: $, other: 1 }', '$.n'],
  ['[{ n: 0 }, { n: $ }]', '$.at(-1).n'],
  ['[{ id: 1, n: $ }]', '$.find(({ id }) => id === 1).n'],
  ['[7, 7].slice(0, $)', '$.length'],
  ['{ [$]: true }', 'Number(Object.keys($)[0])'],
  ['[{}, { a: undefined }, { b: undefined }][$]', '((o) => ("b" in o ? 2 : "a" in o ? 1 : 0))($)'],
  ['[undefined, null, {}][$]', '((o) => (o ? 2 : o === null ? 1 : 0))($)'],
  ['["", 0, {}][$]', '["string", "number", "object"].indexOf(typeof $)'],
  ['new Map([["n", $]])', '$.get("n")'],
  ['new Date($)', '+$'],
  ['new Box($)', '$.content'],
  ['constant($)', '$()'],
  ['TWINS[$]', 'TWINS.indexOf($)'],
  ['((n, all = [{}, {}, {}]) => ({ all, one: all[n] }))($)', '((o) => o.all.findIndex((each) => each === o.one))($)'],
  ['{ n: $, read() { return this.n; } }', '$.read()'],
  ['{ a: { n: 0 }, b: { n: $ } }', 'Object.values($).reduce((sum, { n }) => sum + n, 0)'],
] as const;

/** Ways to read the field with the name `$`. */
const READS = [
  'context.$',
  'context?.["$"]',
  'field(context, "$")',
  '({ ...context }).$',
  '(({ since, ...rest }) => rest.$)(context)',
  '(({ $: alias }) => alias)(context)',
  'Object.assign({}, context).$',
  '[context].map((each) => each.$)[0]',
  'Object.entries(context).find(([key]) => key === "$")[1]',
  '(() => { for (const key in context) if (key === "$") return context[key]; })()',
  '(function () { return this.$; }).call(context)',
  '(function () { return arguments[0].$; })(context)',
  'Reflect.get(context, "$")',
];

const body = (code: string) => `((n) => { ${code} })($)`;

/** Expressions that return their number. */
const COPIES = [
  '$',
  '[0, 1, 2][$]',
  'JSON.parse(JSON.stringify({ n: $ })).n',
  '"a".repeat($).length',
  'Math.max(...[0, $])',
  'countDown($)',
  '[() => 0, () => 1, () => 2][$]()',
  'field.bind(null, [0, 1, 2])($)',
  body('if (n === 0) return 0; if (n === 1) return 1; return 2;'),
  body('let m = 0; switch (n) { case 2: m++; case 1: m++; } return m;'),
  body('let m = 0; while (m < n) m++; return m;'),
  body('let m = 0; for (const i of [0, 1]) { if (i === n) break; m++; } return m;'),
  body('let m = 0; n > 0 && m++; n < 2 || m++; return m;'),
  body('let m = 0; const add = () => m++; [1, 1].slice(0, n).forEach(add); return m;'),
  body('const a = { m: 0 }; const b = a; b.m = n; return a.m;'),
  body('const a = {}; put(a, "m", n); return a.m;'),
  body('const all = []; if (n > 0) all.push(1); if (n > 1) all.push(1); return all.length;'),
  body('const all = new Set(); if (n > 0) all.add(1); if (n > 1) all.add(2); return all.size;'),
  body('const a = { p: 1, q: 1 }; if (n < 2) delete a.p; if (n < 1) delete a.q; return Object.keys(a).length;'),
  body('try { throw n; } catch (m) { return m; }'),
  body('let m = 0; try { [null, {}, {}][n].a; m = 1; [null, null, {}][n].a; m = 2; } catch {} return m;'),
  body('return [0, 1].filter((i) => i < n).length;'),
  body('return [0, 1, 2].sort((a, b) => (b === n) - (a === n))[0];'),
  body('return { m: 0, ...(n > 0 && { m: 1 }), ...(n > 1 ? { m: 2 } : {}) }.m;'),
  body('const { m = 2 } = [{ m: 0 }, { m: 1 }, {}][n]; return m;'),
  body('let a = 0, b = 0; for (let i = 0; i < 2; i++) [a, b] = [b, n]; return a;'),
  body('return { get m() { return n; } }.m;'),
  body('return +{ valueOf: () => n };'),
  body('let m = -1; [0, 1, 2].some((i) => { m++; return i === n; }); return m;'),
];

/** Actions that store a number in `y`. `toY` puts it into its container. */
const WRITES = [
  'assign({ y: ({ context }) => toY($) })',
  'assign(({ context }) => ({ ...context, y: toY($) }))',
  'assign(({ context }) => put({}, "y", toY($)))',
  'assign(({ context }) => ($ === 2 ? { y: toY(2) } : {}))',
  '[assign({ z: ({ context }) => $ }), assign({ y: ({ context }) => toY(context.z), z: 0 })]',
  'assign(({ context }) => { context.y = toY($); return {}; })',
  '{ type: "store", params: ({ context }) => ({ n: $ }) }',
  'enqueueActions(({ context, enqueue }) => enqueue.assign({ y: toY($) }))',
  'enqueueActions(({ enqueue, check }) => { if (check(({ context }) => $ === 2)) enqueue({ type: "store", params: { n: 2 } }); })',
  'raise(({ context }) => ({ type: "STORE", n: $ }))',
  'sendTo("mirror", ({ context }) => ({ type: "REFLECT", n: $ }))',
  '[assign({ z: ({ context }) => $ }), ({ context, self }) => tell(self, context.z), assign({ z: 0 })]',
];

/** Expressions that throw for the number 2. Nothing reads their results. */
const THROWS = [
  '[{}, {}][$].name',
  '[constant, constant, 1][$](1)',
  '[...[[], [], 1][$]]',
  '(({ name }) => name)([{}, {}, null][$])',
  '"a".repeat(1 - $)',
  'JSON.parse(["1", "1", "{"][$])',
  'new Date([0, 0, NaN][$]).toISOString()',
  '[1, 1].slice($).reduce((a, b) => a + b)',
  '["a", "a", 1][$].trim()',
  '"a" in [{}, {}, 1][$]',
  '[1, 1, 1n][$] + 1',
  '(1).toFixed($ * 60)',
  body('if (n === 2) throw new Error("Broken");'),
];

/** Actions that compute a value for nobody. */
const DISCARDS = [
  'assign({ unread: ({ context }) => $ })',
  'assign(({ context }) => { void ($); return {}; })',
  'emit(({ context }) => ({ type: "noted", value: $ }))',
  '{ type: "note", params: ({ context }) => ({ value: $ }) }',
];

/** Actions that store a constant in `z`, after which `context.z.toFixed()` throws. */
const CONSTANTS = [
  'assign({ z: null })',
  'assign({ z: undefined, unread: () => 0 })',
  'assign({ z: "" })',
  'assign({ z: {} })',
  'enqueueActions(({ enqueue }) => enqueue.assign({ z: null }))',
];

/** Values without end, for a field that nothing reads. */
export const NOISES = {
  counter: 'context.noise + 1',
  log: '[context.noise, event.type]',
  timestamp: 'Date.now()',
  'random id': 'Math.random().toString(36)',
};

export const TEMPLATES: readonly string[] = [
  ...new Set([CONTAINERS.flat(), READS, COPIES, WRITES, THROWS, DISCARDS, CONSTANTS].flat()),
];

const HELPERS = `
  const { assign, createMachine, emit, enqueueActions, raise, sendParent, sendTo } = xstate;
  const TWINS = [{}, {}, {}];
  const constant = (value) => () => value;
  const field = (object, key) => object[key];
  const put = (object, key, value) => { object[key] = value; return object; };
  const countDown = (n) => (n > 0 ? countDown(n - 1) + 1 : 0);
  const tell = (actor, n) => actor.send({ type: 'STORE', n });
  class Box { #content; constructor(content) { this.#content = content; } get content() { return this.#content; } }`;

const MIRROR = `createMachine({ on: { REFLECT: { actions: sendParent(({ event }) => ({ type: 'STORE', n: event.n })) } } })`;

export interface Flow {
  readonly source: keyof typeof SOURCES;
  readonly noise: keyof typeof NOISES | undefined;
  readonly throws: boolean;
  readonly templates: readonly number[];
  readonly code: string;
}

export function randomFlow(random: ReturnType<typeof streamOf>): Flow {
  const templates: number[] = [];
  const fill = (template: string, part: string) => {
    templates.push(TEMPLATES.indexOf(template));
    return template.replaceAll('$', () => part);
  };
  // One link that the check cannot follow makes it keep everything, which would hide its mistakes in the others.
  const pick = <T>(all: readonly T[], chance = 0.3) => (random.chance(chance) ? random.pick(all) : (all[0] as T));
  const x = pick(CONTAINERS);
  const y = pick(CONTAINERS);
  const read = (name: string, from: string) => `(${fill(pick(COPIES, 0.5), fill(from, fill(pick(READS, 0.2), name)))})`;
  const source = pick(['counter', 'coin', 'clock'] as const);
  const noise = random.chance(0.5) ? random.pick(Object.keys(NOISES) as (keyof typeof NOISES)[]) : undefined;
  const throws = random.chance(0.25);
  const b = throws
    ? fill(random.pick(DISCARDS), fill(random.pick(THROWS), read('x', x[1])))
    : fill(pick(WRITES, 0.6), read('x', x[1]));
  const plainX = fill(x[1], 'context.x');
  const plainY = fill(y[1], 'context.y');
  const age = source === 'clock' ? `Math.min(Date.now() - context.since, ${PAUSE_MS})` : 0;
  const lines = [
    `const toX = (n) => (${fill(x[0], 'n')}), toY = (n) => (${fill(y[0], 'n')}); return {`,
    `context: () => ({ x: toX(0), y: toY(0), z: 0, noise: 0, since: ${age && 'Date.now()'} }),`,
    `a: assign({ x: ({ context }) => toX(${SOURCES[source].replace('$', plainX).replace('<', random.pick(['<', '>=']))}),`,
    `${noise ? `noise: ({ context, event }) => ${NOISES[noise]}` : ''} }),`,
    // XState would call a function that is given as a field's value.
    `b: ${y[1] === '$()' ? b.replace('assign({ y: toY', 'assign({ y: () => toY') : b},`,
    `test: ({ context }) => ${read('y', y[1])} === 2,`,
    `describe: ({ context }) => [${plainX}, ${plainY}, ${age}],`,
    /"store"|"note"/.test(b) && 'actions: { store: assign({ y: (_, { n }) => toY(n) }), note: () => {} },',
    /raise|mirror|tell/.test(b) && 'on: { STORE: { actions: assign({ y: ({ event }) => toY(event.n) }) } },',
    b.includes('mirror') && `invoke: { id: 'mirror', src: ${MIRROR} },`,
  ];
  if (throws && source === 'counter' && !noise && random.chance(0.7)) return constantFlow(random);
  return { source, noise, throws, templates, code: `${lines.filter(Boolean).join('\n')} };` };
}

/** Returns a flow in which a constant is the only cause of an error. */
function constantFlow(random: ReturnType<typeof streamOf>): Flow {
  const store = random.pick(CONSTANTS);
  const discard = random.pick(DISCARDS);
  const code = `return {
    context: () => ({ z: 0 }), a: ${store}, b: ${discard.replace('$', 'context.z.toFixed()')},
    test: () => false, describe: ({ context }) => [context.z === 0], actions: { note: () => {} } };`;
  const templates = [store, discard].map((each) => TEMPLATES.indexOf(each));
  return { source: 'counter', noise: undefined, throws: true, templates, code };
}

export const compileFlow = ({ code }: Flow): DataKind =>
  new Function('xstate', `'use strict'; ${HELPERS} ${code}`)(xstate);
