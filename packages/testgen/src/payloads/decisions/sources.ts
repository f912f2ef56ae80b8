import {
  contextFactoryOf,
  functionsOf,
  functionsOn,
  type MachineFunction,
  machineAndDescendants,
} from '@synod/protocol/internal';
import { type AnyStateMachine, type AnyStateNode, createMachine } from 'xstate';
import { ANY_FIELD } from '../../code/source.ts';
import { type Flow, flowsOf, PASSED_ON } from './flows.ts';
import { EVENT, INPUT } from './scope.ts';
import type { UnlistedLogic } from './unlisted.ts';

/** The type of the event that carries a machine's input. */
export const INIT = 'xstate.init';

/** The types of the events whose payloads can influence a value. True means that the payload is only copied or compared on its way. */
export type Sources = Map<string, boolean>;

/** The states of all reducers count as one field, which may depend on anything that the app passes on. */
const INTO_REDUCERS = { to: '#reduced', reads: [PASSED_ON], types: [], isSimple: false };

/** Finds the payloads that can influence each context field. Fields of different machines are not told apart. */
export class PayloadSources {
  readonly #outside: ReadonlySet<string>;
  readonly #sources = new Map<string, Sources>();

  /** `outside` has the types of the events whose payloads the search chooses. The app itself makes all others. */
  constructor(roots: readonly AnyStateMachine[], outside: ReadonlySet<string>, unlisted: UnlistedLogic) {
    this.#outside = outside;
    const flows = roots
      .flatMap(machineAndDescendants)
      .concat(unlisted.machines)
      .flatMap((machine) => flowsOfMachine(machine, outside, roots.includes(machine)));
    if (unlisted.reducers.length > 0) flows.push(INTO_REDUCERS);
    for (let hasGrown = true; hasGrown; ) {
      hasGrown = false;
      for (const { to, reads, types, isSimple } of flows) {
        const known = this.#sources.get(to) ?? new Map();
        this.#sources.set(to, known);
        for (const read of reads)
          if (merge(known, this.#of(read, types), isSimple && [EVENT, INPUT, to].includes(read))) hasGrown = true;
      }
    }
  }

  /** Returns the sources of some context fields, and of the payloads of some event types. */
  on(fields: Iterable<string>, types: Iterable<string>): Sources {
    const found: Sources = new Map();
    for (const read of [EVENT, ...fields]) merge(found, this.#of(read, [...types]), true);
    return found;
  }

  #of(read: string, types: readonly string[]): Sources {
    const found: Sources = new Map();
    if (read === EVENT || read === INPUT) {
      for (const type of read === INPUT ? [INIT] : types)
        if (this.#outside.has(type)) merge(found, new Map([[type, true]]), true);
        else merge(found, this.#of(type.startsWith('xstate.snapshot.') ? ANY_FIELD : PASSED_ON, []), false);
      return found;
    }
    for (const [field, sources] of this.#sources) {
      const overlaps = [field, read].includes(ANY_FIELD) && ![field, read].includes(PASSED_ON);
      if (field === read || overlaps) merge(found, sources, true);
    }
    return found;
  }
}

/** Adds `more` to `sources`, and returns whether that has changed them. */
function merge(sources: Sources, more: Sources, isSimple: boolean): boolean {
  let hasChanged = false;
  for (const [type, wasSimple] of more) {
    const next = isSimple && wasSimple && sources.get(type) !== false;
    hasChanged ||= next !== sources.get(type);
    sources.set(type, next);
  }
  return hasChanged;
}

/** Returns the flows of a machine, each with the event types that its function can receive. */
function flowsOfMachine(
  machine: AnyStateMachine,
  outside: ReadonlySet<string>,
  isRoot: boolean,
): readonly (Flow & { readonly types: readonly string[] })[] {
  const all = [...new Set([...outside, ...descriptorsIn(machine.root)])];
  const handlers = all.map((type) => new Set(functionsOn(machine, type).map(({ fn }) => fn)));
  const factory = contextFactoryOf(machine);
  const starting: MachineFunction[] = factory ? [{ role: 'assign', action: 'xstate.assign', fn: factory }] : [];
  // An action that is only enqueued by its name can receive any event.
  const named = functionsOfNamedActions(machine).filter(
    ({ fn }) => !functionsOf(machine).some((each) => each.fn === fn),
  );
  return [...starting, ...functionsOf(machine), ...named].flatMap((each) =>
    flowsOf(each).map((flow) => ({
      ...flow,
      reads: flow.reads.map((read) => (read === INPUT && !isRoot ? PASSED_ON : read)),
      types: all.filter((_, at) => named.includes(each) || handlers[at]?.has(each.fn)),
    })),
  );
}

function functionsOfNamedActions(machine: AnyStateMachine): readonly MachineFunction[] {
  if (!functionsOf(machine).some(({ action }) => action === 'xstate.enqueueActions')) return [];
  const { actions } = machine.implementations;
  const entry = Object.keys(actions).map((type) => ({ type, params: (args: unknown) => args }));
  return functionsOf(createMachine({ entry }, { actions }));
}

const descriptorsIn = ({ transitions, states }: AnyStateNode): readonly string[] => [
  ...[...transitions.keys()].filter((type) => !type.startsWith('xstate.after.')),
  ...Object.values(states).flatMap(descriptorsIn),
];
