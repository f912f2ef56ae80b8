import { encodeTrace } from '@synod/protocol';
import { createMemoryStorage, createSystem } from '@synod/runtime';
import { expect, it, onTestFinished } from 'vitest';
import { createMachine } from 'xstate';
import { entities } from '../src/index.ts';

it('a trace that begins after an entity has started applies redact to its context', async () => {
  const system = await createSystem({ node: 'a', log: false, storage: createMemoryStorage() });
  onTestFinished(() => system.shutdown());
  const machine = createMachine({ context: { name: 'Ann', iban: 'DE-late-1234' } });
  await (await entities({ system, name: 'person', machine, redact: ['iban'] })).get('1').create();

  const lines: string[] = [];
  system.trace$.subscribe((record) => lines.push(encodeTrace(record))).unsubscribe();
  expect(lines.join()).toContain('"name":"Ann"');
  expect(lines.join()).not.toContain('DE-late-1234');
});
