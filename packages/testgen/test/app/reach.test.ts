import { expect, it } from 'vitest';
import { createMachine } from 'xstate';
import { describeUnreached } from '../../src/app/search/describe.ts';
import { searchMachine } from '../../src/index.ts';

it('an unreached state names its child machine', async () => {
  const child = () => createMachine({ initial: 'a', states: { a: {}, b: {} } });
  const machine = createMachine(
    { initial: 'a', states: { a: { invoke: [{ src: 'upload' }, { src: child() }], on: { GO: 'b' } }, b: {} } },
    { actors: { upload: child() } },
  );
  const result = await searchMachine(machine);
  expect(describeUnreached(result)).toEqual(['States not reached: b in upload, b in the actor of a.']);
  expect(result.unreached).toEqual(['(machine).b']);
});

it.each([
  ['holds', 'final', 'always', true],
  ['holds', 'final', 'eventually', true],
  ['violated', 'final', 'always', false],
  ['violated', 'final', 'eventually', false],
  ['unknown', 'atomic', 'always', true],
] as const)(
  'the verdict is %s if the start ends in a state of type %s, and "%s" is %s',
  async (verdict, type, kind, result) => {
    const machine = createMachine({ initial: 'a', states: { a: { always: 'b' }, b: { type } } });
    const properties = [{ name: 'Rule', kind, holds: () => result }];
    expect(await searchMachine(machine, { properties })).toMatchObject({ verdict });
  },
);
