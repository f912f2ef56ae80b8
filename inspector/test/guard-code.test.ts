import { chartOf, type TraceRecord } from '@synod/protocol';
import { expect, it } from 'vitest';
import { and, createActor, createMachine, not, stateIn } from 'xstate';
import { withGuardCode } from '../src/model/chart/guard-code.ts';
import { AppObserver } from '../src/record/observer.ts';
import type { RecordingOptions } from '../src/record/options.ts';
import { Shop } from './support/shop.ts';

/** A guard with exactly this source, which the test runner does not transform. */
const inline = (source: string): unknown => new Function(`return { guard: ${source} }.guard`)();
const machineWith = (guard: unknown, type = 'GO') => createMachine({ on: { [type]: { guard: guard as never } } });

function textOf(guard: unknown, type?: string) {
  const machine = machineWith(guard, type);
  return withGuardCode(chartOf(machine), machine).root.transitions[0]?.guard;
}

it.each([
  ['({ context }) => context.items.length > 0', 'items.length > 0'],
  ['function ({ event }) {\n  // Only staff.\n  return event.role === "staff";\n}', 'event.role === "staff"'],
  ['({ context }) => (0, __vite_ssr_import_0__.isValid)(context.form)', 'isValid(form)'],
  ['({ context, event }) => canPlay({ context, event })', 'canPlay(…)'],
  ['({ context }) => { const rest = context.total - context.paid; return rest > 0; }', '… rest > 0'],
  [
    '({ event }) => { const { n } = event; if (n > 3) return false; return true; }',
    '… if (n > 3) return false; return true',
  ],
  ['({ event }) => { const given = event.password; return given === "hunter2"; }', '… given === (secret)'],
  ['e=>e.context.n>1', 'e.context.n>1'],
  ['({ event }) => event.password === "hunter2"', 'event.password === (secret)'],
  ['({ event: { pin: given } }) => given === 1234', 'given === (secret)'],
  ['({ event }) => /^hunter2$/.test(event.apiKey)', '(secret)'],
  ['({ context }) => context.token !== "" && context.password.length >= 12', 'token !== "" && password.length >= 12'],
  ['({ event }) => event.header === "Bearer abcdefghijklmnop"', 'event.header === "Bearer (secret)"'],
])('the inline guard %j reads %j', (source, text) => {
  expect(textOf(inline(source))).toBe(text);
});

it('the type of an event can make its value a secret', () => {
  expect(textOf(inline('({ event }) => event.value === "hunter2"'), 'SET_PASSWORD')).toBe('event.value === (secret)');
});

it('a guard with a name keeps it, and a long source is cut', () => {
  const parts = ['isOpen', not(inline('({ event }) => event.isLate') as never), stateIn('a')];
  expect(textOf(and(parts as never))).toBe('isOpen and not event.isLate and stateIn');
  expect(textOf(inline(`() => ${'x + '.repeat(500)}x`))).toMatch(/^[x+ ]{160}…$/);
});

it.each<[RecordingOptions, string]>([
  [{}, 'event.email === "a@b.c"'],
  [{ redact: ['email'] }, 'event.email === (secret)'],
  [{ redact: () => undefined }, 'event.email === (secret)'],
  [{ guards: false }, 'guard'],
])('an app with the options %o publishes a guard as %j', (options, text) => {
  const [observer, records] = [new AppObserver('app'), [] as TraceRecord[]];
  observer.subscribe((record) => records.push(record));
  const machine = machineWith(inline('({ event }) => event.email === "a@b.c"'));
  createActor(machine, { inspect: (event) => observer.next(event as never, options) })
    .start()
    .stop();
  expect(records.find((record) => record.type === 'spawn')?.chart.root.transitions[0]?.guard).toBe(text);
});

it.each([
  [true, 'event.payerIban === (secret)'],
  [false, 'guard'],
])('with the permission history %j, the chart of entities has the guard %j', async (history, text) => {
  const machine = machineWith(inline('({ event }) => event.payerIban === "DE02"'));
  const { ask } = await new Shop().open({ machine, redact: ['iban'] }, history);
  expect((await ask({ kind: 'overview' })).chart.root.transitions[0]?.guard).toBe(text);
});
