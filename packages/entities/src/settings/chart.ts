import { isMachine } from '@synod/statechart/internal';
import { initialContextOf, pathOfName, stateIndexOf, type Versions } from '@synod/statechart/internal/host';
import type { AnyStateMachine } from 'xstate';
import { fingerprint } from '../values/ids.ts';

/** The parts of a machine and of its child machines that decide whether a restore fits, and which work it starts. */
function outlineOf(machine: AnyStateMachine, ancestors: readonly unknown[]): unknown {
  const ofLogic = (logic: unknown) =>
    isMachine(logic) && !ancestors.includes(logic) ? outlineOf(logic, [...ancestors, logic]) : null;
  const states = [...stateIndexOf(machine).byPath].map(([path, { type, after, invoke, always = [], config }]) => [
    path,
    type,
    after.map(({ eventType }) => eventType),
    invoke.map(({ id }, at) => [id, ofLogic([config.invoke].flat()[at]?.src)]),
    always.map(({ target = [] }) => target.map(({ id }) => id)),
  ]);
  const children = Object.entries(machine.implementations.actors).filter(([, logic]) => isMachine(logic));
  // A nested key may be data that differs from one process to the next.
  const fields = initialContextOf(machine)
    .names.map(pathOfName)
    .filter((path) => !path.includes('.'));
  return [states, fields, children.map(([name, logic]) => [name, ofLogic(logic)])];
}

/**
 * A short text that changes with the version, the migrations, the top-level fields, and the states with their timers,
 * invokes and eventless transitions. It ignores what functions contain, so all builds of an app have the same one.
 */
export function chartOf({ machine, version, migrate }: Versions & { readonly machine: AnyStateMachine }): string {
  const parts = [version, migrate, outlineOf(machine, [machine])];
  return fingerprint(JSON.stringify(parts, (_, value) => (typeof value === 'function' ? true : value))).slice(0, 16);
}
