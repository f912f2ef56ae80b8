import { contextFactoryOf, evaluatorsOn, machineAndDescendants } from '@synod/protocol/internal';
import type { AnyStateMachine } from 'xstate';
import { distinctByValue, structuralKey } from '../values/identity.ts';
import { limitPayloads } from './first.ts';
import { inferInputModel } from './infer/model.ts';
import { contextLookup } from './lookup.ts';
import { classifyValueSource, type PayloadOptions } from './options.ts';
import { proposePayloads } from './propose.ts';
import { MAX_PROPOSALS } from './samples.ts';
import { type SampleSpace, sampleSpaceOf } from './space.ts';
import { type PayloadSamples, payloadSamplesOfType, payloadsFromType } from './types/values.ts';
import { drawValues, payloadsFromSchema, payloadValidatorOf, validateCases } from './values.ts';

/** The number of inputs to try, in addition to the literals of the input's type. */
const INPUTS = 4;
/** The higher limit that applies while further inputs give new guard outcomes. */
const MAX_INPUTS = 8;

/** Returns the inputs to try. Unless they are cases, `space` describes the other possible ones. */
export function inputsOf(
  machine: AnyStateMachine,
  { inputs, types, seed = 0 }: PayloadOptions,
  schema: unknown,
): { readonly inputs: readonly unknown[]; readonly space?: SampleSpace } {
  const settings = { seed, most: MAX_PROPOSALS, what: 'the input' };
  const given = classifyValueSource(inputs, schema, settings.what);
  const validate = payloadValidatorOf(given.schema, settings.what);
  if (given.cases) return { inputs: validateCases(given.cases, validate, settings.what) };
  const model = inferInputModel(machine);
  const look = contextLookup(undefined);
  const plain = { isEvent: false, shape: (value: unknown) => value };
  if (validate || given.arbitrary) {
    const drawn = drawValues(given, seed, validate);
    const all = validate ? payloadsFromSchema(drawn, model, look, validate, settings) : drawn;
    return {
      inputs: all.slice(0, INPUTS),
      space: sampleSpaceOf({ ...plain, drawn, ...(validate && { validate }) }, () => all),
    };
  }
  const typed = types?.input && payloadSamplesOfType(types.input, model, machine);
  if (!typed && model.fields.length === 0) return { inputs: [undefined] };
  const proposed = typed
    ? payloadsFromType(typed, model, look, settings)
    : [undefined, ...proposePayloads(model, look, seed, settings.most).map(({ value }) => value)];
  return {
    inputs: chooseInputs(machine, proposed, typed),
    space: sampleSpaceOf({ ...plain, ...(typed && { typed }) }, () => proposed),
  };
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
    const context = attempt(() => (factory ? { value: factory({ input }) } : { value: {} }));
    if (!context) continue;
    const outcome = guards.map((guard) => attempt(() => Boolean(guard(context.value, NOTHING)))).join();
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

function attempt<T>(ask: () => T): T | undefined {
  try {
    return ask();
  } catch {
    return undefined;
  }
}
