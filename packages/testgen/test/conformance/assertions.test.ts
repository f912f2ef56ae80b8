import { describe, expect, it, vi } from 'vitest';
import { type AnyMachineSnapshot, createMachine } from 'xstate';
import { explore, play, propertyTest } from '../../src/index.ts';
import { forModel } from '../../src/play/index.ts';
import { replayOnSystem } from '../../src/random/replay.ts';
import { toTestSubject } from '../../src/world/subject.ts';

const showsThanks = ({ text }: { text: string }, state: AnyMachineSnapshot) => {
  expect(state.matches('sent')).toBe(true);
  expect(text).toBe(state.context.thanks);
};

const form = createMachine({
  context: { thanks: 'Thanks' },
  initial: 'open',
  states: {
    open: { on: { SEND: 'sent' } },
    sent: { initial: 'thanking', states: { thanking: { meta: { test: showsThanks } } } },
    closed: {},
  },
});

const base = { deadlineMs: 0, start() {}, send() {} };
const few = { runs: 1, length: 3 };

describe('an assertion', () => {
  it.each([
    ['opne', 'open'],
    ['thanking', 'sent.thanking'],
  ])('for the unknown state %s is an error that suggests %s', async (key, closest) => {
    const stop = vi.fn();
    const adapter = () => ({ ...base, stop, states: { '*'() {}, [key]() {} } });
    const error = {
      code: 'ADAPTER_STATE_UNKNOWN',
      message: expect.stringContaining(`"${key}"; did you mean "${closest}"?`),
    };
    await expect(propertyTest(form, { adapter })).rejects.toMatchObject(error);
    await expect(play(forModel(adapter, ['open', 'sent.thanking']), { steps: [] })).rejects.toMatchObject(error);
    expect(stop).toHaveBeenCalledTimes(2);
  });

  it('for a state that no run reaches is named', async () => {
    const { notes } = await explore(form, { ...few, adapter: () => ({ ...base, states: { sent() {}, closed() {} } }) });
    expect(notes).toContainEqual(expect.stringContaining('assertions for "closed" never ran'));
  });
});

describe('meta.test', () => {
  const showing = (text: string) => () => {
    const testContext = { text: '' };
    return { ...base, testContext, send: () => Object.assign(testContext, { text }) };
  };

  it('runs in its state, with the test context and the snapshot', async () => {
    expect(await propertyTest(form, { ...few, adapter: showing('Thanks') })).toMatchObject({ notes: [] });
    const adapter = showing('Error');
    const { failure } = await explore(form, { ...few, adapter });
    expect(failure).toMatchObject({
      message: expect.stringContaining('meta.test of state "sent.thanking" failed'),
      steps: [{}],
    });
    expect(failure && (await replayOnSystem(toTestSubject(form), adapter, failure))?.sameFailure).toBe(true);
  });

  it.each([{}, { adapter: () => ({ ...base, states: { '*'() {} } }) }])(
    'is named if it has no test context: %o',
    async (options) => {
      const { notes } = await explore(form, { ...few, ...options });
      const missed = options.adapter ? [] : [expect.stringMatching(/^No run entered .*: closed\.$/)];
      expect(notes).toEqual([...missed, expect.stringContaining('meta.test of "sent.thanking" did not run')]);
    },
  );
});

it('a generated test fails on a rejection after its last step', async () => {
  const adapter = () => ({ ...base, states: { open() {} }, stop: () => void Promise.reject('late') });
  await expect(play(forModel(adapter, form), { start: { state: 'open' }, steps: [] })).rejects.toMatchObject({
    cause: 'late',
  });
});
