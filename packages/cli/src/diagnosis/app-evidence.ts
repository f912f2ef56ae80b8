import { valuesReadBy } from '@synod/inspector';
import { describeState, truncateText } from '@synod/protocol';
import { type AppOptions, type AppRun, type AppSnapshot, inspectRun, type MachineState } from '@synod/testgen';
import type { AnyStateMachine, StateValue } from 'xstate';
import { unlessThrown } from './run-states.ts';
import { describeValue } from './values.ts';

const MAX_VALUES = 5;
const MAX_CHARACTERS = 60;

/** Copies a snapshot into plain objects, whose reads can be tracked. */
function plainSnapshot(snapshot: AppSnapshot) {
  const copy = (state: MachineState) => ({ ...state, actors: state.actors, atMs: state.atMs });
  const machines = Object.entries(snapshot.machines).map(([name, state]) => [name, copy(state)]);
  return { ...copy(snapshot), machines: Object.fromEntries(machines) };
}

/** A sentence with the values that an app's property read when it last failed in a run. Undefined for a built-in property. */
export function describeAppEvidence(machine: AnyStateMachine, run: AppRun, options: AppOptions): string | undefined {
  const property = options.properties?.find(({ name }) => name === run.property);
  if (!property) return undefined;
  const ask = (...args: unknown[]): boolean => Reflect.apply(property.holds, property, args);
  let failed: AppSnapshot[] = [];
  const holds = (...args: unknown[]) => {
    const result = ask(...args);
    if (!result) failed = args as AppSnapshot[];
    return result;
  };
  inspectRun(machine, run, { ...options, properties: [{ ...property, holds }] }, () => {});
  const [first, second, stimulus] = failed;
  if (!first) return undefined;
  const reads = unlessThrown(() =>
    second
      ? valuesReadBy(({ before, after }) => ask(before, after, stimulus), {
          before: plainSnapshot(first),
          after: plainSnapshot(second),
        })
      : valuesReadBy(ask, plainSnapshot(first)),
  );
  const clauses = (reads ?? []).slice(-MAX_VALUES).map(({ path, value }) => {
    const name = path.join('.');
    const [label, text] =
      name === 'value' ? ['the state', describeState(value as StateValue)] : [name, describeValue(value)];
    return `${label} is ${truncateText(text, MAX_CHARACTERS)}`;
  });
  return clauses.length > 0 ? `At the end, ${new Intl.ListFormat('en').format(clauses)}.` : undefined;
}
