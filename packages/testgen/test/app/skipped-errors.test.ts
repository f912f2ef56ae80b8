/** @module-tag slow */

// biome-ignore-all lint/suspicious/noExplicitAny: the machines are written as in JavaScript
import { expect, it, vi } from 'vitest';
import { assign, createActor, createMachine, fromPromise } from 'xstate';
import { searchMachine } from '../../src/index.ts';

const foreign = vi.fn();
const helpers = {
  foreign,
  close: (link: any) => link.close(),
  closeIfOpen(link: any) {
    if (link) link.close();
  },
};
const actionOf = (code: string) =>
  new Function(...Object.keys(helpers), `return function hangUp({ context, event }) { ${code} }`)(
    ...Object.values(helpers),
  );
const link = { close: foreign, socket: { close: foreign } };
const machineWith = (actions: unknown, on = {}, context: unknown = { link: null, isOpen: false, list: [] }) =>
  createMachine({ context, on: { OPEN: { actions: assign({ link }) }, CLOSE: { actions }, ...on } } as never);

function throwsUnderXState(action: unknown): boolean {
  const actor = createActor(machineWith(action));
  actor.subscribe({ error() {} });
  actor.start().send({ type: 'CLOSE' });
  return actor.getSnapshot().status === 'error';
}

it.each([
  'context.link.close()',
  'context.link.socket.close()',
  'foreign(); const { link } = context; link.close()',
  'const { socket } = context.link; foreign(socket)',
  'context.link.onclose = null; foreign()',
  'closeIfOpen(context.link); foreign(context.link.id)',
  'if (context.isOpen) foreign(); context.link.close()',
  'if (context.link.isOpen) foreign()',
])('reports %s, and does not run it', async (code) => {
  expect(throwsUnderXState(actionOf(code))).toBe(true);
  foreign.mockClear();
  const { verdict, defects, properties } = await searchMachine(machineWith(actionOf(code)));
  expect(defects).toMatchObject([{ kind: 'error', steps: [{ send: { type: 'CLOSE' } }] }]);
  expect(defects[0]?.message).toMatch(/"hangUp" .* context\.link,/);
  expect([verdict, properties[0]]).toMatchObject(['violated', { verdict: 'violated' }]);
  expect(foreign).not.toHaveBeenCalled();
});

it.each([
  'if (!context.link) return; context.link.close()',
  'if (!context.isOpen) { foreign(); return } context.link.close()',
  'if (context.isOpen) context.link.close()',
  'context.link?.socket.close()',
  'context.link && context.link.close()',
  'context.isOpen ? context.link.close() : foreign()',
  'try { context.link.close() } catch {}',
  'switch (event.type) { case "OTHER": context.link.close() }',
  'for (const each of context.list) context.link.close()',
  'context.list.forEach(() => context.link.close())',
  'context.list.map(() => context.link).forEach(close)',
  'foreign(() => context.link.close())',
  'closeIfOpen(context.link)',
  'if (context.isOpen) close(context.link)',
  '(context.link ?? { close: foreign }).close()',
  'let { link } = context; if (!link) link = { close: foreign }; link.close()',
  'foreign({ ...context.link })',
])('does not report %s', async (code) => {
  expect(throwsUnderXState(actionOf(code))).toBe(false);
  const { defects, properties } = await searchMachine(machineWith(actionOf(code)));
  expect(defects).toEqual([]);
  expect(properties[0]).toEqual({ name: 'No errors are thrown', verdict: 'holds', caveat: '1 action did not run' });
});

const hangUp = actionOf('context.link.close()');

it('finds a part that becomes null later, although no guard reads it', async () => {
  const { defects } = await searchMachine(machineWith(hangUp, { DROP: { actions: assign({ link: null }) } }, { link }));
  expect(defects).toMatchObject([{ steps: [{ send: { type: 'DROP' } }, { send: { type: 'CLOSE' } }] }]);
});

it('finds a part of an event', async () => {
  const cases = { events: { CLOSE: [{ user: { id: 1 } }, { user: null }] } };
  const { defects } = await searchMachine(machineWith(actionOf('foreign(event.user.id)')), { cases });
  expect(defects).toMatchObject([{ steps: [{ send: { user: null } }] }]);
});

it.each<[string, unknown]>([
  ['skipped code fills the part', machineWith([actionOf('context.link = foreign()'), hangUp])],
  ['only other code can fill it', machineWith(actionOf('context.ref.current.focus()'), {}, { ref: { current: null } })],
  ['a guard is provided later', machineWith([], { CLOSE: { guard: 'isOpen', actions: hangUp } })],
  [
    'the check has invented it',
    createMachine({
      context: { link },
      invoke: {
        src: fromPromise(foreign),
        onDone: { actions: assign({ link: ({ event }: any) => event.output }) },
        onError: {},
      },
      on: { CLOSE: { actions: hangUp } },
    } as never),
  ],
])('does not report it if %s', async (_, machine) => {
  expect((await searchMachine(machine as never)).defects).toEqual([]);
});

it('can be turned off with the rule', async () => {
  expect((await searchMachine(machineWith(hangUp), { ignore: ['error'] })).defects).toEqual([]);
});
