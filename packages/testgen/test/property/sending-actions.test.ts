import { expect, it } from 'vitest';
import { type AnyActorRef, createMachine } from 'xstate';
import {
  createSubject,
  explore,
  failingTests,
  generateTests,
  type MachineProperty,
  propertyTest,
} from '../../src/index.ts';

const asking = (ask: (args: { self: AnyActorRef }) => void) =>
  createMachine({
    initial: 'idle',
    states: { idle: { on: { ASK: { actions: ask }, ANSWER: 'answered' } }, answered: {} },
  });

const properties: MachineProperty[] = [
  {
    name: 'ASK changes nothing',
    kind: 'step',
    holds: (before, after, step) => !('send' in step && step.send.type === 'ASK') || before.value === after.value,
  },
];

const direct = asking(({ self }) => self.send({ type: 'ANSWER' }));

it('random runs deliver the event that a custom action sends, as XState does', async () => {
  const { failures } = await explore(createSubject(direct), { properties, runs: 10, real: true });
  expect(failures).toMatchObject([{ kind: 'step', steps: [{ send: { type: 'ASK' }, state: 'answered' }] }]);
});

it('a property does not pass if an action that can send was skipped', async () => {
  const answer = (actor: AnyActorRef) => setTimeout(() => actor.send({ type: 'ANSWER' }));
  await expect(
    propertyTest(
      asking(({ self }) => answer(self)),
      { properties, runs: 10 },
    ),
  ).rejects.toThrow('can send to an actor, but was not run');
});

it('generated tests only record an action that sends', async () => {
  const { tests } = generateTests(direct);
  expect(tests.flatMap(({ steps }) => steps)).toContainEqual(
    expect.objectContaining({ send: { type: 'ASK' }, state: 'idle' }),
  );
  expect(await failingTests(createSubject(direct), tests)).toEqual([]);
});
