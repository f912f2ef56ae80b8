import { machineAndDescendants } from '@synod/statechart/internal';
import type { AnyStateMachine } from 'xstate';
import { Created } from '../interpreter/created.ts';
import { EVERYTHING, type Place, WHOLE } from '../interpreter/place.ts';
import { OTHER_NAME } from '../interpreter/shape.ts';
import { deep, dependingOn, derived, FORMS, NOTHING, untilStable, type Value } from '../interpreter/value.ts';
import { memoizeWeak } from '../values/memoize.ts';
import { addWithOrigins, MachineFlow, partOfUpdate, type UsedFunction } from './machine-flow.ts';

/** A set of context fields, or `all` if the analysis cannot narrow them down. */
export type ContextFieldSet = ReadonlySet<string> | 'all';

export interface RelevantFieldOptions {
  /** Additional fields of the root machine to treat as relevant. */
  readonly also?: ContextFieldSet | undefined;
  /** Whether to assume that assignments change nothing in place. This suffices to order a search, not for proofs. */
  readonly isGuess?: boolean;
}

/** Analyses a machine without running it, so any field and any event can hold any data. */
const flowOfUnknownData = memoizeWeak((machine: AnyStateMachine): MachineFlow => {
  const flow = new MachineFlow(machine, FORMS.data);
  untilStable(() => flow.evaluate());
  return flow;
});

/**
 * A cheaper analysis. If nothing changes in place, functions do not affect each other, and those whose results no
 * machine gets do not matter.
 */
const guessedFlowOf = memoizeWeak((machine: AnyStateMachine): MachineFlow => {
  const flow = new MachineFlow(machine, FORMS.data);
  for (const each of flow.functions)
    if (!['none', 'input', 'emit'].includes(each.use)) untilStable(() => flow.evaluate([each]));
  return flow;
});

/** Returns the fields that some values depend on, directly or through assignments. */
function fieldsBehind(flow: MachineFlow, values: readonly Value[]): ContextFieldSet {
  const places = new Set<Place>();
  addWithOrigins(places, derived(NOTHING, ...values), [flow]);
  const names = [...places].flatMap(({ path }) => path.slice(0, 1));
  return !places.has(EVERYTHING) && names.every((name) => typeof name === 'string') ? new Set(names) : 'all';
}

/**
 * For a machine and each descendant machine, returns the context fields that can affect transitions.
 * Errors do not count.
 */
export function relevantContextFields(
  machine: AnyStateMachine,
  { also = new Set(), isGuess = false }: RelevantFieldOptions = {},
): ReadonlyMap<AnyStateMachine, ContextFieldSet> {
  const family = machineAndDescendants(machine);
  const neededOf = ({ use, result, given, flow: { effects } }: UsedFunction): Value => {
    // Outputs and sent events matter only if another machine can receive them.
    const leaves = use === 'output' || /sendTo|spawnChild/.test(given.action ?? '');
    const decides = leaves ? family.length > 1 : use === 'test' || use === 'effect';
    if (decides) return derived(deep(result), effects.risks.value, effects.deciding.value);
    if (use !== 'action' && use !== 'update') return NOTHING;
    if (use === 'update' && isGuess && family.length === 1) return NOTHING;
    const mutates = [...effects.changed.value.forms].some((form) => !(form instanceof Created));
    return derived(effects.deciding.value, mutates && !(isGuess && use === 'update') ? effects.risks.value : NOTHING);
  };
  const fieldsOf = (flow: MachineFlow, given: ContextFieldSet) =>
    given === 'all'
      ? given
      : fieldsBehind(flow, [
          dependingOn(...[...given].map((name) => flow.root.at(name).at(WHOLE))),
          ...flow.functions.map(neededOf),
        ]);
  const flowOf = isGuess ? guessedFlowOf : flowOfUnknownData;
  return new Map(family.map((each) => [each, fieldsOf(flowOf(each), each === machine ? also : new Set())]));
}

function fieldsWhere({ shape, root }: MachineFlow, isWanted: (place: Place) => boolean): ContextFieldSet {
  const names = [...shape.fields.keys()].filter((name) => isWanted(root.at(name).at(WHOLE)));
  return names.includes(OTHER_NAME) ? 'all' : new Set(names);
}

/** Returns the fields that the function of an `assign()` can set. */
export function fieldsAssignedBy(machine: AnyStateMachine, fn: unknown): ContextFieldSet {
  const flow = flowOfUnknownData(machine);
  const uses = flow.functions.filter(({ given }) => given.fn === fn);
  return fieldsWhere(flow, (place) =>
    uses.some(({ result }) => partOfUpdate(result, place, flow.unchanged) !== NOTHING),
  );
}

/** Adds the fields that are computed from some fields. */
export function withDerivedFields(machine: AnyStateMachine, fields: ContextFieldSet): ContextFieldSet {
  if (fields === 'all' || fields.size === 0) return fields;
  const flow = flowOfUnknownData(machine);
  const found = fieldsWhere(flow, (place) => {
    const origins = fieldsBehind(flow, [dependingOn(place)]);
    return origins === 'all' || [...origins].some((name) => fields.has(name));
  });
  return found === 'all' ? found : new Set([...fields, ...found]);
}
