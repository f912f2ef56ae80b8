// Synod's hosts give each event of a protocol the time and its `needs`, and let a timer replace the one with its id.
// XState's `createActor` does neither, and its user cannot reach the events of timers. So the machine does it there.

import type { AnyActorScope, AnyStateMachine, EventObject } from 'xstate';
import { isProcessingEvents } from './stand-ins.ts';

/** Returns the host's fields of an event. `simulated` is the time of a clock with `now`, such as `SimulatedClock`. */
type Supply = (simulated: number | undefined) => object;

const adapted = new WeakSet<AnyStateMachine>();

/** The events of timers. Their time is that of their firing, even if a rule has copied an earlier one into them. */
const timerEvents = new WeakSet<object>();

/** Changes how `machine` takes its steps under `createActor`. Its pure steps stay as they are. */
export function adaptToCreateActor<TMachine extends AnyStateMachine>(machine: TMachine, supply: Supply): TMachine {
  if (adapted.has(machine)) return machine;
  adapted.add(machine);
  const { transition, provide } = machine;
  machine.transition = (snapshot, event, scope) =>
    isRunning(scope, machine)
      ? transition(snapshot, completed(event, scope, supply), replacingTimers(scope))
      : transition(snapshot, event, scope);
  machine.provide = (implementations) => adaptToCreateActor(provide.call(machine, implementations), supply);
  return machine;
}

const isRunning = ({ self }: AnyActorScope, machine: AnyStateMachine): boolean =>
  isProcessingEvents(self) && Object(self).logic === machine;

/** Adds the values that the event lacks. */
function completed(event: EventObject, { self }: AnyActorScope, supply: Supply): EventObject {
  const supplied = supply(Object(self).clock?.now?.());
  if (timerEvents.has(event)) return { ...event, ...supplied };
  return Object.keys(supplied).every((name) => name in event) ? event : withFields(event, supplied);
}

/** The copy keeps hidden fields, such as the sender. */
function withFields(event: EventObject, fields: object): EventObject {
  const descriptors = { ...Object.getOwnPropertyDescriptors(event) };
  for (const [name, value] of Object.entries(fields))
    if (!(name in event))
      Reflect.set(descriptors, name, { value, enumerable: true, configurable: true, writable: true });
  return Object.create(Object.getPrototypeOf(event), descriptors);
}

const replacingTimers = (scope: AnyActorScope): AnyActorScope => ({
  ...scope,
  actionExecutor(action) {
    const { id, delay, event } = Object(action.params);
    if (action.type === 'xstate.raise' && delay !== undefined) {
      timerEvents.add(event);
      if (id !== undefined) scope.defer(() => scope.system.scheduler.cancel(scope.self, id));
    }
    scope.actionExecutor(action);
  },
});
