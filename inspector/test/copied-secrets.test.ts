import { expect, it } from 'vitest';
import { assign, createMachine, fromPromise, toPromise } from 'xstate';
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
  // The process remembers the texts of errors, so each case needs its own value.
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
