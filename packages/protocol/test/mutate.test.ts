import { expect, it, vi } from 'vitest';
import { createMachine } from 'xstate';
import { defineProtocol, forgetting } from '../src/index.ts';

const machine = createMachine({ context: { view: 0, log: [] } });
const voter = defineProtocol({ name: 'voter', machine, messages: {}, durable: ['view', 'log'] });

it('forgetting makes fields no longer durable', () => {
  expect(forgetting('view')(voter).durable).toEqual(['log']);
  expect(forgetting('view', 'log')(voter).durable).toEqual([]);
});

it('forgetting warns of each name that is not a durable field', () => {
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => {});
  expect(forgetting('veiw', 'log')(voter).durable).toEqual(['view']);
  expect(forgetting(['view'] as never)(voter).durable).toEqual(['view', 'log']);
  expect(warn.mock.calls.flat()).toEqual([
    expect.stringContaining('forgetting("veiw") changes nothing in voter; its durable fields are [view,log].'),
    expect.stringContaining('forgetting(["view"]) changes nothing'),
  ]);
});
