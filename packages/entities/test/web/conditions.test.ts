import * as v from 'valibot';
import { describe, expect, it } from 'vitest';
import { and, assign, createMachine, not, or, setup } from 'xstate';
import { SERVED } from '../../src/client/handle.ts';
import { callerOf } from '../../src/index.ts';
import { serveEntities } from '../../src/web/server/index.ts';
import { callerKey } from '../../src/web/server/keys.ts';
import { range, TestInstances } from '../instances.ts';
import { ADD, claimMachine, claimsApi, requestOf, servedClaims, throwSecret } from './served-claims.ts';

const ANN = { id: 'ann', role: 'clerk' };

describe('a precondition', () => {
  it.each<[string, Record<string, string>, number]>([
    ['POST 1', { 'if-match': '"1"' }, 200],
    ['POST 1', { 'if-match': '"7", "1"' }, 200],
    ['POST 1', { 'if-match': '*' }, 200],
    ['POST 1', { 'if-match': '"2"' }, 412],
    ['POST 1', { 'if-match': 'W/"1"' }, 200],
    ['POST 1', { 'if-match': 'W/"2"' }, 412],
    ['POST 1', { 'if-match': '1' }, 400],
    ['POST 1', { 'if-match': '' }, 400],
    ['POST 1', { 'if-none-match': '*' }, 412],
    ['POST 1', { 'if-none-match': 'W/"1"' }, 412],
    ['POST 1', { 'if-none-match': '"2"' }, 200],
    ['POST 1', { 'if-unmodified-since': 'Sat, 29 Oct 1994 19:43:31 GMT' }, 400],
    ['POST 2', { 'if-match': '"1"' }, 404],
    ['PUT 1', { 'if-none-match': '*' }, 412],
    ['PUT 1', { 'if-match': '"1"' }, 409],
    ['PUT 2', { 'if-none-match': '*' }, 201],
    ['PUT 2', { 'if-match': '*' }, 412],
    ['GET 1', { 'if-match': '"2"' }, 412],
    ['GET 1', { 'if-none-match': '"1"' }, 304],
    ['POST -', { 'if-match': '"1"' }, 412],
  ])('of %s with %o gives %i', async (line, headers, status) => {
    const { call } = await servedClaims();
    const body = line.startsWith('POST') ? ADD : undefined;
    expect((await call('ann', line, body, headers)).status).toBe(status);
    expect((await call('ann', 'GET 1')).view.cents).toBe(body && status === 200 ? 5 : 0);
  });

  it('lets one of many writers at two instances win, and repeats its answer', async () => {
    const world = new TestInstances();
    const a = await world.open('a', claimMachine);
    const b = await world.open('b', claimMachine);
    await world.settle(a.get('1').create({ owner: 'ann' }));
    const apis = [claimsApi(a).api, claimsApi(b).api];
    const write = (key: number) =>
      apis[key % 2]?.(requestOf('ann', 'POST 1', ADD, { 'if-match': '"1"', 'idempotency-key': `${key}` }));
    const statuses = async () => (await world.settle(Promise.all(range(8).map(write)))).map((each) => each?.status);
    const first = await statuses();
    expect(first.toSorted()).toEqual([200, ...Array(7).fill(412)]);
    expect(await statuses()).toEqual(first);
    const read = await world.settle(apis[0]?.(requestOf('ann', 'GET 1')) as Promise<Response>);
    expect([read.headers.get('etag'), await read.json()]).toMatchObject(['"2"', { view: { cents: 5 } }]);
  });

  it('sees the step of an earlier event in the same commit', async () => {
    const { claims } = await servedClaims();
    const sent = range(3).map(() => claims.get('1').send(ADD, { [SERVED]: { revision: 1 } } as never));
    const results = await Promise.allSettled(sent);
    expect(results.map((each) => Object(each).reason?.code)).toEqual([undefined, 'ENTITY_CHANGED', 'ENTITY_CHANGED']);
  });

  it('with its event in an array is refused', async () => {
    const { call } = await servedClaims();
    const write = (body: object, key: string) =>
      call('ann', 'POST 1', body, { 'if-match': '"1"', 'idempotency-key': `"synod-${key}"` });
    expect(await write([ADD], 'a')).toMatchObject({
      status: 400,
      definite: true,
      detail: expect.stringContaining('Reload'),
    });
  });

  it('says why a tag that a proxy has changed cannot match', async () => {
    const { call } = await servedClaims({ reasons: { '*': 'No.' } });
    const answer = await call('ann', 'POST 1', ADD, { 'if-match': '"1-gzip"' });
    expect(answer).toMatchObject({ status: 412, detail: expect.stringMatching(/proxy.*"revision"/) });
  });

  it('outlasts refused events and a change of the owner, but no taken event', async () => {
    const machine = createMachine({
      id: 'door',
      after: { 1000000: {} },
      on: {
        GUARDED: { guard: () => false, actions: 'act' },
        ASSIGN: { actions: assign(throwSecret) },
        ACT: { actions: [assign({ isUndone: true }), throwSecret] },
        GO: { actions: 'act' },
      },
    });
    const world = new TestInstances();
    const first = await world.open('a', machine);
    await world.settle(first.get('1').create());
    await world.settle(first.get('1').send({ type: 'ACT' }).catch(String));
    await world.settle(first.close());
    const second = await world.open('b', machine);
    for (const type of ['GUARDED', 'UNKNOWN', 'ASSIGN', 'ACT', 'GUARDED'])
      await world.settle(second.get('1').send({ type }).catch(String));
    const api = serveEntities(second, { caller: () => 'ann', events: { GO: true }, view: () => ({}) });
    const status = async (line: string, revision: number, event?: object) =>
      (await world.settle(api(requestOf('ann', line, event, { 'if-match': `"${revision}"` })))).status;
    const go = (revision: number) => status('POST 1', revision, { type: 'GO' });
    expect(await status('GET 1', 1)).toBe(200);
    // Revision 2 is the step that was undone.
    expect([await go(0), await go(2), await go(99), await go(1), await go(1)]).toEqual([412, 412, 412, 200, 412]);
    await world.settle(second.get('1').send({ type: 'GUARDED' }));
    expect(await go(1)).toBe(412);
  });

  it('outlasts a refused event that arrives just before it', async () => {
    const { api } = await servedClaims();
    const approve = (user: string) => api(requestOf(user, 'POST 1', { type: 'APPROVE' }, { 'if-match': '"1"' }));
    expect(await Promise.all(['ann', 'meg'].map(approve))).toMatchObject([{ status: 409 }, { status: 200 }]);
  });
});

describe('an idempotency key', () => {
  it('is the same with and without quotes', async () => {
    const { call } = await servedClaims();
    for (const key of ['a"b', '"a\\"b"', '"a\\"b";x=1', 'synod-1', '"synod-1"'])
      await call('ann', 'POST 1', ADD, { 'idempotency-key': key });
    expect((await call('ann', 'GET 1')).view.cents).toBe(10);
    expect((await call('ann', 'POST 1', ADD, { 'idempotency-key': '""' })).status).toBe(400);
  });

  it.each(['1-2-3-4', '"abc"', '"synod-1"'])('matches %s as a handler of 0.4.0 has stored it', async (header) => {
    const { call, claims } = await servedClaims();
    await claims.get('1').send(ADD, { key: callerKey(ANN, 'POST', header) });
    expect((await call('ann', 'POST 1', ADD, { 'idempotency-key': header })).view.cents).toBe(5);
  });

  it('takes effect once if both spellings arrive together, or long after each other', async () => {
    const { api, call } = await servedClaims();
    const write = (key: string) => api(requestOf('ann', 'POST 1', ADD, { 'idempotency-key': key }));
    await Promise.all(['a', '"a"', '"b"', 'b'].map(write));
    for (const key of range(20)) await write(`"${key}"`);
    for (const key of range(20)) await write(`${key}`);
    expect((await call('ann', 'GET 1')).view.cents).toBe(22 * 5);
  });
});

describe('a reason', () => {
  const machine = setup({
    guards: {
      isTurn: ({ event }) => callerOf<{ id: string }>(event)?.id === 'ann',
      hasCard: ({ event }) => event.card === 7,
      isOver: () => true,
      isSecret: () => false,
    },
    actions: { act: assign({}) },
  }).createMachine({
    id: 'game',
    on: {
      PLAY: { guard: and(['isTurn', 'hasCard']), actions: 'act' },
      DRAW: { guard: or(['isSecret', not('isOver')]), actions: 'act' },
      PEEK: { guard: 'isSecret', actions: 'act' },
    },
  });
  async function refusals(reasons: object) {
    const world = new TestInstances();
    const games = await world.open('a', machine);
    await world.settle(games.get('1').create());
    const events = { PLAY: v.object({ card: v.number() }), DRAW: true, PEEK: true, PASS: true } as const;
    const caller = ({ headers }: Request) => ({ id: headers.get('user') });
    const api = serveEntities(games, { caller, events, view: () => ({}), reasons: reasons as never });
    const detail = async (user: string, event: object) =>
      (await (await world.settle(api(requestOf(user, 'POST 1', event)))).json()).detail;
    return { detail, logs: world.logs };
  }

  it('belongs to the part of a guard that was false', async () => {
    const hasCard = (_: unknown, user: { id: string }, { card }: { card: number }) => `${user.id} has no ${card}.`;
    const { detail } = await refusals({ isTurn: 'Not your turn.', hasCard, 'not isOver': 'Over.', '*': 'No.' });
    expect(await detail('bob', { type: 'PLAY', card: 1 })).toBe('Not your turn.');
    expect(await detail('ann', { type: 'PLAY', card: 1 })).toBe('ann has no 1.');
    const others = await Promise.all(['DRAW', 'PEEK', 'PASS'].map((type) => detail('ann', { type })));
    expect(others).toEqual(['Over.', 'No.', 'No.']);
  });

  it.each([
    [
      { EVENT_REFUSED: 'Broken.', ENTITY_CHANGED: 'Changed.', ENTITY_DONE: 'Done.', '*': 'No.' },
      'Broken. Changed. Done.',
    ],
    [{ '*': ({ value }: { value: unknown }) => `${value}.` }, 'open. open. approved.'],
  ])('covers a machine that throws, has changed or has finished: %o', async (reasons, texts) => {
    const { call, logs } = await servedClaims({ reasons });
    const broken = await call('ann', 'POST 1', { type: 'BREAK' });
    const changed = await call('ann', 'POST 1', ADD, { 'if-match': '"9"' });
    await call('meg', 'POST 1', { type: 'APPROVE' });
    const answers = [broken, changed, await call('ann', 'POST 1', ADD)];
    expect(answers.map(({ detail }) => detail).join(' ')).toBe(texts);
    expect(answers.map(({ status, code }) => `${status} ${code}`)).toEqual([
      '409 EVENT_REFUSED',
      '412 ENTITY_CHANGED',
      '409 ENTITY_DONE',
    ]);
    expect(logs).toMatchObject([{ code: 'EVENT_REFUSED', text: expect.stringContaining('secret') }]);
    expect((await call('bob', 'POST 1', ADD)).detail).toMatch(/does not exist/);
  });

  it('covers the refusals that have no snapshot, also in a stream', async () => {
    const reasons = {
      ENTITY_UNAUTHENTICATED: 'Who?',
      ENTITY_FORBIDDEN: 'Not you.',
      ENTITY_EXISTS: 'Taken.',
      ENTITY_NOT_FOUND: 'None.',
    };
    const { call, watch, claims } = await servedClaims({ reasons });
    const answers = await Promise.all([
      call('', 'GET 1'),
      call('meg', 'PUT 2'),
      call('ann', 'PUT 1'),
      call('bob', 'GET 1'),
    ]);
    expect(answers.map(({ detail }) => detail)).toEqual(Object.values(reasons));
    const next = await watch('bob', '1');
    expect((await next()).error.detail).toBe('None.');
    expect(() => claimsApi(claims, { reasons: { ENTITY_NOT_FOUND: () => 'None.' } })).toThrow('give a text');
  });

  it('is not given to a caller who has lost the view meanwhile', async () => {
    const { api } = await servedClaims({ reasons: { '*': 'secret' } });
    const answers = await Promise.all(['LEAVE', 'APPROVE'].map((type) => api(requestOf('ann', 'POST 1', { type }))));
    expect(await answers[1]?.json()).toMatchObject({ status: 409, detail: expect.not.stringContaining('secret') });
  });

  it('is logged if it is misspelt or throws, and the refusal stays', async () => {
    const { detail, logs } = await refusals({ isTrun: 'Not your turn.', isSecret: throwSecret });
    expect(await detail('ann', { type: 'PEEK' })).toMatch(/^The entity does not take/);
    expect(logs).toMatchObject([
      { code: 'OPTION_UNKNOWN', text: expect.stringContaining('"isTrun"') },
      { code: 'OPTION_UNKNOWN', text: expect.stringContaining('"PASS"') },
      { code: 'ENTITY_HANDLER_FAILED' },
    ]);
  });
});

it('a value that cannot be stored gets 400 with its field', async () => {
  const schema = v.record(v.string(), v.unknown());
  const { call } = await servedClaims({ events: { ADD: schema }, create: { schema, input: (body) => body } });
  const bad = { items: [{ toJSON: 1 }] };
  for (const answer of [await call('ann', 'POST 1', { ...ADD, ...bad }), await call('ann', 'PUT 2', bad)])
    expect(answer).toMatchObject({ status: 400, details: { field: 'items.0.toJSON' } });
  expect((await call('ann', 'POST 1', { ...ADD, note: '😀\0'.slice(1) })).status).toBe(200);
});

it("caller gets the handler's second argument", async () => {
  const { claims } = await servedClaims();
  const api = serveEntities(claims, {
    caller: (_, { user }: { user?: string }) => user,
    view: (_, user) => ({ user }),
  });
  const request = requestOf('', 'GET 1');
  expect([(await api(request, {})).status, (await api(request, { user: 'ann' })).status]).toEqual([401, 200]);
  expect((await api.read('1', request, { user: 'ann' }))?.view).toEqual({ user: 'ann' });
});
