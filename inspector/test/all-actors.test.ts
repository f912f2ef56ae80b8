import { expect, it, vi } from 'vitest';
import { createActor, createMachine, type InspectionEvent, type Observer } from 'xstate';
import { attachByDefault, claimSystem } from '../src/record/all-actors.ts';

/** Attaches to an actor whose `system.inspect` ignores functions and returns nothing, as that of XState 5.13 does. */
function attachToEarlyActor(unreported?: InspectionEvent['type']) {
  const actor = createActor(createMachine({ on: { GO: {} } }));
  const { inspect } = actor.system;
  Object.assign(actor.system, {
    inspect: (observer: Observer<InspectionEvent>) =>
      void inspect((event) => event.type !== unreported && observer.next?.(event)),
  });
  const sent: string[] = [];
  const release = vi.fn();
  const next = (each: InspectionEvent) => each.type === '@xstate.event' && sent.push(each.event.type);
  attachByDefault(actor, () => ({ next, release }));
  return { actor, sent, release };
}

it('inspects the actors of an early XState once, also beside another observer', () => {
  const { actor, sent, release } = attachToEarlyActor();
  actor.system.inspect({ next: () => {} });
  actor.start().send({ type: 'GO' });
  expect(sent).toEqual(['xstate.init', 'GO']);
  expect(release).not.toHaveBeenCalled();
});

it("leaves the actors of an early XState to the app's own inspector", () => {
  const { actor, sent } = attachToEarlyActor();
  actor.system.inspect({ next: claimSystem });
  actor.start();
  expect(sent).toEqual([]);
});

it('names the cause and stops recording if XState reports no transitions', () => {
  const { actor, sent, release } = attachToEarlyActor('@xstate.microstep');
  actor.start().send({ type: 'GO' });
  actor.send({ type: 'LATER' });
  expect(release.mock.calls).toEqual([[actor.system, expect.stringContaining('5.7')]]);
  expect(sent).not.toContain('LATER');
});

it('keeps recording a current XState if a wrapper of the machine skips an event', () => {
  const actor = createActor(createMachine({}));
  actor.logic.transition = (snapshot) => snapshot;
  const release = vi.fn();
  attachByDefault(actor, () => ({ next: () => {}, release }));
  actor.start().send({ type: 'GO' });
  expect(release).not.toHaveBeenCalled();
});
