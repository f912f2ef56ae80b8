import { address, chartOf, type TraceRecord } from '@synod/protocol';
import { spawnRecord } from '@synod/protocol/internal/trace';
import { createSystem } from '@synod/runtime';
import { expect, it, onTestFinished } from 'vitest';
import {
  and,
  assign,
  cancel,
  createActor,
  createMachine,
  emit,
  forwardTo,
  not,
  raise,
  sendParent,
  sendTo,
  spawnChild,
  stateIn,
  stopChild,
} from 'xstate';
import { mermaidChart } from '../src/export/mermaid-chart.ts';
import { labelledChartOf } from '../src/model/code/labels.ts';
import type { TraceSource } from '../src/publisher/connection.ts';
import { EntityPublisher } from '../src/publisher/entities.ts';
import { AppObserver } from '../src/record/observer.ts';
import type { RecordingOptions } from '../src/record/options.ts';
import { recordingLines } from '../src/server/recording.ts';
import { Shop } from './support/shop.ts';

/** A guard with exactly this source, which the test runner does not transform. */
const inline = (source: string): unknown => new Function(`return { guard: ${source} }.guard`)();
const machineWith = (guard: unknown, type = 'GO') => createMachine({ on: { [type]: { guard: guard as never } } });

function textOf(guard: unknown, type?: string) {
  const machine = machineWith(guard, type);
  return labelledChartOf(machine).root.transitions[0]?.guard;
}

it.each([
  ['({ context }) => context.items.length > 0', 'items.length > 0'],
  ['function ({ event }) {\n  // Only staff.\n  return event.role === "staff";\n}', 'event.role === "staff"'],
  ['({ context }) => (0, __vite_ssr_import_0__.isValid)(context.form)', 'isValid(form)'],
  ['({ context, event }) => canPlay({ context, event })', 'canPlay({ context, event })'],
  ['({ context }) => { const rest = context.total - context.paid; return rest > 0; }', 'inline guard 1'],
  ['({ event }) => { const { n } = event; if (n > 3) return false; return true; }', 'inline guard 1'],
  ['({ event }) => { const given = event.password; return given === "hunter2"; }', 'inline guard 1'],
  ['({ context }) => context.limit > limit', 'context.limit > limit'],
  ['({ context: c }, p = f()) => (c.a || c.b) && c.url === "a  // context.b"', '(a || b) && url === "a  // context.b"'],
  ['({ context }) => context.all\n  .some(\n  /* any */ isLate\n)', 'all.some(isLate)'],
  ['({ event }) => event.password === `hunter2` && event.isNew', 'event.password === (secret) && event.isNew'],
  ['function () { [bytecode] }', 'inline guard 1'],
  ['e=>e.context.n>1', 'e.context.n>1'],
  ['({ event }) => event.password === "hunter2"', 'event.password === (secret)'],
  ['({ event: { pin: given } }) => given === 1234', 'given === (secret)'],
  ['({ event }) => /^hunter2$/.test(event.apiKey)', '(secret).test(event.apiKey)'],
  ['({ context }) => context.token !== "" && context.password.length >= 12', 'token !== "" && password.length >= 12'],
  ['({ event }) => event.header === "Bearer abcdefghijklmnop"', 'event.header === "Bearer (secret)"'],
])('the inline guard %j reads %j', (source, text) => {
  expect(textOf(inline(source))).toBe(text);
});

it('the type of an event can make its value a secret', () => {
  expect(textOf(inline('({ event }) => event.value === "hunter2"'), 'SET_PASSWORD')).toBe('event.value === (secret)');
});

it('a guard with a name keeps it, and code is never cut', () => {
  const parts = ['isOpen', not(inline('({ event }) => event.isLate') as never), stateIn('a')];
  expect(textOf(and(parts as never))).toBe('isOpen and not event.isLate and stateIn("a")');
  expect(textOf(inline(`() => ${'x + '.repeat(500)}x`))).toBe('inline guard 1');
  expect(textOf(inline(`() => ${'x + '.repeat(100)}x`))).toBe(`${'x + '.repeat(100)}x`);
});

it.each<[RecordingOptions, string]>([
  [{}, 'event.email === "a@b.c"'],
  [{ redact: ['email'] }, 'event.email === (secret)'],
  [{ redact: () => undefined }, 'event.email === (secret)'],
  [{ serialize: (value) => value }, 'event.email === (secret)'],
  [{ guards: false }, 'guard'],
])('an app with the options %o publishes a guard as %j', (options, text) => {
  const observer = new AppObserver('app');
  const records = [] as TraceRecord[];
  observer.subscribe((record) => records.push(record));
  const machine = machineWith(inline('({ event }) => event.email === "a@b.c"'));
  createActor(machine, { inspect: (event) => observer.next(event as never, options) })
    .start()
    .stop();
  expect(records.find((record) => record.type === 'spawn')?.chart.root.transitions[0]?.guard).toBe(text);
});

const payment = createMachine(
  {
    id: 'payment',
    on: {
      PAY: [
        { guard: { type: 'atLeast', params: { min: 1000 } }, actions: assign({ isLarge: true }) },
        { guard: inline('({ event }) => event.iban === "DE02"') as never },
        { guard: { type: 'isFrom', params: 'DE02' } },
      ],
    },
  },
  { guards: { atLeast: () => true, isFrom: ({ event }, known) => event.iban === known } },
);

const paymentLabels = (inlineGuard: string) => [
  { guard: 'atLeast(1000)', actionLabels: ['sets isLarge'] },
  { guard: inlineGuard },
  { guard: 'isFrom((secret))' },
];

function publishedTransitions(trace$: TraceSource, history = false) {
  const records: TraceRecord[] = [];
  new EntityPublisher(trace$, { history }).subscribe((record) => records.push(record)).unsubscribe();
  const charts = records.flatMap((record) => (record.type === 'spawn' ? record.chart : []));
  return charts.find(({ id }) => id === payment.id)?.root.transitions;
}

it.each([
  [true, 'event.iban === (secret)'],
  [false, 'inline guard 1'],
])('with the permission history %j, the chart of entities has the guard %j', async (history, text) => {
  const { ask, system } = await new Shop().open({ machine: payment, redact: ['iban'] }, history);
  expect((await ask({ kind: 'overview' })).chart.root.transitions).toMatchObject(paymentLabels(text));
  expect(publishedTransitions(system.trace$, history)).toMatchObject(paymentLabels(text));
  // A derived trace does not tell what the entities redact.
  const derived = publishedTransitions({ subscribe: (next) => system.trace$.subscribe(next) }, history);
  expect(derived?.map(({ guard }) => guard)).toEqual(['atLeast((secret))', 'inline guard 1', 'isFrom((secret))']);
});

it('an entity hides the literals for a field whose name contains a redacted word', async () => {
  const machine = machineWith(inline('({ event }) => event.payerIban === "DE02"'));
  const { ask } = await new Shop().open({ machine, redact: ['iban'] });
  expect((await ask({ kind: 'overview' })).chart.root.transitions[0]?.guard).toBe('event.payerIban === (secret)');
});

it('a node publishes the labels of a plain machine and of its children', async () => {
  const system = await createSystem({ node: 'a' });
  onTestFinished(() => system.shutdown());
  await system.spawn('till', createMachine({ invoke: { src: payment } }));
  expect(publishedTransitions(system.trace$)?.[0]?.guard).toBe('atLeast(1000)');
});

it('a page gets the labels of a simulated protocol without its secrets, and the record stays as it is', async () => {
  const protocol = { name: 'payment', machine: payment, messages: {}, durable: {}, secrets: ['iban'] };
  const spawn = spawnRecord(address('payment', 'a'), protocol as never, { value: {}, context: {} }, false);
  const { value } = await recordingLines({ records: [{ ...spawn, seq: 1, at: 0, node: 'a', clock: {} }] }).next();
  expect(JSON.parse(value[0]).chart.root.transitions).toMatchObject(paymentLabels('event.iban === (secret)'));
  expect(spawn.chart).toEqual(chartOf(payment));
});

function textsOf(guards: readonly unknown[], implementations = {}) {
  const machine = createMachine(
    { on: { GO: guards.map((guard) => ({ guard })) as never } },
    { guards: implementations },
  );
  return labelledChartOf(machine).root.transitions.map(({ guard }) => guard);
}

it.each<[unknown, string]>([
  [{ min: 1000 }, '1000'],
  [0, '0'],
  [{ step: 'password' }, '"password"'],
  [['a'], '["a"]'],
  [{ min: 1, roles: ['a', null] }, '{ min: 1, roles: ["a", null] }'],
  [inline('({ context }) => ({ min: context.limit })'), '{ min: limit }'],
  [Object.defineProperty({}, 'min', { get: () => expect.unreachable(), enumerable: true }), '…'],
  [{ a: { b: { c: { password: 'hunter2' } } } }, '{ b: { c: … } }'],
  [{ a: { b: { password: 'hunter2' } } }, '(secret)'],
  [{ apiKey: 'hunter2' }, '(secret)'],
  [{ field: 'pin', is: 1234 }, '(secret)'],
  [inline('() => ({ password: "hunter2" })'), '{ password: (secret) }'],
  ['Bearer abcdefghijklmnop', '"Bearer (secret)"'],
])('a guard shows its parameters (%#)', (params, text) => {
  expect(textOf(not({ type: 'fits', params } as never))).toBe(`not fits(${text})`);
});

it('parameters keep the names that tell branches apart', () => {
  const guards = [{ min: 5 }, { max: 5 }].map((params) => ({ type: 'fits', params }));
  expect(textsOf(guards)).toEqual(['fits({ min: 5 })', 'fits({ max: 5 })']);
});

it('a guard that may read a secret hides its parameters', () => {
  const is = inline('({ event }, expected) => event.password === expected') as () => boolean;
  const guards = ['is', 'alias', 'bound'].map((type) => ({ type, params: 'hunter2' }));
  const texts = textsOf(guards, { is, alias: 'is', bound: is.bind(null) });
  expect(texts).toEqual(['is((secret))', 'alias((secret))', 'bound((secret))']);
});

it('each inline guard with several statements has its own number', () => {
  const [a, b] = [1, 2].map(() => inline('() => { f(); return g(); }'));
  expect(textsOf([a, b, not(a as never)])).toEqual(['inline guard 1', 'inline guard 2', 'not inline guard 1']);
});

const code = (source: string) => inline(source) as never;

it.each<[string, unknown]>([
  ['sets photos', assign({ photos: [] })],
  ['sets a, b and c', assign(code('({ context }) => ({ ...context, a, "b": 1, c: { d } })'))],
  ['sets a and b', assign(code('() => { f(() => { return { c }; }); if (x) return { a }; return y ? { b } : {}; }'))],
  ['assign', assign(code('({ event }) => ({ a, ...event.all })'))],
  ['assign', assign(code('({ event: context }) => ({ a, ...context })'))],
  ['assign', assign(code('() => ({ a, [b]: 1 })'))],
  ['assign', assign(code('() => { if (x) return { a }; return f(); }'))],
  ['raises RETRY after 500 ms', raise({ type: 'RETRY' }, { delay: 500 })],
  ['raises an event', raise(code('({ event }) => ({ type: "A", ...event })'))],
  ['sends A to child', sendTo('child', code('({ event }) => ({ ...event, type: "A" })'))],
  ['sends LOGIN to parent', sendParent({ type: 'LOGIN', password: 'hunter2' })],
  ['sends an event to child', forwardTo('child')],
  ['emits A or B', emit(code('() => x ? { type: "A" } : { type: "B" }'))],
  ['cancels retry', cancel('retry')],
  ['spawns poll', spawnChild('poll')],
  ['stops poll', stopChild('poll')],
  ['notify', 'notify'],
])('an action reads %j, and keeps its name (%#)', (label, action) => {
  const machine = createMachine({ entry: action, exit: [action], on: { GO: { actions: action } } } as never);
  const text = mermaidChart(machine);
  for (const trigger of ['entry', 'exit', 'GO']) expect(text.split(`${trigger} / ${label}\n`)).toHaveLength(2);
  expect(labelledChartOf(machine)).toMatchObject(chartOf(machine));
});

it('Mermaid shows the order of branches', () => {
  const guarded = [1000, 50].map((min) => ({ guard: { type: 'atLeast', params: { min } }, target: 'b' }));
  const on = { GO: [...guarded, { target: 'b' }], SKIP: 'b' };
  expect(mermaidChart(createMachine({ initial: 'a', states: { a: { on }, b: {} } }))).toContain(
    'GO (1) [atLeast(1000)]<br/>GO (2) [atLeast(50)]<br/>GO (3) else<br/>SKIP',
  );
});
