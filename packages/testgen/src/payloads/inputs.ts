import { contextFactoryOf, evaluatorsOn, machineAndDescendants } from '@synod/protocol/internal';
import type { AnyStateMachine } from 'xstate';
import { distinctByValue, structuralKey } from '../values/identity.ts';
import { limitPayloads } from './first.ts';
import { inferInputModel } from './infer/model.ts';
import { contextLookup } from './lookup.ts';
import { proposePayloads } from './propose.ts';
import type { TypeShape } from './types/shape.ts';
import { payloadSamplesOfType, payloadsFromType } from './types/values.ts';

/** The number of inferred inputs to try, in addition to the literals of the input's type. */
const INPUTS = 4;
/** The higher limit that applies while further inputs give new guard outcomes. */
const MAX_INPUTS = 8;

/** Infers inputs for a machine without cases or a schema. Inputs that give new guard outcomes come first. */
export function inferInputs(
  machine: AnyStateMachine,
  type: TypeShape | undefined,
  settings: { readonly seed: number; readonly most: number },
): readonly unknown[] {
  const model = inferInputModel(machine);
  const factory = contextFactoryOf(machine);
  const typed = type && payloadSamplesOfType(type, model, machine);
  if (!typed && (!factory || model.fields.length === 0)) return [undefined];
  const look = contextLookup(undefined);
  const proposed = typed
    ? payloadsFromType(typed, model, look, settings)
    : [undefined, ...proposePayloads(model, look, settings.seed, settings.most).map(({ value }) => value)];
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
