/** @module-tag slow */

// biome-ignore-all lint/suspicious/noExplicitAny: the machines are written as in JavaScript
import { EventEmitter } from 'node:events';
import { describe, expect, it } from 'vitest';
import { assign, createMachine, fromCallback, fromPromise } from 'xstate';
import { type AppProperty, searchMachine } from '../../src/index.ts';

type Code = (value: any) => unknown;

const properties: AppProperty[] = [{ name: 'p', kind: 'always', holds: ({ value }) => value !== 'b' }];
const machineWith = (create: () => unknown, guard: Code, actions: unknown = [], invoke: unknown = []) =>
  createMachine({
    context: () => ({ it: create(), log: [] }),
    initial: 'a',
    states: { a: { invoke, on: { CHANGE: { actions }, GO: { guard, target: 'b' } } }, b: {} },
  } as never);
const outcomeOf = async (...parts: Parameters<typeof machineWith>) => {
  const { verdict, gaps } = await searchMachine(machineWith(...parts), { properties });
  return [verdict, ...gaps].join(' ');
};
const GAP = /^unknown .*changes "context.it"/;

it.each<[object, object, Code]>([
  [new Blob(['a']), new Blob(['aa']), (blob) => blob.size > 1],
  [new File([], 'a'), new File([], 'b'), (file) => file.name === 'b'],
  [new Intl.Locale('en'), new Intl.Locale('de'), (locale) => locale.language === 'de'],
  [new Intl.NumberFormat('en'), new Intl.NumberFormat('de'), (numbers) => numbers.format(1.5) === '1,5'],
  [new Response(), new Response('', { status: 404 }), (response) => !response.ok],
  [new AbortController().signal, AbortSignal.abort(), (signal) => signal.aborted],
  [new ArrayBuffer(1), new ArrayBuffer(2), (buffer) => buffer.byteLength > 1],
])('tells built-in objects apart in cases and states (%#)', async (good, bad, isBad) => {
  const guard: Code = ({ context }) => isBad(context.it);
  const machine = machineWith(() => good, guard, assign({ it: ({ event }: any) => event.it }));
  const cases = { events: { CHANGE: [{ it: good }, { it: bad }] } };
  expect((await searchMachine(machine, { properties, cases })).verdict).toBe('violated');
});

describe('a skipped action that changes a built-in object', () => {
  const abort: Code = ({ context }) => context.it.abort();
  const append: Code = ({ context }) => context.it.append('a', '1');

  it.each<[() => unknown, Code, Code]>([
    [() => new Date(0), ({ context }) => +context.it > 0, ({ context }) => context.it.setFullYear(2020)],
    [() => new FormData(), ({ context }) => context.it.has('a'), append],
    [() => new URLSearchParams(), ({ context }) => context.it.has('a'), append],
  ])('is a gap (%#)', async (...parts) => expect(await outcomeOf(...parts)).toMatch(GAP));

  it('is an assumption if it aborts a signal that a guard reads', async () => {
    const machine = machineWith(
      () => new AbortController(),
      ({ context }) => context.it.signal.aborted,
      abort,
    );
    const { verdict, bounds } = await searchMachine(machine, { properties });
    expect([verdict, ...bounds].join(' ')).toMatch(/^holds .*taken not to change it/);
  });

  it('is no gap if the machine never reads the signal that it aborts', async () => {
    const guard: Code = ({ context }) => !context.it.signal;
    expect(await outcomeOf(() => new AbortController(), guard, abort)).toBe('holds');
  });
});

describe('a skipped action that changes a field within the context', () => {
  class Client extends EventTarget {
    isBusy = false;
    connect() {
      this.isBusy = true;
      void fetch('/');
    }
  }
  class Sound {
    #volume = 0;
    isBusy = false;
    play = () => this.#volume;
  }
  class Row {
    isBusy = false;
  }
  const isBusy: Code = ({ context }) => context.it.isBusy;
  const set: Code = ({ context }) => {
    context.it.isBusy = true;
    void fetch('/');
  };

  it.each<[() => unknown, Code]>([
    [() => new Client(), ({ context }) => context.it.connect()],
    [() => new Sound(), set],
    [() => new EventEmitter(), ({ context }) => context.it.removeAllListeners()],
  ])('is an assumption within a live object (%#)', async (create, action) => {
    const { verdict, bounds } = await searchMachine(machineWith(create, isBusy, action), { properties });
    expect([verdict, ...bounds].join(' ')).toMatch(/^holds .*taken not to change it/);
  });

  it('causes no violation within a live object', async () => {
    const ends: AppProperty = { name: 'p', kind: 'eventually', holds: ({ value }) => value === 'b' };
    const machine = machineWith(() => new Sound(), isBusy, set);
    expect((await searchMachine(machine, { properties: [ends] })).verdict).toBe('unknown');
  });

  it('hides no violation if it sets a part of a live object that nothing reads', async () => {
    const isOpen: Code = ({ context }) => context.it.isOpen;
    const machine = createMachine({
      context: () => ({ it: Object.assign(new Sound(), { isOpen: true }) }),
      initial: 'a',
      states: { a: { on: { GO: { guard: isOpen, actions: set, target: 'b' } } }, b: {} },
    } as never);
    expect((await searchMachine(machine, { properties })).verdict).toBe('violated');
  });

  it.each([() => new Row(), () => ({ isBusy: false, client: new Client() })])('is a gap in data (%#)', async (create) =>
    expect(await outcomeOf(create, isBusy, set)).toMatch(GAP),
  );

  it('is a gap if a guard uses the whole object', async () => {
    const guard: Code = ({ context }) => Object.values(context.it).some(Boolean);
    expect(await outcomeOf(() => ({ isBusy: false }), guard, set)).toMatch(GAP);
  });

  it('is no gap if guards read other fields', async () => {
    const guard: Code = ({ context }) => context.it?.isOpen;
    expect(await outcomeOf(() => ({ isOpen: false, isBusy: false }), guard, set)).toBe('holds');
  });
});

describe('an actor that changes its input', () => {
  const guard: Code = ({ context }) => context.it[0]?.n !== 0;
  const field: Code = ({ context }) => context.it;
  const whole: Code = ({ context }) => context;
  const shift = fromPromise(async ({ input }: any) => input.shift());
  const run = (src: unknown, input: Code) => outcomeOf(() => [{ n: 0 }], guard, [], { src, input, onError: {} });

  it.each<[unknown, Code]>([
    [shift, field],
    [fromCallback(({ input }: any) => void input.it.pop()), whole],
    [fromPromise(async ({ input }: any) => delete input.it), whole],
    [fromPromise(async ({ input }: any) => input.map((row: any) => row.n++)), ({ context }) => [...context.it]],
  ])('is a gap if a deciding field shares the object (%#)', async (...parts) =>
    expect(await run(...parts)).toMatch(GAP),
  );

  it.each<[unknown, Code]>([
    [shift, ({ context }) => [...context.it]],
    [shift, ({ context }) => context.log],
    [fromPromise(async ({ input }: any) => input.filter(Boolean).sort()), field],
  ])('is no gap otherwise (%#)', async (...parts) => expect(await run(...parts)).toBe('holds'));
});

it('reports a regular expression that keeps its position, unless the guard resets it', async () => {
  const LETTER = /a/g;
  const keeps: Code = ({ context }) => !LETTER.test(context.it);
  const resets: Code = ({ context }) => {
    LETTER.lastIndex = 0;
    return !LETTER.test(context.it);
  };
  expect(await outcomeOf(() => 'a'.repeat(100), keeps)).toMatch(/^unknown .*"LETTER.lastIndex"/);
  expect(await outcomeOf(() => 'a', resets)).toBe('holds');
});

it('refuses a property that compares status with an impossible name', async () => {
  const misspelt: AppProperty = { name: 'p', kind: 'always', holds: ({ status }: any) => status !== 'finished' };
  await expect(searchMachine(machineWith(Object, Boolean), { properties: [misspelt] })).rejects.toMatchObject({
    code: 'PROPERTY_UNKNOWN_STATE',
    message: expect.stringContaining('compares status with "finished"'),
  });
});
