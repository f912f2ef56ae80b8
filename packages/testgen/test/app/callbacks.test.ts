/** @module-tag slow */

import { expect, it } from 'vitest';
import { type AnyEventObject, assign, createMachine, emit, fromCallback } from 'xstate';
import { type AppProperty, searchMachine } from '../../src/index.ts';

type Send = (event: AnyEventObject) => void;
type Code = (args: { sendBack: Send; receive: (listener: () => void) => void }) => void;

const load = async (_?: unknown) => true;
const kept: Send[] = [];
const finish = (send: Send) => send({ type: 'DONE' });
async function work({ report }: { report: Send }) {
  for (const _ of kept) report({ type: 'PROGRESS' });
  if (await load()) return finish(report);
  report({ type: 'DONE' });
}
const viaHelper: Code = ({ sendBack }) => void work({ report: sendBack });

const eventually: AppProperty = { name: 'Ends', kind: 'eventually', holds: (state) => state.matches('end') };
const leadsTo: AppProperty = { ...eventually, kind: 'leadsTo', when: (state) => !state.matches('end') };
const invokeOf = (code: Code) => ({ id: 'job', src: fromCallback(code) });
const check = (config: object, options: object = {}) =>
  searchMachine(createMachine({ initial: 'a', ...config }), { properties: [leadsTo], ...options });
/** A machine that needs a further event after `DONE`. */
const needsTwo = (code: Code) => ({
  invoke: invokeOf(code),
  states: { a: { on: { DONE: 'b' } }, b: { on: { DONE: 'end', FAILED: 'end' } }, end: {} },
});

const ONCE: Record<string, Code> = {
  'a timeout': (args) => {
    const timer = setTimeout(() => args.sendBack({ type: 'DONE' }));
    return () => clearTimeout(timer);
  },
  'a timeout that refreshes something else': ({ sendBack }) => {
    const session = { refresh: load };
    const timer = setTimeout(() => [session.refresh(), finish(sendBack)]);
    return () => clearTimeout(timer);
  },
  'a promise': ({ sendBack }) =>
    load()
      .then(() => sendBack({ type: 'DONE' }))
      .catch(() => sendBack({ type: 'FAILED' })),
  'a local function': ({ sendBack }) => {
    const run = async () => {
      try {
        await load();
        sendBack({ type: 'DONE' });
      } catch {
        sendBack({ type: 'FAILED' });
      }
    };
    run();
  },
  'a listener with once': ({ sendBack }) =>
    new EventTarget().addEventListener('a', () => finish(sendBack), { once: true }),
  'a listener of once': ({ sendBack }) => Object(kept).once('a', () => finish(sendBack)),
  'exclusive places in helpers': viaHelper,
  'a helper that gets the type': ({ sendBack }) => {
    const report = (type: string) => sendBack({ type });
    load().then(
      () => report('DONE'),
      () => report('FAILED'),
    );
  },
};
it.each(Object.entries(ONCE))('expects no further event from %s', async (_, code) => {
  const { failures, bounds } = await check(needsTwo(code));
  expect(failures).toMatchObject([{ property: 'Ends', steps: [{ relay: 'job', event: { type: 'DONE' } }] }]);
  expect(bounds.join()).toMatch(/job sends at most once for each start: DONE/);
});

const AGAIN: Record<string, Code> = {
  'an interval': ({ sendBack }) => setInterval(() => finish(sendBack)),
  'a listener': ({ sendBack, receive }) => receive(() => finish(sendBack)),
  'a listener without once': ({ sendBack }) =>
    new EventTarget().addEventListener('a', () => finish(sendBack), { once: false }),
  'a refreshed timeout': ({ sendBack }) => {
    const timer = setTimeout(() => {
      finish(sendBack);
      timer.refresh();
    });
  },
  'a loop': ({ sendBack }) => {
    for (const _ of kept) setTimeout(() => finish(sendBack));
  },
  recursion: ({ sendBack }) => {
    setTimeout(function poll() {
      finish(sendBack);
      setTimeout(poll);
    });
  },
  'a function that is called and stored': ({ sendBack }) => {
    const done = () => finish(sendBack);
    done();
    Object.assign(new EventTarget(), { onclick: done });
  },
  'a function that is called and returned': ({ sendBack }) => {
    const done = () => finish(sendBack);
    done();
    return done;
  },
  'a callback of a list': ({ sendBack }) => kept.map(() => finish(sendBack)),
  'two calls': ({ sendBack }) => [finish(sendBack), finish(sendBack)],
  'a stored sendBack': ({ sendBack }) => [finish(sendBack), kept.push(sendBack)],
  'a computed type': ({ sendBack }) => [finish(sendBack), sendBack({ type: String(kept) })],
  'an earlier timeout': ({ sendBack }) => [setTimeout(() => sendBack({ type: 'FAILED' })), finish(sendBack)],
  'a shadowed setTimeout': ({ sendBack, receive: setTimeout }) => setTimeout(() => finish(sendBack)),
  'a later error': ({ sendBack }) =>
    load()
      .then(() => finish(sendBack))
      .then(load)
      .catch(() => finish(sendBack)),
  'a finally block': ({ sendBack }) => {
    try {
      return finish(sendBack);
    } finally {
      finish(sendBack);
    }
  },
};
it.each(Object.entries(AGAIN))('expects a further event from %s', async (_, code) => {
  expect((await check(needsTwo(code))).verdict).toBe('holds');
});

it("does not send a helper's event from outside, and says so", async () => {
  const { verdict, bounds } = await check(
    { invoke: invokeOf(viaHelper), states: { a: { on: { DONE: 'b' } }, b: { on: { DONE: 'end' } }, end: {} } },
    { properties: [eventually] },
  );
  expect(verdict).toBe('violated');
  expect(bounds).toContain('Not sent from outside: DONE.');
});

it('says that it takes a callback to send, although its code can end without that', async () => {
  const invoke = invokeOf(({ sendBack }) => load().then((isOk) => isOk && finish(sendBack)));
  const { bounds } = await check({ invoke, states: { a: { on: { DONE: 'end' } }, end: {} } });
  expect(bounds).toContainEqual(expect.stringMatching(/even if their code can end without it: job/));
});

it('lets a restarted callback send again', async () => {
  const invoke = invokeOf(viaHelper);
  const states = { a: { invoke, on: { DONE: 'b' } }, b: { invoke, on: { DONE: 'end' } }, end: {} };
  expect((await check({ states })).verdict).toBe('holds');
});

it('repeats relay cases, and says so', async () => {
  const cases = { actors: { job: { relay: [{ type: 'DONE' }] } } };
  const { verdict, bounds } = await check(needsTwo(viaHelper), { cases });
  expect(verdict).toBe('holds');
  expect(bounds).toContain('The check assumes that job can go on sending.');
});

it.each([
  { on: { BEGUN: '.a', DONE: '.end' }, states: { a: {}, end: {} } },
  { states: { a: { on: { BEGUN: 'b', DONE: 'a' } }, b: { on: { DONE: 'end' } }, end: {} } },
])('is not stuck by an order that the code rules out', async (config) => {
  const invoke = invokeOf(({ sendBack }) => [sendBack({ type: 'BEGUN' }), work({ report: sendBack })]);
  expect((await check({ invoke, ...config })).verdict).toBe('holds');
});

it.each<[string, Code]>([
  ['events["DONE"]', viaHelper],
  ['actors["job"].relay', ({ sendBack }) => [sendBack({ type: 'DONE' }), kept.push(sendBack)]],
])('marks a step whose fields were invented, and suggests %s', async (advice, code) => {
  const DONE = { guard: ({ event }: { event: AnyEventObject }) => event.size === 3, target: 'b' };
  const config = { invoke: invokeOf(code), states: { a: { on: { DONE } }, b: {} } };
  const properties = [{ name: 'Stays', kind: 'always', holds: ({ value }: { value: unknown }) => value === 'a' }];
  const storyOf = async (cases: object) => (await check(config, { properties, cases })).failures[0]?.story[1]?.join();
  expect(await storyOf({})).toContain(advice);
  expect(await storyOf({ events: { DONE: [{ size: 3 }] } })).not.toContain('invented');
});

it('is stuck although the callback still sends values that the machine only emits', async () => {
  const src: Code = ({ sendBack, receive }) => [receive(() => sendBack({ type: 'PROGRESS' })), finish(sendBack)];
  const guard = ({ context }: { context: { text: string } }) => btoa(encodeURI(context.text)) === '?';
  const { failures } = await check(
    {
      context: { text: '' },
      invoke: invokeOf(src),
      on: { PROGRESS: { actions: emit(({ event }) => ({ type: 'shown', part: (event as AnyEventObject).part })) } },
      states: {
        a: { on: { DONE: { target: 'b', actions: assign({ text: ({ event }) => event.text }) }, PROGRESS: 'end' } },
        b: { always: { guard, target: 'end' } },
        end: {},
      },
    },
    { cases: { events: { DONE: [{ text: 'a' }] } } },
  );
  expect(failures).toMatchObject([{ property: 'Ends' }, { kind: 'stuck' }]);
});

it.each<[string, Code]>([
  ['DOEN', ({ sendBack }) => setTimeout(() => sendBack({ type: 'DOEN' }))],
  ['FAILED', ONCE['a promise'] as Code],
])('is stuck after %s, which no state handles', async (type, code) => {
  const { failures, bounds } = await check({ invoke: invokeOf(code), states: { a: { on: { DONE: 'end' } }, end: {} } });
  expect(failures).toMatchObject([{ property: 'Ends', steps: [{ event: { type } }] }]);
  expect(bounds.join()).not.toContain('may send any');
});

it('is stuck after an event that comes too early', async () => {
  const states = { a: { after: { 10: 'b' } }, b: { on: { DONE: 'end' } }, end: {} };
  const { verdict, bounds } = await check({ invoke: invokeOf(viaHelper), states });
  expect(verdict).toBe('violated');
  expect(bounds).toContain('A callback sends what its code can send, and fails only with "fail" cases.');
});

const begin = (send: Send) => send({ type: 'BEGUN' });
it.each<[string, string, Code]>([
  ['an await', 'holds', async ({ sendBack }) => [begin(sendBack), await load(), finish(sendBack)]],
  ['a repeated event', 'holds', ({ sendBack }) => [begin(sendBack), begin(sendBack), finish(sendBack)]],
  ['an unhandled event', 'holds', ({ sendBack }) => [sendBack({ type: 'LOG' }), begin(sendBack), finish(sendBack)]],
  ['&&', 'violated', ({ sendBack }) => [kept[0] && begin(sendBack), finish(sendBack)]],
  ['?.', 'violated', ({ sendBack }) => [Object(kept).log?.(begin(sendBack)), finish(sendBack)]],
  ['a default', 'violated', ({ sendBack }, _ = begin(sendBack)) => finish(sendBack)],
  [
    'a finally block',
    'holds',
    async ({ sendBack }) => {
      try {
        await load();
        begin(sendBack);
      } catch (error) {
        Object(kept).report(error);
        begin(sendBack);
      } finally {
        finish(sendBack);
      }
    },
  ],
  [
    'the handlers of a promise',
    'holds',
    ({ sendBack }) =>
      load()
        .then(() => begin(sendBack))
        .catch((error) => [error.message, begin(sendBack)])
        .finally(() => finish(sendBack)),
  ],
  [
    'code that runs before an earlier await ends',
    'holds',
    ({ sendBack }) => [(async () => [await load(), finish(sendBack)])(), begin(sendBack)],
  ],
  [
    'a call in place of a handler',
    'violated',
    ({ sendBack }) =>
      load()
        .then(() => sendBack({ type: 'BEGUN' }))
        .then(sendBack({ type: 'DONE' }) as never),
  ],
  [
    'a generator',
    'violated',
    ({ sendBack }) => {
      const steps = (function* () {
        yield sendBack({ type: 'BEGUN' });
      })();
      sendBack({ type: 'DONE' });
      steps.next();
    },
  ],
  ['a timeout', 'violated', ({ sendBack }) => [setTimeout(() => begin(sendBack)), finish(sendBack)]],
])('follows the order of sends with %s: %s', async (_, verdict, code) => {
  const states = { a: { on: { BEGUN: 'b', DONE: 'bad' } }, b: { on: { DONE: 'end' } }, bad: {}, end: {} };
  expect((await check({ invoke: invokeOf(code), states })).verdict).toBe(verdict);
});
