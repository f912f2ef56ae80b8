import { expect, it } from 'vitest';
import { type AnyStateMachine, createMachine } from 'xstate';
import { TestInstances } from './instances.ts';

async function logsOf(machine: AnyStateMachine): Promise<string[]> {
  const world = new TestInstances();
  const forms = await world.open('a', machine);
  for (const id of ['1', '2']) await world.settle(forms.get(id).create());
  return world.logs.map(({ code, text }) => `${code}: ${text}`);
}

const twins = createMachine({
  id: 'twins',
  initial: 'a',
  states: { a: { id: 'busy' }, b: { initial: 'c', states: { c: { id: 'busy' } } } },
});
const routed = createMachine({ id: 'form', initial: 'a', states: { a: {}, b: { id: 'b', route: {} } } });
const parentOf = (src: AnyStateMachine) => createMachine({ id: 'parent', invoke: { src } });

it('states that share an id get one warning, also in a child machine', async () => {
  for (const machine of [twins, parentOf(twins)])
    expect(await logsOf(machine)).toEqual([
      expect.stringMatching(/^ENTITY_INVALID: .* "busy" in the machine "twins" \("a", "b.c"\)/),
    ]);
});

it('a route gets one warning, unless it is in a child machine', async () => {
  expect(await logsOf(routed)).toEqual([expect.stringMatching(/^ENTITY_INVALID: .* have a route \("b"\)/)]);
  expect(await logsOf(parentOf(routed))).toEqual([]);
});
