import * as v from 'valibot';
import { expect, it } from 'vitest';
import { emptySessions, register, restore, type StateMachine, save } from '../index.ts';

it('a state that is null is restored as null, not as the initial state', () => {
  const snapshots = {
    save: (state: unknown) => [state],
    restore: ([state]: readonly unknown[]) => state,
    part: v.unknown(),
  };
  const machine = { ...register, snapshots } as unknown as StateMachine;
  expect(restore(machine, save(machine, { state: null, sessions: emptySessions() }) ?? []).state).toBeNull();
  expect(restore(machine, []).state).toBe(0);
});
