import { fitsDescriptor, functionsOf, functionsOn, machineAndDescendants } from '@synod/statechart/internal';
import type { AnyStateMachine } from 'xstate';
import { stateNodesOf } from '../../code/machine-parts.ts';
import { ANY_FIELD, type Callable, nodesIn, parseFunction } from '../../code/source.ts';
import { Allowance, MAX_JOINED_ITEMS } from '../../interpreter/allowance.ts';
import { EVERYTHING, Place, WHOLE } from '../../interpreter/place.ts';
import { Shape } from '../../interpreter/shape.ts';
import { deep, either, FORMS, isOnly, NOTHING, untilStable, type Value } from '../../interpreter/value.ts';
import { MachineFlow, partOfUpdate, type UsedFunction } from '../../relevance/machine-flow.ts';
import { entryOf, memoizeWeak } from '../../values/memoize.ts';
import type { App } from '../model/app.ts';

/** The type of the event that carries a machine's input. */
export const INIT = 'xstate.init';

/** These count as fields: all delays, and all values that the app passes on in events, inputs and outputs. */
export const DELAYS = '#delays';
const PASSED_ON = '#passed';

type Names = ReadonlySet<string>;

const PAYLOAD = new Place();

/** Interprets a machine's functions for contexts and payloads of any shape. Undefined if they are too large. */
const flowOf = memoizeWeak((machine: AnyStateMachine): MachineFlow | undefined => {
  const event = new Shape();
  event.addFields([], () => either(FORMS.data, FORMS.absent));
  const flow = new MachineFlow(machine, event.at(PAYLOAD));
  return new Allowance(MAX_JOINED_ITEMS).covers(() => untilStable(() => flow.evaluate())) ? flow : undefined;
});

const fieldOf = ({ path: [key] }: Place): string => (typeof key === 'string' ? key : ANY_FIELD);

const valuesOf = memoizeWeak((_: UsedFunction) => new Map<string, Value>());

/** Returns what a function can put into a field. */
function valueInto(field: string, used: UsedFunction, { root, shape, unchanged }: MachineFlow): Value {
  const { use, result, given, flow } = used;
  const { deciding, changed, risks, updates } = flow.effects;
  if (field === DELAYS) return 'role' in given && given.role === 'delay' ? deep(result) : NOTHING;
  if (field === PASSED_ON) return deep(deciding.value, ['effect', 'input', 'output'].includes(use) ? result : NOTHING);
  if (use !== 'update' && use !== 'context' && use !== 'action') return NOTHING;
  const places = (field === ANY_FIELD ? [...shape.fields.keys()] : [field]).map((name) => root.at(name).at(WHOLE));
  const isChangedInPlace = [...changed.value.sources].some(
    (each) => each.root === root && (field === ANY_FIELD || [field, ANY_FIELD].includes(fieldOf(each))),
  );
  return either(
    ...places.map((place) => (use === 'action' ? NOTHING : partOfUpdate(result, place, unchanged))),
    ...places.map((place) => partOfUpdate(updates.value, place, [])),
    isChangedInPlace ? either(risks.value, FORMS.code) : NOTHING,
  );
}

/** Whether no operator has made a value. Within a new object, the result of a call would pass for a copy. */
function mayBeCopy(value: Value, fn: Callable): boolean {
  const syntax = parseFunction(fn);
  const hasCall = !syntax || nodesIn(syntax).some(({ type }) => type === 'CallExpression');
  return isOnly(value, 'data', 'absent', 'undefined', 'null', ...(hasCall ? [] : (['object', 'array'] as const)));
}

/**
 * Returns the chosen types whose payloads can influence some fields and events. True means that no operator or other
 * field is between. `chosen` has the types whose payloads the search chooses; the app makes all others. Fields of
 * different machines are not told apart.
 */
export function originsOf({ roots, coverage }: App, chosen: Names, fields: Names, types: Names = new Set()) {
  const unlisted = coverage.unlistedIn(roots);
  const found = new Map<string, boolean>();
  const pending = new Set(fields);
  const addType = (type: string, isDirect: boolean) => {
    if (chosen.has(type)) found.set(type, isDirect && found.get(type) !== false);
    else if (type !== INIT) pending.add(type.startsWith('xstate.snapshot.') ? ANY_FIELD : PASSED_ON);
  };
  for (const type of types) addType(type, true);
  // A child's first event has the input that its parent has passed on.
  if (types.has(INIT)) pending.add(PASSED_ON);
  const machines = [...roots.flatMap(machineAndDescendants), ...unlisted.machines];
  const flows = machines.flatMap((machine) => flowOf(machine) ?? []);
  if (flows.length < machines.length) return new Map([...chosen].map((type) => [type, false]));
  for (const field of pending) {
    if (field === ANY_FIELD && unlisted.reducers.length > 0) pending.add(PASSED_ON);
    for (const flow of flows)
      for (const used of flow.functions) {
        const value = entryOf(valuesOf(used), field, () => valueInto(field, used, flow));
        const isUnknown =
          value.forms.size + value.sources.size > 0 && used.flow.effects.deciding.value.sources.has(EVERYTHING);
        const places = [...value.sources];
        for (const place of places) if (place.root === flow.root) pending.add(fieldOf(place));
        if (isUnknown) pending.add(ANY_FIELD);
        if (!isUnknown && !places.some((place) => place.root === PAYLOAD && fieldOf(place) !== 'type')) continue;
        const isDirect = fields.has(field) && mayBeCopy(value, used.given.fn);
        const start = roots.includes(flow.machine) ? INIT : PASSED_ON;
        for (const type of used.use === 'context' ? [start] : typesOf(used, flow.machine, chosen))
          addType(type, isDirect);
      }
  }
  return found;
}

const calledIn = memoizeWeak((_: AnyStateMachine) => new Map<string | undefined, ReadonlySet<Callable>>());

/** Returns the types of the events that a function can get. */
function typesOf({ given, events }: UsedFunction, machine: AnyStateMachine, chosen: Names): readonly string[] {
  const isCalledOn = (type?: string) =>
    entryOf(calledIn(machine), type, () => {
      const all = type === undefined ? functionsOf(machine) : functionsOn(machine, type);
      return new Set(all.map(({ fn }) => fn));
    }).has(given.fn);
  const isListed = isCalledOn();
  const handled = stateNodesOf(machine.root).flatMap(({ transitions }) => [...transitions.keys()]);
  return [...new Set([...chosen, ...handled.filter((type) => !type.startsWith('xstate.after.'))])].filter(
    (type) =>
      events.has(type) || ([...events].some((each) => fitsDescriptor(type, each)) && (!isListed || isCalledOn(type))),
  );
}
