import { expect, test } from 'vitest';
import { assign, createMachine, fromPromise } from 'xstate';
import { Redactor } from '../src/history/redact.ts';
import { HOUR, historyOf, set, start } from './history-support.ts';
import { TestInstances } from './instances.ts';

const LEAK = 'LEAK-12345678';
const NAMES = ['iban', 'tax_id', 'user.ssn', 'context.staff.*.pay', '', '(('];
const error = `refused ${LEAK}`;

const shown = (input: unknown) => new Redactor(NAMES).entry({ kind: 'created', input }).input;

test.for<object>([
  { credentials: { password: LEAK }, error },
  { apiKeys: [LEAK], error },
  { secrets: new Map([['a', new Set([LEAK])]]), error },
  { apiKeys: Array.from({ length: 99 }, (_, at) => `other-key-${at}`), password: LEAK, error },
  { authorization: `Bearer ${LEAK}`, error },
  { token: LEAK, sessions: { [LEAK]: 1 } },
  { rawHeaders: ['Accept', 'all', 'Cookie', `sid=${LEAK}`] },
  ...['IBAN', 'payerIban', 'ibans', 'taxId', 'user.ssn', 'user[ssn]', '(('].map((name) => ({ [name]: LEAK })),
  { type: 'SET_IBAN', value: LEAK },
  { order: { users: [{ SSN: LEAK }] } },
  { staff: { ann: { pay: LEAK } } },
  { body: JSON.stringify({ user: { ssn: LEAK }, payerIban: LEAK }), form: `IBAN=${LEAK}` },
])('hides the secret in %o', (input) => {
  expect(JSON.stringify(shown(input))).not.toContain('LEAK');
});

test('keeps fields outside a path, and names that equal a weak password', () => {
  const kept = { user: { name: 'ann' }, ssn: 1, firm: { ssn: 2 }, ibanCountry: 'DE', touched: ['password', 'email'] };
  expect(shown(kept)).toEqual(kept);
  expect(shown({ password: 'password' })).toEqual({ password: '(secret)' });
});

test('hides a quoted secret that the same step clears', async () => {
  const t = new TestInstances();
  const machine = createMachine({
    id: 'claim',
    context: { password: LEAK },
    invoke: {
      src: fromPromise(() => Promise.reject(new Error(error))),
      onError: { actions: assign({ password: '' }) },
    },
  });
  const entity = (await t.open('a', machine, { historyMs: HOUR })).get('1');
  await t.settle(entity.create());
  await t.clock.advance(100);
  expect((await historyOf(t, entity))[1]?.event?.error.message).toBe('refused (secret)');
});

test('hides a cleared secret after an unload, also in the key of the request', async () => {
  const { t, entity } = await start({ password: LEAK }, { idleMs: 0 });
  await t.clock.advance(3_000);
  await t.settle(entity.send(set({ password: null, error }), { key: LEAK }));
  expect((await historyOf(t, entity))[1]).toMatchObject({ key: '(secret)', context: { error: 'refused (secret)' } });
});

test('an exemption shows exactly its field, in the history and in the inspector', async () => {
  const redact = ['iban', '!payments.authorization', '!from_token', '!secret', '!iban'];
  const valuesWith = (hidden: string) => ({
    payments: [{ authorization: { cents: 2_500, cvc: hidden }, headers: { authorization: hidden } }],
    fromToken: 'ETH',
    clientSecret: hidden,
    iban: hidden,
  });
  const { t, entity } = await start(valuesWith(LEAK), { redact });
  const expected = valuesWith('(secret)');
  expect(await historyOf(t, entity)).toMatchObject([{ input: expected, context: expected }]);
  const reader = Reflect.get(t.nodes.system('a').trace$, Symbol.for('synod.entityReaders')).get('claim');
  expect(await t.settle(reader.entity({ id: '1' }))).toMatchObject({ context: expected });
});

test.for(['taken', 'refused', 'failed'])('a path hides the field of an event that is %s', async (fate) => {
  const t = new TestInstances();
  const machine = createMachine({
    id: 'payer',
    context: { user: {} },
    on: {
      SET: {
        guard: () => fate !== 'refused',
        actions: [
          assign({ user: ({ event }) => ({ iban: event.iban }) }),
          () => {
            if (fate === 'failed') throw new Error(error);
          },
        ],
      },
    },
  });
  const entity = (await t.open('a', machine, { historyMs: 1e8, redact: ['user.iban'] })).get('1');
  await t.settle(Promise.allSettled([entity.create(), entity.send({ type: 'SET', iban: LEAK, bank: 'shown' })]));
  await t.clock.advance(1_000);
  const records = await historyOf(t, entity);
  expect(JSON.stringify(records)).toContain('shown');
  expect(JSON.stringify(records)).not.toContain('LEAK');
});
