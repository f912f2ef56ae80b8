import { contextFactoryOf, evaluatorsOn, machineAndDescendants } from '@synod/protocol/internal';
import type { AnyStateMachine } from 'xstate';
import type { Callable } from '../code/source.ts';
import { distinctByValue, structuralKey } from '../values/identity.ts';
import { unlessThrown } from '../values/unless-thrown.ts';
import { limitPayloads } from './first.ts';
import { inferInputModel } from './infer/model.ts';
import { contextLookup } from './lookup.ts';
import { classifyValueSource, type PayloadOptions } from './options.ts';
import { boundariesOf, Partition } from './partition.ts';
import { proposePayloads } from './propose.ts';
import { MAX_PROPOSALS } from './samples.ts';
import type { PayloadSlot } from './slot.ts';
import { type SampleSpace, sampleSpaceOf } from './space.ts';
import { type PayloadSamples, payloadSamplesOfType, payloadsFromType } from './types/values.ts';
import { drawValues, payloadsFromSchema, payloadValidatorOf, validateCases } from './values.ts';

/** The number of inputs to try, in addition to the literals of the input's type. */
const INPUTS = 4;
/** The higher limit that applies while further inputs give new guard outcomes. */
const MAX_INPUTS = 8;

/**
 * Returns the inputs to try. Unless they are cases, `space` describes the other possible ones. With `names`, the fields
 * that code reads, they include the whole partition.
 */
export function inputsOf(
  machine: AnyStateMachine,
  { inputs, types, seed = 0 }: PayloadOptions,
  schema: unknown,
  names?: ReadonlySet<string>,
  predicates?: readonly Callable[],
): { readonly inputs: readonly unknown[]; readonly space?: SampleSpace } {
  const settings = { seed, most: MAX_PROPOSALS, what: 'the input' };
  const given = classifyValueSource(inputs, schema, settings.what);
  const validate = payloadValidatorOf(given.schema, settings.what);
  if (given.cases) return { inputs: validateCases(given.cases, validate, settings.what) };
  const model = inferInputModel(machine, predicates);
  const look = contextLookup(undefined);
  const complete = (chosen: readonly unknown[], all: readonly unknown[], known: Partial<PayloadSlot>) => {
    const payload = { ...known, isEvent: false, shape: (value: unknown) => value };
    const partition = names && new Partition(payload, names);
    const factory = contextFactoryOf(machine);
    const boundaries =
      partition?.withFields(
        boundariesOf(model, look),
        chosen.filter((each) => each !== undefined),
      ) ?? [];
    const further = [
      ...(partition?.membersAround(chosen[0]) ?? []),
      ...boundaries.filter((input) => unlessThrown(() => factory?.({ input }))),
    ];
    return { inputs: distinctByValue([...chosen, ...further]), space: sampleSpaceOf(payload, () => all) };
  };
  if (validate || given.arbitrary) {
    const drawn = drawValues(given, seed, validate);
    const all = validate ? payloadsFromSchema(drawn, model, look, validate, settings) : drawn;
    return complete(all.slice(0, INPUTS), all, {
      ...(!given.arbitrary && given),
      drawn,
      ...(validate && { validate }),
    });
  }
  const typed = types?.input && payloadSamplesOfType(types.input, model, machine);
  if (!typed && model.fields.length === 0) return { inputs: [undefined] };
  const proposed = typed
    ? payloadsFromType(typed, model, look, settings)
    : [undefined, ...proposePayloads(model, look, seed, settings.most).map(({ value }) => value)];
  return complete(chooseInputs(machine, proposed, typed), proposed, typed ? { typed } : {});
}

/** Chooses among inferred inputs. Those that give new guard outcomes come first. */
function chooseInputs(
  machine: AnyStateMachine,
  proposed: readonly unknown[],
  typed: PayloadSamples | undefined,
): readonly unknown[] {
  const factory = contextFactoryOf(machine);
  const guards = machineAndDescendants(machine).flatMap((member) => evaluatorsOn(member, undefined, 'guard'));
  const seen = new Set<string>();
  const fresh: unknown[] = [];
  const others: unknown[] = [];
  for (const input of distinctByValue(proposed)) {
    const context = unlessThrown(() => (factory ? { value: factory({ input }) } : { value: {} }));
    if (!context) continue;
    const outcome = guards.map((guard) => unlessThrown(() => Boolean(guard(context.value, NOTHING)))).join();
    (seen.has(outcome) ? others : fresh).push(input);
    seen.add(outcome);
  }
  const usable = [...fresh, ...others];
  if (usable.length === 0) return [typed?.plain];
  return limitPayloads(
    usable,
    Math.max(INPUTS, Math.min(fresh.length, MAX_INPUTS)),
    typed && new Set(typed.named.map(structuralKey)),
  );
}

const NOTHING = { type: '' };
