// A project can have any version of XState beside the one that Synod runs on, so each machine of a user is checked.
import type { AnyStateMachine, AnyStateNode } from 'xstate';
import { SynodError } from '../base/errors.ts';
import { machineClassOf } from './dialect.ts';
import { isMachine } from './functions.ts';

/** Whether a value is a machine or other actor logic of XState 6, which added this method to all of them. */
export const isXState6 = (logic: unknown): boolean =>
  typeof Object(logic).initialTransition === 'function' && 'config' in Object(logic);

export const isXState4 = (logic: unknown): boolean => 'withContext' in Object(logic) && 'withConfig' in Object(logic);

/** `what` names the machine. */
export const xstate6Error = (what = 'The machine'): SynodError =>
  new SynodError(
    'MACHINE_V6',
    `${what} is written for XState 6, but Synod takes only machines of XState 5; run "npm install xstate5@npm:xstate@5", and write it with the imports of "xstate5".`,
  );

export const xstate4Error = (finding: string): SynodError =>
  new SynodError(
    'MACHINE_V4',
    `${finding}, which is not supported; migrate it to v5 (https://stately.ai/docs/migration).`,
  );

/**
 * Checks only the logic itself, for code that does not run it or that sees each child too.
 * @throws SynodError `MACHINE_V6`.
 */
export function refuseXState6(logic: unknown, what?: string): void {
  if (isXState6(logic)) throw xstate6Error(what);
}

const supported = new WeakSet<object>();

/**
 * Checks that Synod can run a machine and the children that its chart names. Values that are no logic of XState pass.
 * @throws SynodError `MACHINE_V6`, `MACHINE_V4`, `XSTATE_TOO_OLD`.
 */
export function checkSupported(root: unknown, name = 'The machine'): void {
  if (supported.has(root as object)) return;
  // The loop also visits the logic that it adds to the map.
  const family = new Map([[root, name]]);
  for (const [logic, what] of family) {
    refuseXState6(logic, what);
    if (isXState4(logic)) throw xstate4Error(`${what} is an XState v4 machine`);
    if (!isMachine(logic)) continue;
    if (isTooOld(logic)) throw tooOldError(what);
    const parts = actionsAndInvokesOf(logic);
    if (parts.some(isOldAction)) throw tooOldError(`An action of the machine "${logic.id}"`);
    const sources = parts.map((part) => Object(part).src);
    for (const child of [...Object.values(logic.implementations.actors), ...sources])
      if (child && typeof child === 'object') family.set(child, `A child of the machine "${logic.id}"`);
  }
  if (isMachine(root)) supported.add(root);
}

/** The actions and invocations of a machine. Those that start an actor have `src`. */
export const actionsAndInvokesOf = ({ implementations, root }: AnyStateMachine): readonly unknown[] => [
  ...Object.values(implementations.actions),
  ...partsOf(root),
];

function partsOf(node: AnyStateNode): readonly unknown[] {
  const transitions = [...node.transitions.values(), node.always ?? []].flat();
  const actions = [
    node.entry,
    node.exit,
    Object(node.config.initial).actions,
    ...transitions.map((each) => each.actions),
  ];
  return [node.config.invoke, ...actions, ...Object.values(node.states).map(partsOf)].flat();
}

const tooOldError = (what: string): SynodError =>
  new SynodError('XSTATE_TOO_OLD', `${what} comes from an XState older than 5.19; run: npm install xstate@5`);

/** XState 5.19 renamed these built-in actions, so Synod would take them for the app's own. */
const isOldAction = (action: unknown): boolean =>
  typeof action === 'function' && ['xsnapshot.sendTo', 'snapshot.spawnChild'].includes(Object(action).type);

const tooOld = new WeakMap<object, boolean>();

/**
 * Before 5.19, a machine does not pass its actions to the host, but defers them. Its actors would silently do nothing.
 */
function isTooOld(machine: AnyStateMachine): boolean {
  const Machine = machineClassOf(machine);
  if (!tooOld.has(Machine)) {
    let defers = false;
    const defer = () => {
      defers = true;
    };
    const scope = { self: {}, system: { _sendInspectionEvent() {} }, actionExecutor() {}, defer };
    new Machine({ entry() {} }).getInitialSnapshot(scope as never);
    tooOld.set(Machine, defers);
  }
  return tooOld.get(Machine) === true;
}
