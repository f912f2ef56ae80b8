import { describe, expect, it } from 'vitest';
import { type AnyEventObject, type AnyStateMachine, assign, createMachine } from 'xstate';
import { HOUR, historyOf, set, start, storedRecords, storedRow } from './history-support.ts';
import { range, TestInstances } from './instances.ts';

const GONE = '(erased)';

describe('a path', () => {
  const ORDER = {
    name: 'Gift',
    customer: { name: 'Dee', firm: { name: 'Acme' } },
    items: [{ name: 'Tea', maker: { name: 'Leaf' } }, { name: 'Mug' }],
    guests: new Map([['ann@example.com', { name: 'Ann' }]]),
    form: { 'user[name]': 'Bo' },
  };
  const NAMES = ['Gift', 'Dee', 'Acme', 'Tea', 'Leaf', 'Mug', 'Ann', 'Bo'];
  const namesIn = (value: unknown) => {
    const text = JSON.stringify(value, (_, part) => (part instanceof Map ? [...part] : part));
    return NAMES.filter((name) => text.includes(`"${name}"`));
  };

  it.each([
    ['customer.name', ['Dee']],
    ['context.customer.name', ['Dee']],
    ['$.customer.firm', ['Acme']],
    ['context.name', ['Gift']],
    ['items.name', ['Tea', 'Mug']],
    ['items[*].name', ['Tea', 'Mug']],
    ['items.maker.name', ['Leaf']],
    ['guests.*.name', ['Ann']],
    ['user[name]', ['Bo']],
    ['form.user.name', ['Bo']],
    ['customer.Name', []],
  ])('%s erases only its own values', async (field, erased) => {
    const { t, claims, entity } = await start(ORDER);
    const { missing } = await t.settle(claims.erase('1', { fields: [field] }));
    expect(missing).toEqual(erased.length > 0 ? [] : [field]);
    const [created] = await historyOf(t, entity);
    for (const value of [(await t.settle(entity.getSnapshot()))?.context, created?.context, created?.input])
      expect(namesIn(value)).toEqual(NAMES.filter((name) => !erased.includes(name)));
  });

  it('is asked for if the context has a name at several, and each listed one works', async () => {
    const { t, claims, entity } = await start(ORDER);
    const stored = async () => [await storedRow(t), await storedRecords(t)];
    const before = await stored();
    const error = await t.settle(claims.erase('1', { fields: ['customer', 'name'] }).catch((thrown) => thrown));
    expect([error.code, await stored()]).toEqual(['ENTITY_FIELD_AMBIGUOUS', before]);
    const fields = ['customer.firm.', 'customer.', 'guests.*.', 'items.maker.', 'items.', ''].map(
      (above) => `context.${above}name`,
    );
    expect(error.message).toContain(`: "${fields.join('", "')}";`);
    await t.settle(claims.erase('1', { fields }));
    expect(namesIn(await historyOf(t, entity))).toEqual(['Bo']);
  });

  it('is asked for if only the history has the second one, or if a path is the end of another', async () => {
    const { t, claims, entity } = await start({ address: { city: 'Ulm' }, billing: { address: { city: 'Rom' } } });
    await t.settle(entity.send(set({ billing: null })));
    for (const field of ['city', 'address.city'])
      await expect(t.settle(claims.erase('1', { fields: [field] }))).rejects.toThrow('"context.billing.address.city"');
  });

  it('from the top of the context also applies to events, unless it is a single name', async () => {
    const { t, claims, entity } = await start(ORDER);
    await t.settle(entity.send({ type: 'IGNORED', name: 'Pot', customer: { name: 'Di' } }));
    await t.settle(claims.erase('1', { fields: ['context.name', 'context.customer.name'] }));
    expect((await historyOf(t, entity))[1]?.event).toEqual({ type: 'IGNORED', name: 'Pot', customer: { name: GONE } });
  });

  it('is refused with a position in a list, but not with a number as a key', async () => {
    const { t, claims } = await start({ ...ORDER, rooms: { 12: { name: 'Cy' } } });
    for (const field of ['items[0].name', 'items.1.name', '*', 'customer.type'])
      await expect(t.settle(claims.erase('1', { fields: [field] }))).rejects.toMatchObject({ code: 'ENTITY_INVALID' });
    expect((await t.settle(claims.erase('1', { fields: ['rooms.12.name'] }))).missing).toEqual([]);
  });
});

describe('the step that has set a value', () => {
  /** Returns the events of the history after the field `answer` has been erased. */
  async function eventsAfter(convert: (event: AnyEventObject) => object, events: readonly AnyEventObject[]) {
    const machine: AnyStateMachine = createMachine({
      id: 'claim',
      context: { answer: null, steps: 0 },
      on: {
        FILL: { actions: assign(({ event }) => convert(event)) },
        '*': { actions: assign({ steps: ({ context }) => context.steps + 1 }) },
      },
    });
    const t = new TestInstances();
    const forms = await t.open('a', machine, { historyMs: HOUR });
    await t.settle(forms.get('form').create());
    for (const event of events) await t.settle(forms.get('form').send(event));
    await t.settle(forms.erase('form', { fields: ['answer'] }));
    return (await historyOf(t, forms.get('form'))).flatMap(({ event }) => event ?? []);
  }

  const fill = (value: unknown, more = {}) => ({ type: 'FILL', value, ...more });
  const asItIs = ({ value }: AnyEventObject) => ({ answer: value });

  it.each<[string, unknown, unknown, ((value: never) => unknown)?]>([
    ['a letter', 'D', GONE],
    ['a long text', 'dee@example.com', GONE],
    ['a number', 41, 0],
    ['a bigint', 41n, 0n],
    ['a flag', true, false],
    ['a date', new Date('1980-05-17'), new Date(0)],
    ['bytes', Uint8Array.of(7), new Uint8Array()],
    ['an object', { first: 'Dee', kids: [3] }, { first: GONE, kids: [0] }],
    ['a text that was trimmed', ' Dee ', GONE, (text: string) => text.trim().toUpperCase()],
    ['a number that was parsed', '555 0100', GONE, (text: string) => Number(text.replace(' ', ''))],
    ['a date that was parsed', '1980-05-17', GONE, (text: string) => new Date(text)],
    ['a word of a text', 'Al, not Alan', `${GONE}, not Alan`, (text: string) => text.slice(0, 2)],
    ['texts that were joined', ['Dee', 'Li'], [GONE, GONE], (names: string[]) => names.join(' ')],
    ['the key of a Map', 'Dee', GONE, (name: string) => new Map([[name, 0]])],
  ])('loses %s under another name', async (_, value, erased, convert = (same) => same) => {
    const events = await eventsAfter(
      (event) => ({ answer: convert(event.value as never) }),
      [fill(value, { page: 2 })],
    );
    expect(events).toEqual([fill(erased, { page: 2 })]);
  });

  it('loses each earlier value and its repetitions, anywhere in a long history', async () => {
    const values = range(200).map((at) => fill(1 + Math.floor(at / 2) + (at % 64 === 0 ? 1000 : 0)));
    expect(await eventsAfter(asItIs, values)).toEqual(values.map(() => fill(0)));
  });

  it('keeps the equal values of other steps and of other fields', async () => {
    const others = range(140).map(() => ({ type: 'ADD', value: 2 }));
    const events = await eventsAfter(
      (event) => ({ ...asItIs(event), rooms: event.rooms }),
      [fill(2, { rooms: 2 }), ...others],
    );
    expect(events).toEqual([fill(0, { rooms: 2 }), ...others]);
  });

  it('loses a text although an item has the same name', async () => {
    const convert = ({ name }: AnyEventObject) => ({ answer: name, items: [{ name: 'Rose' }] });
    expect(await eventsAfter(convert, [{ type: 'FILL', name: 'Rose' }])).toEqual([{ type: 'FILL', name: GONE }]);
  });

  it('loses it in its input and its caller', async () => {
    const machine = createMachine({ id: 'claim', context: ({ input }) => ({ name: Object(input).who }) });
    const t = new TestInstances();
    const claims = await t.open('a', machine, { historyMs: HOUR });
    await t.settle(claims.get('1').create({ who: 'Dee', cents: 5 }, { by: 'dee' }));
    await t.settle(claims.erase('1', { fields: ['name'], by: 'dee' }));
    expect(await historyOf(t, claims.get('1'))).toMatchObject([
      { input: { who: GONE, cents: 5 }, by: GONE },
      { by: 'dee' },
    ]);
  });
});
