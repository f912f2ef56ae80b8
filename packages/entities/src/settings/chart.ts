import { isMachine } from '@synod/statechart/internal';
import { currentShapeOf, declarationOf, stateIndexOf, type Versions } from '@synod/statechart/internal/host';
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
  const fields = Object.keys(declarationOf(machine)?.fields ?? {});
  return [states, fields, children.map(([name, logic]) => [name, ofLogic(logic)])];
}

/**
 * A short text that changes with the version, the migrations, the shape, the top-level fields, and the states with
 * their timers, invokes and eventless transitions. It ignores what functions contain, so all builds of an app have the
 * same one.
 */
export function chartOf(settings: Versions & { readonly machine: AnyStateMachine }): string {
  const { machine, version, migrate } = settings;
  const shape = currentShapeOf(settings);
  const parts = [version, migrate, outlineOf(machine, [machine]), ...(shape ? [shape.id] : [])];
  return fingerprint(JSON.stringify(parts, (_, value) => (typeof value === 'function' ? true : value))).slice(0, 16);
}
