import { expect, it } from 'vitest';
import { assign, createMachine, fromPromise, spawnChild, toPromise } from 'xstate';
import { observeApp } from './support/observed-app.ts';

const form = createMachine({
  context: { password: '' },
  on: {
    CHANGE: { actions: assign({ password: ({ event }) => event.value }) },
    SUBMIT: { guard: ({ event }) => event.confirm === event.password && event.password !== '' },
  },
});

it.each([
  { type: 'CHANGE', value: 'SEKRET' },
  { type: 'CHANGE', value: 'SEKRET'.repeat(5_000) },
  { type: 'SUBMIT', confirm: 'SEKRET', password: 'SEKRET' },
  { type: 'OTHER', user: 'ann', pass: 'SEKRET' },
])('a copy of a hidden text in $type is hidden, also when the event repeats: case %#', (event) => {
  const { actor, records, last } = observeApp(form);
  for (const _ of [1, 2]) actor.send({ ...event, user: 'ann' });
  expect(JSON.stringify(records)).not.toContain('SEKRET');
  expect(last('receive').event).toMatchObject({ type: event.type, user: 'ann' });
});

it.each([
  ['accessToken', false],
  ['title', true],
])("a promise's result that is assigned to %s is shown: %j", async (field, isShown) => {
  const onDone = { target: 'done', actions: assign(({ event }) => ({ [field]: event.output })) };
  const states = { busy: { invoke: { src: fromPromise(async () => 'SEKRET'), onDone } }, done: { type: 'final' } };
  const { actor, records } = observeApp(createMachine({ initial: 'busy', states } as never));
  await toPromise(actor);
  expect(JSON.stringify(records)).toContain('xstate.done.actor');
  expect(JSON.stringify(records).includes('SEKRET')).toBe(isShown);
});

it('the details of a guard keep an empty text, as its chart does', () => {
  const { actor, last } = observeApp(form);
  actor.send({ type: 'SUBMIT', confirm: 'a', password: 'a' });
  expect(last('transition').guards?.[0]?.code).toMatch(/password !== (""|'')$/);
});

it.each(['abc', 'SEKRET-SEKRET'])('an error that the context has stored loses only the quoted %s', async (password) => {
  const src = fromPromise(() => Promise.reject(new Error(`Wrong password ${password}`)));
  const onError = { target: 'failed', actions: assign(({ event }) => ({ problem: Object(event.error).message })) };
  const states = { busy: { invoke: { src, onError } }, failed: {} };
  const { records, last } = observeApp(createMachine({ context: { password }, initial: 'busy', states } as never));
  await expect.poll(() => records.some(({ type }) => type === 'crash')).toBe(true);
  expect(last('crash').reason).toBe('Wrong password (secret)');
  expect(JSON.stringify(records)).not.toContain(password);
});

it.each([
  ['password', 'confirm'],
  ['iban', 'repeat'],
])('the error of a later step loses a quoted %s that the context also has as %s', async (name, copy) => {
  const value = crypto.randomUUID();
  const fail = () => {
    throw new Error(`rejected ${value}`);
  };
  const on = { SUBMIT: { actions: assign({ [copy]: value, [name]: value }) }, FAIL: { actions: fail } };
  const { actor, records, last } = observeApp(createMachine({ context: {}, on } as never), { redact: ['iban'] });
  actor.send({ type: 'SUBMIT', [name]: value, [copy]: value });
  actor.send({ type: 'FAIL' });
  await expect.poll(() => last('crash')?.reason).toBe('rejected (secret)');
  expect(JSON.stringify(records)).not.toContain(value);
});

type Row = { shareToken: string };
const deep = (row: Row, levels: number): object => (levels === 0 ? row : { inner: deep(row, levels - 1) });

it.each<[string, (rows: Row[]) => unknown]>([
  ['list', (rows) => rows],
  ['Set', (rows) => new Set(rows)],
  ['Map', (rows) => new Map(rows.map((row, at) => [at, row]))],
  ['object', (rows) => ({ ...rows })],
  ['deep object', (rows) => deep(rows.at(-1) as Row, 40)],
])('a copy of a secret that a record omits of a %s is hidden', (_, collect) => {
  // The inspector forgets a single word as soon as no actor holds it.
  const rows = Array.from({ length: 300 }, (_, at) => ({ shareToken: at < 299 ? crypto.randomUUID() : 'sesameopens' }));
  const SHARE = { actions: assign({ link: 'https://example.com/s/sesameopens', rows: () => collect([...rows]) }) };
  const { actor, records, last } = observeApp(
    createMachine({ context: { rows: collect(rows) }, on: { SHARE } } as never),
  );
  for (const type of ['OTHER', 'SHARE']) actor.send({ type });
  expect(last('transition').changed.link).toBe('https://example.com/s/(secret)');
  actor.send({ type: 'OTHER' });
  actor.send({ type: 'OTHER', text: 'sesameopens' });
  expect(JSON.stringify(records)).not.toContain('sesameopens');
});

const PASSWORD = 'plum-kettle-orbit';
const keeper = createMachine({ context: ({ input }) => input as object });
const keep = { KEEP: { actions: assign(({ event }) => event.fields) } };

it.each([
  ['a nested password', { account: { password: PASSWORD } }, PASSWORD, {}],
  ['a short one', { account: { password: 'hunter2' } }, 'hunter2', {}],
  ['a number', { card: { pin: 86420975 } }, 86420975, {}],
  ['one beyond the limits', { users: [...Array(1_500).fill({}), { password: 'hunter2' }] }, 'hunter2', {}],
  ['one under a filter', { account: { password: 'hunter2' } }, 'hunter2', { filter: () => true }],
  ['a part of a hidden object', { form: { iban: 'GB33-X' } }, 'GB33-X', { redact: ['form'] }],
])('%s is hidden where a child or a promise gets it under another name', async (_, context, word, options) => {
  const actions = [keeper, fromPromise(async ({ input }) => input)].map((src) => spawnChild(src, { input: { word } }));
  const { actor, records } = observeApp(createMachine({ context, on: { GO: { actions } } } as never), options);
  actor.send({ type: 'GO' });
  await expect.poll(() => records.some(({ type }) => type === 'stop')).toBe(true);
  expect(records.filter(({ type }) => type === 'spawn').slice(1)).toMatchObject([
    { context: { word: '(secret)' } },
    { context: { input: { word: '(secret)' } } },
  ]);
  expect(JSON.stringify(records)).not.toContain(String(word));
});

it('a long secret stays hidden after it is cleared, also within texts and keys', () => {
  const { actor, records, last } = observeApp(createMachine({ context: {}, on: keep } as never));
  for (const password of [PASSWORD.slice(0, 9), PASSWORD, '']) actor.send({ type: 'KEEP', fields: { password } });
  actor.send({ type: 'KEEP', fields: { note: `was ${PASSWORD}!`, seen: { [PASSWORD]: 1 } } });
  expect(last('transition').changed).toEqual({ note: 'was (secret)!', seen: { '(secret) #1': 1 } });
  expect(JSON.stringify(records)).not.toContain('plum');
});

it.each(['a', '1', 'admin', 'password'])('the password %j hides only equal texts, while it is held', (password) => {
  const { actor, last } = observeApp(createMachine({ context: { login: { password, pin: 1 } }, on: keep } as never));
  const ordinary = { title: 'a banana for admin 1', count: 1, passwordShown: true };
  actor.send({ type: 'KEEP', fields: { ...ordinary, copy: password } });
  expect(last('transition').changed).toEqual({ ...ordinary, copy: '(secret)' });
  actor.send({ type: 'KEEP', fields: { login: null } });
  actor.send({ type: 'KEEP', fields: { role: password } });
  expect(last('transition').changed).toEqual({ role: password });
});

it("the parent's values are read once, however many children start", () => {
  const readsFor = (length: number) => {
    let reads = 0;
    const rows = Array.from({ length }, (_, id) => ({ id }));
    const actions = rows.map((input) => spawnChild(keeper, { input }));
    const machine = createMachine({ context: { rows }, on: { GO: { actions } } } as never);
    const { actor, last } = observeApp(machine, { redact: () => void reads++ });
    actor.send({ type: 'GO' });
    expect(last('spawn').startedWith).toEqual({ id: length - 1 });
    return reads;
  };
  expect(readsFor(80)).toBeLessThan(4.5 * readsFor(20));
});

it('a held secret outlasts any number of others, of which only the latest are kept', () => {
  const { actor, last } = observeApp(createMachine({ context: { password: PASSWORD }, on: keep } as never));
  const tokenOf = (at: number) => `${at}`.padEnd(1_000, '-');
  for (let at = 0; at < 500; at++) actor.send({ type: 'USE', token: tokenOf(at) });
  actor.send({ type: 'KEEP', fields: { all: [PASSWORD, tokenOf(0), tokenOf(400)] } });
  expect(last('transition').changed).toEqual({ all: ['(secret)', tokenOf(0), '(secret)'] });
});
