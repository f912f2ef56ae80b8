import { isSynodError } from '@synod/protocol';
import { isMachine, unlessThrown } from '@synod/statechart/internal';
import type { AnyStateMachine } from 'xstate';
import type { SubjectState, SubjectStep, TestSubject } from '../steps/subject.ts';
import { createSubject } from '../world/subject.ts';
import { stepOrError } from '../world/try-step.ts';

// Runs a machine with generated values. It may refuse them, and that says nothing about an upgrade.

/** Takes a step. Returns undefined if it fails, because the runtime never stores a failed step. */
export function unlessRefused(take: () => SubjectStep): SubjectState | undefined {
  const taken = stepOrError(take);
  if (!isSynodError(taken)) return taken.world.status === 'error' ? undefined : taken.world;
  if (/_THREW$|^(MACHINE_LOOPS|ACTOR_MISSING|SYSTEM_ID_TAKEN|DELAY_INVALID)$/.test(taken.code)) return undefined;
  throw taken;
}

/** A named delay that cannot be computed from generated values takes a millisecond, so that its state is reached. */
function withValidDelays(machine: AnyStateMachine, ancestors: readonly AnyStateMachine[] = []): AnyStateMachine {
  if (ancestors.includes(machine)) return machine;
  const { delays, actors } = machine.implementations;
  const valid =
    (delay: (...args: never[]) => unknown) =>
    (...args: never[]) => {
      const ms = unlessThrown(() => delay(...args));
      return Number.isFinite(ms) ? ms : 1;
    };
  const mapped = (all: object, map: (each: never) => unknown) =>
    Object.fromEntries(Object.entries(all).map(([name, each]) => [name, map(each as never)])) as never;
  return machine.provide({
    delays: mapped(delays, (each) => (typeof each === 'function' ? valid(each) : each)),
    actors: mapped(actors, (each) => (isMachine(each) ? withValidDelays(each, [...ancestors, machine]) : each)),
  });
}

export const tolerantSubjectOf = (machine: AnyStateMachine): TestSubject =>
  createSubject(withValidDelays(machine), { machine });
