import type { AnyStateMachine } from 'xstate';
import { processWide } from '../base/copies.ts';
import { SynodError } from '../base/errors.ts';
import { isMachine } from '../chart/functions.ts';
import { isSame } from '../values/context-parts.ts';
import type { MachineStateNode } from '../values/record.ts';
import { eventDescriptorsOf } from './fit-names.ts';
import { stateIndexOf } from './fit-states.ts';
import { currentShapeOf, type Migration, migrationEntry, type Versions } from './migration.ts';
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
  ...(typeof machine.config.context === 'object' && { keys: Object.keys(machine.config.context ?? {}).sort() }),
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

/** Describes the first name that only one list has. */
function differenceOfNames(noun: string, own: readonly string[] = [], recorded: readonly string[] = []) {
  const name = [...own, ...recorded].find((each) => own.includes(each) !== recorded.includes(each));
  return name === undefined ? undefined : `the ${noun} "${name}" ${own.includes(name) ? 'is new' : 'has gone'}`;
}

/** Describes the first difference between a machine and its recorded chart. */
function differenceOf(
  machine: AnyStateMachine,
  shape: MachineShape,
  ancestors: readonly unknown[],
): string | undefined {
  const { states, events, keys } = chartShapeOf(machine);
  for (const path of Object.keys({ ...states, ...shape.states })) {
    const name = path ? `the state "${path}"` : 'the root state';
    if (!Object.hasOwn(shape.states, path)) return `${name} is new`;
    if (!Object.hasOwn(states, path)) return `${name} has gone`;
    if (!isSame(states[path], shape.states[path])) return `${name} has changed`;
  }
  const name =
    differenceOfNames('event', events, shape.events) ??
    (keys && shape.keys && differenceOfNames('context field', keys, shape.keys));
  if (name) return name;
  for (const [src, child] of childMachinesOf(machine, ancestors)) {
    const own = shape.children?.[src];
    const difference = own ? differenceOf(child, own, [...ancestors, machine]) : 'all is new';
    if (difference) return `in its child "${src}", ${difference}`;
  }
  return undefined;
}

/** Describes the first state or timer to which a migration leads, and which its new version lacks. */
function missingTargetOf(migration: Migration, next: MachineShape, place: string): string | undefined {
  const { states = {}, delays = {}, actors = {}, ids } = migration;
  const state = Object.values(states).find((path) => typeof path === 'string' && !Object.hasOwn(next.states, path));
  if (state !== undefined) return `${place}.states leads to the state "${state}"`;
  const timers = Object.values(next.states).flatMap(({ after = [] }) => after);
  const timer = Object.values(delays).find((key) => key !== null && !timers.includes(String(key)));
  if (timer !== undefined) return `${place}.delays leads to the timer "${timer}"`;
  for (const [name, own] of Object.entries(actors)) {
    const child = migrationEntry(next.children, migrationEntry(ids, name) ?? name);
    const missing = child && missingTargetOf(own, child, `${place}.actors.${name}`);
    if (missing) return missing;
  }
  return undefined;
}

/** A migration from before the first shape is not judged, because an app may have run with it for years. */
function checkTargets({ shapes = {}, migrate = {} }: Versions): void {
  for (const [from, migration] of Object.entries(migrate)) {
    const to = Number(from) + 1;
    const missing = shapes[to - 1] && shapes[to] && missingTargetOf(migration, shapes[to], `migrate.${from}`);
    if (missing)
      throw new SynodError('MIGRATION_INVALID', `Invalid version or migration: ${missing}, which version ${to} lacks.`);
  }
}

/** `synod shape` sets `isLoading` while it loads a machine's module, whose shape may be outdated or missing. */
export const shapeCommand = (): { isLoading: boolean } => processWide('shape-command', () => ({ isLoading: false }));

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
 * @throws SynodError `SHAPE_OUTDATED`, `SHAPE_MISSING`, `MIGRATION_INVALID`.
 */
export function checkShape(machine: AnyStateMachine, versions: Versions, isDurable: boolean): void {
  const shape = currentShapeOf(versions) ?? null;
  if (checked.get(machine) === shape || (!shape && (!isDurable || versions.uncheckedShape))) return;
  const difference = shape && differenceOf(machine, shape, []);
  if (difference)
    throw new SynodError(
      'SHAPE_OUTDATED',
      `The machine "${machine.id}" differs from its recorded shape: ${difference}. Run "npx synod shape", and commit the module that it writes. If that changes nothing, see "npx synod explain SHAPE_OUTDATED".`,
    );
  checkTargets(versions);
  const undeclared = !shape && undeclaredIn(machine, []);
  if (undeclared)
    throw new SynodError(
      'SHAPE_MISSING',
      `The context of the ${undeclared === machine ? '' : 'child '}machine "${undeclared.id}" is a function, so Synod cannot tell whether stored contexts fit it. Run "npx synod shape FILE" for the module that exports the stored machine, and pass ...versions of the module that it writes. To run without this check, pass uncheckedShape: true.`,
    );
  checked.set(machine, shape);
}
