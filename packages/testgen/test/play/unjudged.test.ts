/** @module-tag slow */

import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { assign, createMachine } from 'xstate';
import { explore, generateTests } from '../../src/index.ts';
import { createPayloads } from '../../src/payloads/create.ts';
import { forModel, play } from '../../src/play/index.ts';
import { replayOnSystem } from '../../src/random/replay.ts';
import type { Expectation } from '../../src/steps/test-case.ts';
import { toTestSubject } from '../../src/world/subject.ts';

const send = { type: 'ADD' };
const counter = createMachine({
  context: { count: 0 },
  on: {
    ADD: { guard: ({ context }) => context.count < 2, actions: assign({ count: ({ context }) => context.count + 1 }) },
  },
});

describe('an observation that becomes undefined', () => {
  const start = { state: 'open', context: { count: 1, label: 'a', page: 1 } };
  const playWith = (change: Expectation, last: unknown) => {
    const shown = { state: 'open', context: { count: 1, label: 'a' } };
    const seen = [shown, shown, last] as Expectation[];
    const adapter = () => ({ start() {}, send: () => void seen.shift(), observe: () => seen[0] as Expectation });
    const steps = [{}, change].map((each) => ({ send, state: 'open', ...each }));
    return play(adapter, { start, steps }, { deadlineMs: 0 });
  };

  it.each([
    ['context', { state: 'open', context: undefined }],
    ['context', { context: null }],
    ['state', { state: undefined, context: { count: 2 } }],
    ['state, context', undefined],
  ])('fails for a lost %s (%#)', async (field, last) => {
    await expect(playWith({ context: { count: 2 } }, last)).rejects.toMatchObject({ step: 2, field });
  });

  it.each([{ state: 'deleted' }, { context: { count: 0 } }, { context: { label: 'gone' } }, { context: { page: 2 } }])(
    'passes after %j, which may remove the record',
    (change) => expect(playWith(change, { context: undefined })).resolves.toBeUndefined(),
  );

  it('passes if the field is left out', () => expect(playWith({}, {})).resolves.toBeUndefined());

  it('fails after a race', async () => {
    const adapter = () => {
      let count = 0;
      let running = 0;
      let isLost = false;
      return {
        start() {},
        async send() {
          isLost ||= running++ > 0;
          await undefined;
          running--;
          count = Math.min(2, count + 1);
        },
        observe: () => ({ context: isLost ? undefined : { count } }) as Expectation,
      };
    };
    const { failure } = await explore(counter, { adapter, clients: 2, runs: 10, length: 3, deadlineMs: 0 });
    expect(failure?.message).toContain('received undefined');
    expect(failure?.race?.commands).toHaveLength(2);
  });
});

it("waits for the system's timer although an older timer has ended", async () => {
  const older = setTimeout(() => {}, 60_000);
  const adapter = () => ({
    start: () => clearTimeout(older),
    send: () => void setTimeout(() => Promise.reject(new Error('late')), 30),
    observe: () => ({ state: 'on' }),
  });
  await expect(play(forModel(adapter, ['on']), { steps: [{ send, state: 'on' }] })).rejects.toThrow('unhandled');
});

describe('an adapter that excludes refusals', () => {
  const adapter = () => ({ refusals: false, start() {}, send: async () => true, expectedResult: () => true });

  it('passes a test whose steps are all skipped, with a warning', async () => {
    const warn = vi.spyOn(console, 'warn').mockImplementation(() => {});
    onTestFinished(() => warn.mockRestore());
    await play(adapter, { steps: [{ send, refused: true }] });
    expect(warn).toHaveBeenCalledWith(expect.stringContaining('Refusals were not tested'));
  });

  const race = { commands: [0, 1].map((client) => ({ client, send })), history: [], repeats: 1, failed: 1 };
  it.each([
    ['step 3', { steps: [{ send }, { send }, { send }] }],
    ['saved commands', { steps: [{ send }], race }],
  ])('cannot replay a refusal in %s', async (text, run) => {
    await expect(replayOnSystem(toTestSubject(counter), adapter, { input: undefined, ...run })).rejects.toMatchObject({
      code: 'NOTHING_JUDGED',
      message: expect.stringMatching(`${text}.*"refusals"`),
    });
  });
});

it('notes a field of the starting point that the initial context lacks', async () => {
  const notesOf = async (context: object) => (await explore(counter, { from: { context }, runs: 1 })).notes;
  expect(await notesOf({ cuont: 1 })).toEqual([expect.stringContaining('"cuont"; did you mean "count"?')]);
  expect(await notesOf({ count: 1 })).toEqual([]);
});

it('does not name a time limit after a comparison of ids', () => {
  const holds = createMachine({
    context: () => ({ holds: ['a', 'b'].map((id) => ({ id, until: Date.now() + 5_000 })) }),
    on: {
      PAY: {
        guard: ({ context, event }) => context.holds.some((hold) => hold.id === event.id && Date.now() < hold.until),
        actions: assign({ holds: [] }),
      },
    },
  });
  const payloads = createPayloads(holds, { seed: 1, events: { PAY: [{ id: 'a' }] } });
  const tests = JSON.stringify(generateTests(holds, { payloads, coverage: ['boundaries'] }).tests);
  expect(tests).toContain('time limit of PAY');
  expect(tests).not.toContain('time limit of PAY (hold.id');
});
