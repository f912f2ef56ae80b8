/** @module-tag slow */

import { describe, expect, expectTypeOf, it, onTestFinished, vi } from 'vitest';
import { assign, createMachine, type EventFromLogic, type SnapshotFrom } from 'xstate';
import { createTestModel, type TestParam } from 'xstate/graph';
import { explore, generateTests, play, propertyTest } from '../../src/index.ts';

const dialog = createMachine({
  types: { events: {} as { type: 'OPEN' | 'CLOSE' | 'HELP' } | { type: 'SAVE'; text: string } },
  id: 'dialog',
  context: { text: '' },
  initial: 'closed',
  on: { HELP: {} },
  states: {
    closed: { on: { OPEN: 'open', HELP: undefined } },
    open: {
      tags: 'visible',
      on: { CLOSE: 'closed' },
      initial: 'editing',
      states: {
        editing: {
          on: {
            SAVE: {
              guard: ({ event }) => event.text !== '',
              target: 'saved',
              actions: assign({ text: ({ event }) => event.text }),
            },
          },
        },
        saved: { id: 'saved' },
      },
    },
  },
});

const values = { events: { SAVE: [{ text: '' }, { text: 'a' }] } };

const BUTTONS: Record<string, Record<string, string>> = {
  closed: { OPEN: 'editing' },
  editing: { CLOSE: 'closed', SAVE: 'saved', HELP: 'editing' },
  saved: { CLOSE: 'closed', HELP: 'saved' },
};

/** A page that records all clicks, and those on buttons that it lacks. It jams after `lifetime` openings. */
function createPage(refusals: unknown, lifetime = Infinity) {
  const clicks = [] as string[];
  const missing = new Set<string>();
  const adapter = () => {
    let view = 'closed';
    let opened = 0;
    return {
      refusals: refusals as boolean,
      deadlineMs: 0,
      start() {},
      send({ type, text }: { type: string; text?: string }) {
        clicks.push(type);
        const next = text !== '' && BUTTONS[view]?.[type];
        if (!next) missing.add(type);
        else if (type !== 'OPEN' || opened++ < lifetime) view = next;
      },
      observe: () => ({ state: view === 'closed' ? view : { open: view } }),
    };
  };
  return { adapter, clicks, missing };
}

describe('an adapter with refusals', () => {
  it('gets no unhandled, forbidden or guarded-out event, and the report says so', async () => {
    const { adapter, clicks, missing } = createPage(false);
    const { steps, notes } = await propertyTest(dialog, { adapter, values, runs: 5 });
    expect([...missing]).toEqual([]);
    expect(new Set(clicks)).toEqual(new Set(['OPEN', 'CLOSE', 'SAVE', 'HELP']));
    expect(steps).toBe(clicks.length);
    expect(notes.join()).toContain('Refusals were not tested');
  });

  it('gets refused events of the listed types only', async () => {
    const { adapter, missing } = createPage(['SAVE']);
    const { notes } = await propertyTest(dialog, { adapter, values, runs: 5 });
    expect([...missing]).toEqual(['SAVE']);
    expect(notes.join()).toContain('Refusals were tested only for SAVE.');
  });

  it('gets none while a failure is shrunk', async () => {
    const { adapter, missing } = createPage(false, 2);
    const { failure } = await explore(dialog, { adapter, values });
    expect(failure?.steps).toMatchObject(
      ['OPEN', 'CLOSE', 'OPEN', 'CLOSE', 'OPEN'].map((type) => ({ send: { type } })),
    );
    expect([...missing]).toEqual([]);
  });

  it('gets none from generated tests, which warn once', async () => {
    const warn = vi.spyOn(console, 'warn').mockImplementation(() => {});
    onTestFinished(() => warn.mockRestore());
    const { adapter, missing } = createPage(false);
    for (const test of generateTests(dialog, { coverage: ['guards', 'refusals'] }).tests) await play(adapter, test);
    expect([...missing]).toEqual([]);
    expect(warn.mock.calls).toEqual([[expect.stringContaining('Refusals were not tested')]]);
  });

  it.each([
    ['SAVE', 'a list of event types'],
    [['SAFE'], 'lists "SAFE"'],
  ])('is rejected if they are %j', async (refusals, text) => {
    const error = { code: 'ADAPTER_INCOMPLETE', message: expect.stringContaining(text) };
    await expect(explore(dialog, { adapter: createPage(refusals).adapter })).rejects.toMatchObject(error);
  });
});

describe('propertyTest', () => {
  type Snapshot = SnapshotFrom<typeof dialog>;
  type Event = EventFromLogic<typeof dialog>;

  it.each([[['open', '#saved', '*']], [['#dialog', 'open.saved', '#saved']]])(
    'calls a suite with the states %j as xstate/graph does',
    async (keys) => {
      let calls: unknown[] = [];
      let sent: Event[] = [];
      const note = (name: unknown, state: Snapshot) =>
        void calls.push([name, state.value, state.context, state.hasTag('visible'), state.can({ type: 'CLOSE' })]);
      const execute = ({ event, state }: { event: object; state: Snapshot }) => {
        sent.push(event as Event);
        note(event, state);
      };
      const suite: TestParam<Snapshot, Event> = {
        events: { OPEN: execute, CLOSE: execute, SAVE: execute, HELP: execute },
        states: Object.fromEntries(keys.map((key) => [key, (state) => note(key, state)])),
      };
      const runs: { calls: unknown[]; sent: Event[] }[] = [];
      const start = () => {
        [calls, sent] = [[], []];
      };
      await propertyTest(dialog, { ...suite, start, stop: () => runs.push({ calls, sent }), values, runs: 3 });
      expect(runs).toHaveLength(3);
      for (const run of runs) {
        start();
        await createTestModel(dialog).getPathsFromEvents(run.sent, { events: run.sent })[0]?.test(suite);
        expect(run.calls).toEqual(calls);
      }
    },
  );

  it("shrinks a suite's failure, also from a starting point", async () => {
    let text = '';
    const failing = propertyTest(dialog, {
      from: { state: 'open' },
      start: (_, from) => expect(from?.state).toEqual({ open: 'editing' }),
      events: {
        SAVE: ({ event }) => {
          expectTypeOf(event.text).toEqualTypeOf<string>();
          text = event.text.toUpperCase();
        },
      },
      states: { '#saved': ({ context }) => expect(text).toBe(context.text) },
      values,
      deadlineMs: 0,
    });
    await expect(failing).rejects.toThrow(/after 1 step: .*expected 'A' to be 'a'/);
  });

  const start = () => {};

  it.each([
    ['add a function "start"', { states: { open: start } }],
    ['"events" is a list', { start, states: {}, events: [{ type: 'OPEN' }] }],
    ['"states" must be an object', { start, events: {} }],
    ['not both', { states: {}, adapter: start }],
  ])('rejects a suite with the message %s', async (text, options) => {
    const error = { code: 'ADAPTER_INCOMPLETE', message: expect.stringContaining(text) };
    await expect(propertyTest(dialog, options as never)).rejects.toMatchObject(error);
  });

  it.each(['lost', '#lost'])('rejects an assertion for the unknown state %s', (key) =>
    expect(propertyTest(dialog, { start, states: { [key]: start } })).rejects.toMatchObject({
      code: 'ADAPTER_STATE_UNKNOWN',
    }),
  );

  it('passes fixtures to the adapter', async () => {
    const page = createPage(true);
    const { steps } = await propertyTest(dialog, {
      fixtures: { page },
      adapter: (given) => given.page.adapter(),
      runs: 1,
    });
    expect(page.clicks).toHaveLength(steps);
  });
});
