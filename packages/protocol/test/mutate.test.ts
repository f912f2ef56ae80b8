import { expect, it } from 'vitest';
import { createMachine } from 'xstate';
import { defineProtocol, forgetting } from '../src/index.ts';

const machine = createMachine({ context: { view: 0, log: [] } });
const voter = defineProtocol({ name: 'voter', machine, messages: {}, durable: ['view', 'log'] });

it('forgetting makes fields no longer durable', () => {
  expect(forgetting('view')(voter).durable).toEqual(['log']);
  expect(forgetting('view', 'log')(voter).durable).toEqual([]);
});

it('forgetting refuses to return the correct protocol as a mutant', () => {
  expect(() => forgetting('veiw')(voter)).toThrow(
    'forgetting("veiw") changes nothing; its durable fields are [view,log]',
  );
  expect(() => forgetting(['view'] as never)(voter)).toThrow('forgetting(["view"]) changes nothing');
});
