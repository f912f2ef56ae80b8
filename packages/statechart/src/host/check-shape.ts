import type { AnyStateMachine } from 'xstate';
import { SynodError } from '../errors.ts';
import { isMachine } from '../open/functions.ts';
import { isSame } from './context-parts.ts';
import { eventDescriptorsOf } from './fit-names.ts';
import { stateIndexOf } from './fit-states.ts';
import { currentShapeOf, type Versions } from './migration.ts';
import type { MachineStateNode } from './record.ts';
import type { ChartShape, MachineShape, Shape, StateShape } from './shape.ts';

// Compares a machine with its recorded shape when a host starts. Only the chart can be compared, because types do not
// exist at run time.

const INLINE = 'xstate.invoke.';

function stateShapeOf(state: MachineStateNode): StateShape {
  const { type, config, after, invoke, always = [] } = state;
  const leaves = always.some(({ guard, target = [] }) => !guard && target.some((to) => !isWithin(to, state)));
  const sources = invoke.map(({ id, src }) => [id, String(src).startsWith(INLINE) ? 'inline' : src]);
  return {
    ...(type !== 'atomic' && type !== 'compound' && { type }),
    ...(config.id !== undefined && { id: config.id }),
    ...(after.length > 0 && { after: [...new Set(after.map(({ delay }) => String(delay)))].sort() }),
    ...(invoke.length > 0 && { invoke: Object.fromEntries(sources) }),
    ...(always.length > 0 && { always: leaves ? 'leaves' : 'guarded' }),
  };
}

const isWithin = (state: MachineStateNode | undefined, outer: MachineStateNode): boolean =>
  !!state && (state === outer || isWithin(state.parent, outer));

export const chartShapeOf = (machine: AnyStateMachine): ChartShape => ({
  states: Object.fromEntries([...stateIndexOf(machine).byPath].map(([path, state]) => [path, stateShapeOf(state)])),
  events: [...new Set(eventDescriptorsOf(machine).filter((type) => !type.startsWith('xstate.')))].sort(),
});

/** The named and the inline child machines, by their `src`. A machine that runs itself or an ancestor is left out. */
export function childMachinesOf(machine: AnyStateMachine, ancestors: readonly unknown[]): [string, AnyStateMachine][] {
  const inline = [...stateIndexOf(machine).byPath.values()].flatMap(({ invoke, config }) =>
    invoke.map(({ src }, at): [unknown, unknown] => [src, [config.invoke].flat()[at]?.src]),
  );
  return [...Object.entries(machine.implementations.actors), ...inline].filter(
    ([, logic]) => isMachine(logic) && logic !== machine && !ancestors.includes(logic),
  ) as [string, AnyStateMachine][];
}

/** Describes the first difference between a machine and its recorded chart. */
function differenceOf(
  machine: AnyStateMachine,
  shape: MachineShape,
  ancestors: readonly unknown[],
): string | undefined {
  const { states, events } = chartShapeOf(machine);
  for (const path of Object.keys({ ...states, ...shape.states })) {
    const name = path ? `the state "${path}"` : 'the root state';
    if (!Object.hasOwn(shape.states, path)) return `${name} is new`;
    if (!Object.hasOwn(states, path)) return `${name} has gone`;
    if (!isSame(states[path], shape.states[path])) return `${name} has changed`;
  }
  const [event] = new Set([...events, ...shape.events].filter((e) => events.includes(e) !== shape.events.includes(e)));
  if (event !== undefined) return `the event "${event}" ${events.includes(event) ? 'is new' : 'has gone'}`;
  for (const [src, child] of childMachinesOf(machine, ancestors)) {
    const own = shape.children?.[src];
    const difference = own ? differenceOf(child, own, [...ancestors, machine]) : 'all is new';
    if (difference) return `in its child "${src}", ${difference}`;
  }
  return undefined;
}

/** The first machine of a tree whose `context` is a function. */
function undeclaredIn(machine: AnyStateMachine, ancestors: readonly unknown[]): AnyStateMachine | undefined {
  if (typeof machine.config.context === 'function') return machine;
  return childMachinesOf(machine, ancestors)
    .map(([, child]) => undeclaredIn(child, [...ancestors, machine]))
    .find(Boolean);
}

/** The shape with which each machine has passed the check, or null for none. An app may start one for each request. */
const checked = new WeakMap<AnyStateMachine, Shape | null>();

/**
 * Refuses to start a machine whose changes a restore could not notice. Without `isDurable`, nothing that it stores
 * outlives the process, so it needs no shape.
 * @throws SynodError `SHAPE_OUTDATED`, `SHAPE_MISSING`.
 */
export function checkShape(machine: AnyStateMachine, versions: Versions, isDurable: boolean): void {
  const shape = currentShapeOf(versions) ?? null;
  if (checked.get(machine) === shape || (!shape && (!isDurable || versions.uncheckedShape))) return;
  const difference = shape && differenceOf(machine, shape, []);
  if (difference)
    throw new SynodError(
      'SHAPE_OUTDATED',
      `The machine "${machine.id}" differs from its recorded shape: ${difference}. Run "npx synod shape", and commit the module that it writes.`,
    );
  const undeclared = !shape && undeclaredIn(machine, []);
  if (undeclared)
    throw new SynodError(
      'SHAPE_MISSING',
      `The context of the ${undeclared === machine ? '' : 'child '}machine "${undeclared.id}" is a function, so Synod cannot tell whether stored contexts fit it. Run "npx synod shape FILE" for the module that exports the stored machine, and pass ...versions of the module that it writes. To run without this check, pass uncheckedShape: true.`,
    );
  checked.set(machine, shape);
}
