import { expect, expectTypeOf, it } from 'vitest';
import { serveEntities } from '../../src/web/server/index.ts';
import { ADD, requestOf, servedClaims } from './served-claims.ts';

it.each([null, undefined])('a caller whose id is %s is not signed in', async (id) => {
  const { api, call } = await servedClaims({ caller: () => ({ id }), view: () => ({}), lists: { all: () => ({}) } });
  const answers = await Promise.all([
    call('', 'GET 1'),
    call('', 'GET -?list=all'),
    call('', 'POST 1', ADD),
    call('', 'PUT 2'),
    call('', 'POST -', { ids: ['1'] }),
  ]);
  expect(answers.map(({ status }) => status)).toEqual([401, 401, 401, 401, 401]);
  expect([await api.read('1', requestOf('', 'GET 1')), await api.read('1', { id } as never)]).toEqual([
    undefined,
    undefined,
  ]);
});

it.each([{ id: 0 }, { name: 'ann' }, 'ann'])('the caller %o is signed in', async (caller) => {
  const { call } = await servedClaims({ caller: () => caller, view: () => ({}) });
  expect((await call('', 'GET 1')).status).toBe(200);
});

it('an error in a view has only its name and its code', async () => {
  const config = { headers: { authorization: 'made-up' } };
  const refused = Object.assign(new TypeError('made-up'), { code: 'ECONNREFUSED', config });
  const ofClient = Object.assign(new Error('made-up'), { code: config, toJSON: () => config });
  const { call } = await servedClaims({ view: () => ({ refused, tries: [{ error: ofClient }] }) });
  expect((await call('ann', 'GET 1')).view).toEqual({
    refused: { name: 'TypeError', code: 'ECONNREFUSED' },
    tries: [{ error: { name: 'Error' } }],
  });
});

it('the type of a view shows what is left of an error', async () => {
  const { claims } = await servedClaims();
  const view = () => ({ error: new Error() as Error | null, note: { name: 'a', message: 'b' } });
  const shown = await serveEntities(claims, { caller: () => 'ann', view }).read('1', 'ann');
  expect(shown?.view).toEqual({ error: { name: 'Error' }, note: { name: 'a', message: 'b' } });
  expectTypeOf<NonNullable<typeof shown>['view']>().toEqualTypeOf<{
    error: { name: string; code?: string | number } | null;
    note: { name: string; message: string };
  }>();
});

it.each([new Set([1]), new Map(), /a/, Uint8Array.of(1), Promise.resolve()])('a view with %o fails', async (cards) => {
  const { call, watch, logs } = await servedClaims({ view: () => ({ hand: { cards } }), lists: { all: () => ({}) } });
  const failure = { status: 500, code: 'ENTITY_HANDLER_FAILED' };
  expect(await call('ann', 'GET 1')).toMatchObject(failure);
  expect(await call('ann', 'GET -?list=all')).toMatchObject({ error: failure });
  expect(await (await watch('ann', '1'))()).toMatchObject({ error: failure });
  expect(logs[0]?.text).toContain('field "cards"');
});

it('a view may have dates and instances, and NaN is logged once', async () => {
  class Money {
    cents = 5;
    get [Symbol.toStringTag]() {
      return 'Money';
    }
  }
  const view = () => ({ at: new Date(0), price: new Money(), none: undefined, mean: Number.NaN });
  const { call, logs } = await servedClaims({ view });
  await call('ann', 'GET 1');
  expect((await call('ann', 'GET 1')).view).toEqual({ at: new Date(0).toJSON(), price: { cents: 5 }, mean: null });
  expect(logs).toMatchObject([
    { code: 'ENTITY_VIEW_NOT_JSON', text: expect.stringContaining('NaN in the field "mean"') },
  ]);
});
