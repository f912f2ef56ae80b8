import { setImmediate } from 'node:timers/promises';
import * as v from 'valibot';
import { describe, expect, expectTypeOf, it, vi } from 'vitest';
import { serveEntities } from '../../src/web/server/index.ts';
import { range, TestInstances } from '../instances.ts';
import { ADD, claimMachine, claimsApi, messagesOf, requestOf, servedClaims, throwSecret } from './served-claims.ts';

const KEY = { 'idempotency-key': 'k' };

describe('a request', () => {
  it('gets only the view and the possible events of its caller', async () => {
    const { api, call } = await servedClaims();
    const shown = { revision: 1, view: { cents: 0 }, can: { APPROVE: false, LEAVE: true, BREAK: true } };
    expect(await call('ann', 'GET 1')).toEqual({ status: 200, ...shown });
    expect((await call('meg', 'GET 1')).can.APPROVE).toBe(true);
    expect((await call('', 'GET 1')).status).toBe(401);
    expect(await api.read('1', requestOf('ann', 'GET 1'))).toEqual(shown);
    expect(await api.read('1', { id: 'ann', role: 'clerk' })).toEqual(shown);
    expect(await api.read('1', undefined)).toBeUndefined();
  });

  it('cannot tell a hidden entity from a missing one, and causes no step in it', async () => {
    const { call } = await servedClaims();
    const missing = await call('bob', 'GET 2');
    expect(missing.status).toBe(404);
    expect(await call('bob', 'GET 1')).toEqual(missing);
    expect(await call('bob', 'POST 1', ADD, KEY)).toEqual(missing);
    expect((await call('ann', 'GET 1')).revision).toBe(1);
  });

  const refusals = [new Response(null, { status: 401 }), new Error('denied')];

  it.each(refusals)('has no user if caller returns %s', async (result) => {
    const { api, call } = await servedClaims({ caller: () => result, view: () => ({}) });
    for (const answer of [await call('', 'GET 1'), await call('', 'POST -', { ids: [] })])
      expect(answer.status).toBe(401);
    for (const from of [requestOf('', 'GET 1'), result]) expect(await api.read('1', from as never)).toBeUndefined();
  });

  it('is checked by a union of schemas with the type', async () => {
    const type = v.literal('ADD');
    const cents = v.number();
    const schema = v.union([v.object({ type, euros: cents }), v.object({ type, cents })]);
    const { call } = await servedClaims({ events: { ADD: schema } });
    expect((await call('ann', 'POST 1', ADD)).view).toEqual({ cents: 5 });
    expect((await call('ann', 'POST 1', { ...ADD, cents: '' })).status).toBe(400);
  });

  it.each([undefined, null, false, 0, '', Number.NaN, ...refusals])(
    'is denied by the view or input %s',
    async (result) => {
      const { call, watch } = await servedClaims({ view: () => result, create: { input: async () => result } });
      const answers = [await call('ann', 'GET 1'), await call('ann', 'POST 1', ADD), await call('ann', 'PUT 2')];
      expect(answers.map(({ status }) => status)).toEqual([404, 404, 403]);
      expect(await (await watch('ann', '1'))()).toMatchObject({ error: { status: 404 } });
    },
  );

  it.each([
    ['with', v.strictObject({ type: v.literal('ADD'), cents: v.number() })],
    ['without', v.strictObject({ cents: v.number() })],
  ])('is checked by a schema %s the type', async (_, schema) => {
    const { call } = await servedClaims({ events: { ADD: schema } });
    expect((await call('ann', 'POST 1', ADD)).view).toEqual({ cents: 5 });
    expect((await call('ann', 'POST 1', { ...ADD, cents: '' })).details.issues).toMatchObject([{ field: 'cents' }]);
  });

  it('gets 400 with the field of an invalid event', async () => {
    const { call } = await servedClaims();
    for (const [body, field] of [
      [{ type: 'RESET' }, 'type'],
      [{ type: 'constructor' }, 'type'],
      [{ type: ['LEAVE'] }, 'type'],
      [null, 'type'],
      [{ type: 'LEAVE', cents: 1 }, 'cents'],
      [{ type: 'ADD', cents: '1' }, 'cents'],
      ['{"type":"ADD","cents":1,"a":{"__proto__":{}}}', '__proto__'],
      ['['.repeat(99) + ']'.repeat(99), ''],
      ['{', ''],
    ])
      expect(await call('ann', 'POST 1', body)).toMatchObject({ status: 400, definite: true, details: { field } });
  });

  it("sends the schema's output under the listed type", async () => {
    const schema = v.pipe(
      v.any(),
      v.transform(() => ({ type: 'RESET', cents: 7 })),
    );
    const { call } = await servedClaims({ events: { ADD: schema } });
    expect((await call('ann', 'POST 1', ADD)).view).toEqual({ cents: 7 });
  });

  it("gets 409 without a guard's name or an error's text", async () => {
    const { call } = await servedClaims();
    const answers = [await call('ann', 'POST 1', { type: 'APPROVE' }), await call('ann', 'POST 1', { type: 'BREAK' })];
    expect((await call('meg', 'POST 1', { type: 'APPROVE' })).status).toBe(200);
    answers.push(await call('ann', 'POST 1', ADD));
    expect(answers).toMatchObject(
      ['EVENT_NOT_TAKEN', 'EVENT_REFUSED', 'ENTITY_DONE'].map((code) => ({ code, status: 409 })),
    );
    expect(JSON.stringify(answers)).not.toContain('secret');
  });

  it.each<[number, string, Parameters<typeof servedClaims>[0], boolean]>([
    [503, 'caller throws', { caller: throwSecret }, true],
    [500, 'the caller is too large', { caller: () => 'x'.repeat(5_000) }, true],
    [500, 'view is async', { view: async () => undefined }, true],
    [500, 'view throws after the step', { view: ({ context }) => (context.cents ? throwSecret() : {}) }, false],
  ])('gets %i if %s', async (status, _, options, definite) => {
    const { call, logs } = await servedClaims(options);
    const answer = await call('ann', 'POST 1', ADD);
    expect(answer).toMatchObject({ status, definite });
    expect(JSON.stringify(answer)).not.toContain('secret');
    expect(logs).toMatchObject([{ code: 'ENTITY_HANDLER_FAILED' }]);
  });

  it('shares its key only with requests of the same user, whose role may change', async () => {
    const { call, roles } = await servedClaims();
    await call('ann', 'POST 1', ADD, KEY);
    roles.set('ann', 'manager');
    expect((await call('ann', 'POST 1', ADD, KEY)).view.cents).toBe(5);
    expect((await call('meg', 'POST 1', ADD, KEY)).view.cents).toBe(10);
  });

  it('that has removed its own view gets 204 on every try', async () => {
    const { call, claims } = await servedClaims();
    const leave = (headers = KEY) => call('ann', 'POST 1', { type: 'LEAVE' }, headers);
    expect([await leave(), await leave()]).toEqual([{ status: 204 }, { status: 204 }]);
    for (const key of range(40)) await claims.get('1').send(ADD, { key: `${key}` });
    expect(await leave()).toEqual({ status: 204 });
    expect((await leave({ 'idempotency-key': 'other' })).status).toBe(404);
  });

  it('creates only with the option, and gets the same refusal for a hidden id as for a forbidden one', async () => {
    expect((await (await servedClaims({ create: undefined as never })).call('ann', 'PUT 2')).status).toBe(405);
    const { call } = await servedClaims();
    expect((await call('ann', 'PUT 2', { owner: 'bob' })).status).toBe(400);
    for (const _ of range(2)) expect((await call('ann', 'PUT 2', undefined, KEY)).status).toBe(201);
    expect((await call('ann', 'PUT 2')).code).toBe('ENTITY_EXISTS');
    expect(await call('bob', 'PUT 2')).toEqual({ ...(await call('meg', 'PUT 3')), status: 403 });
  });

  it('reaches any id', async () => {
    const { call, claims } = await servedClaims({ view: (_, __, id) => id });
    for (const id of ['..', '-', 'a/b.c', '%2F ü+?#']) {
      await claims.get(id).create({ owner: 'ann' });
      expect((await call('ann', `GET -?id=${encodeURIComponent(id)}`)).view).toBe(id);
      if (id.length > 2) expect((await call('ann', `GET ${encodeURIComponent(id)}`)).view).toBe(id);
    }
    expect((await call('ann', 'GET %E0')).status).toBe(400);
  });

  it('is refused if it writes from another origin', async () => {
    const { base, call } = await servedClaims({ origins: ['https://listed.example'] });
    const origin = 'https://app.example';
    for (const [headers, status] of [
      [{ origin: base }, 200],
      [{ origin, 'sec-fetch-site': 'same-origin' }, 200],
      [{ origin, 'x-forwarded-host': 'app.example' }, 200],
      [{ origin: 'https://listed.example', 'sec-fetch-site': 'cross-site' }, 200],
      [{ origin }, 403],
      [{ origin: 'null' }, 403],
      [{ origin, 'sec-fetch-site': 'same-site' }, 403],
      [{ 'sec-fetch-site': 'cross-site' }, 403],
    ] as const)
      expect((await call('ann', 'POST 1', ADD, headers)).status, JSON.stringify(headers)).toBe(status);
  });

  it('gets 413 for a large body, with or without a declared length', async () => {
    const { base, call } = await servedClaims({ maxBodyBytes: 10 });
    expect((await call('ann', 'POST 1', ADD)).status).toBe(413);
    const chunked = { body: new Blob([JSON.stringify(ADD)]).stream(), duplex: 'half' };
    expect((await fetch(requestOf('ann', 'POST 1', '', {}, base), chunked)).status).toBe(413);
  });
});

describe('a stream', () => {
  it('follows the steps, and ends when its caller loses the view', async () => {
    const { claims, watch } = await servedClaims();
    const next = await watch('ann', '1');
    expect(await next()).toMatchObject({ id: '1', view: { cents: 0 } });
    await claims.get('1').send(ADD);
    expect((await next()).view).toEqual({ cents: 5 });
    await claims.get('1').send({ type: 'LEAVE' });
    expect([await next(), await next()]).toMatchObject([{ id: '1', error: { status: 404 } }, undefined]);
  });

  it('ends with a session before the next view, and with a role at the next heartbeat', async () => {
    const { claims, clock, roles, watch } = await servedClaims();
    const ann = await watch('ann', '1');
    const meg = await watch('meg', '1');
    await Promise.all([ann(), meg()]);
    roles.delete('ann');
    await claims.get('1').send(ADD);
    expect([await ann(), await ann()]).toMatchObject([{ error: { status: 401 } }, undefined]);
    await meg();
    roles.set('meg', 'clerk');
    await clock.advance(15_000);
    expect([await meg(), await meg()]).toMatchObject([{ error: { status: 404 } }, undefined]);
  });

  it('follows an id through creations, deletions and a final state', async () => {
    const { call, claims, clock, watch } = await servedClaims();
    const next = await watch('ann', '1', '2');
    const claim = claims.get('2');
    await Promise.all([next(), next()]);
    const beat = () => clock.advance(15_000);
    for (const [change, message] of [
      [() => call('ann', 'PUT 2'), { view: { cents: 0 } }],
      [() => claim.delete(), { error: { status: 404 } }],
      [() => claim.create({ owner: 'ann' }).then(beat), { view: { cents: 0 } }],
      [() => call('meg', 'POST 2', { type: 'APPROVE' }), { can: { LEAVE: false } }],
      [() => claim.delete().then(beat), { error: { status: 404 } }],
    ] as const) {
      await change();
      expect(await next()).toMatchObject({ id: '2', ...message });
    }
  });

  it('says nothing about the steps of a hidden entity, and ends at a shutdown', async () => {
    const { call, system, watch } = await servedClaims();
    const next = await watch('bob', '1');
    expect((await next()).error).toEqual(await call('bob', 'GET 2'));
    await call('ann', 'POST 1', ADD);
    await system.shutdown();
    expect([await next(), await next()]).toMatchObject([{ error: { code: 'SYSTEM_STOPPED' } }, undefined]);
    expect((await call('ann', 'POST -', { ids: ['1'] })).status).toBe(503);
  });

  it('gives a slow reader the latest view, and drops a stuck one', async () => {
    const { api, claims, clock } = await servedClaims();
    const next = messagesOf(await api(requestOf('ann', 'POST -', { ids: ['1'] })));
    for (const _ of range(50))
      await claims
        .get('1')
        .send(ADD)
        .then(() => clock.advance(1));
    // Quick steps are joined for this long.
    await clock.advance(250);
    expect((await next()).view).toEqual({ cents: 250 });
    await clock.advance(300_000);
    expect(claims.status().pending).toBe(0);
    expect(await next()).toBeUndefined();
  });

  it('shares one watch, counts against the limits, and frees both when its reader leaves', async () => {
    const { api, call, claims, clock, roles, watch } = await servedClaims({ maxSubscriptions: 10 });
    for (const user of range(10)) roles.set(`${user}`, 'manager');
    const streams = await Promise.all(range(10).map((user) => watch(`${user}`, '1')));
    await Promise.all(streams.map((next) => next()));
    const second = api(requestOf('0', 'POST -', { ids: ['1'] }));
    await setImmediate().then(() => clock.advance(500));
    expect((await second).status).toBe(429);
    expect((await call('ann', 'POST -', { ids: ['1'] })).status).toBe(503);
    expect((await call('ann', 'POST -', { ids: range(1_001).map(String) })).status).toBe(400);
    expect(claims.status().pending).toBe(1);
    for (const { close } of streams) await close();
    await vi.waitFor(() => expect(claims.status().pending).toBe(0), 20_000);
    expect(await (await watch('0', '1'))()).toHaveProperty('view');
  });
});

it('an instance with host: false serves writes and streams, and reports an indefinite failure', async () => {
  const world = new TestInstances();
  await world.open('a', claimMachine);
  const { api } = claimsApi(await world.open('web', claimMachine, { host: false }));
  const call = (line: string, body?: unknown) => world.settle(api(requestOf('ann', line, body, KEY)));
  expect((await call('PUT 1')).status).toBe(201);
  const next = messagesOf(await call('POST -', { ids: ['1'] }));
  await world.settle(next());
  world.deliveries = ({ to }) => (to.endsWith('@web') ? [] : [1]);
  expect(await (await call('POST 1', ADD)).json()).toMatchObject({ status: 504, definite: false });
  world.deliveries = () => [1];
  expect(await (await call('POST 1', ADD)).json()).toMatchObject({ view: { cents: 5 } });
  expect((await world.settle(next())).view).toEqual({ cents: 5 });
});

it('serveEntities checks its options, and infers the types of a client', async () => {
  const { api, claims } = await servedClaims();
  for (const options of [{ view: undefined }, { events: { ADD: false } }, { create: true }, { origins: ['*'] }])
    expect(() => claimsApi(claims, options as never)).toThrow(`Invalid option ${Object.keys(options)}`);
  type Types = (typeof api)['~types'];
  expectTypeOf<Types['view']>().toEqualTypeOf<{ cents: number }>();
  expectTypeOf<Types['can']>().toEqualTypeOf<'APPROVE' | 'LEAVE' | 'BREAK'>();
  expectTypeOf(ADD).toExtend<Types['event']>();
  expectTypeOf<{ type: 'ADD' }>().not.toExtend<Types['event']>();
  const open = { caller: () => 'ann', view: () => ({}) };
  // @ts-expect-error The event needs a payload.
  serveEntities(claims, { ...open, events: { ADD: true } });
  // @ts-expect-error The field has another type.
  serveEntities(claims, { ...open, events: { ADD: v.object({ cents: v.string() }) } });
  // @ts-expect-error The machine has no such event.
  serveEntities(claims, { ...open, events: { LEAVE: true, APROVE: true } });
});
