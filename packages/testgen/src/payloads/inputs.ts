import { contextFactoryOf, evaluatorsOn, machineAndDescendants, unlessThrown } from '@synod/statechart/internal';
import type { AnyStateMachine } from 'xstate';
import { distinctByValue } from '../values/identity.ts';
import { NO_EVENT } from './choose.ts';
import { contextLookup } from './lookup.ts';
import { boundariesOf, Partition } from './partition.ts';
import { limitPayloads, proposalsOf } from './samples.ts';
import type { PayloadSlot } from './slot.ts';
import { type SampleSpace, sampleSpaceOf } from './space.ts';

/** The number of inputs to try, in addition to the literals of the input's type. */
const INPUTS = 4;
/** The higher limit that applies while further inputs give new guard outcomes. */
const MAX_INPUTS = 8;

/** The inputs to try. Unless they are cases, `space` describes the other possible ones. */
export interface ChosenInputs {
  readonly inputs: readonly unknown[];
  readonly space?: SampleSpace;
}

/** Chooses inputs that are no cases. With `names`, the fields that code reads, they include the whole partition. */
export function inputsOf(machine: AnyStateMachine, slot: PayloadSlot, names?: ReadonlySet<string>): ChosenInputs {
  const { model, drawn, typed } = slot;
  if (!drawn && !typed && model.fields.length === 0) return { inputs: [undefined] };
  const look = contextLookup(undefined);
  const all = drawn || typed ? proposalsOf(slot, look) : [undefined, ...proposalsOf(slot, look)];
  const chosen = drawn ? all.slice(0, INPUTS) : chooseInputs(machine, all, slot);
  const partition = names && new Partition(slot, names);
  const bases = chosen.filter((each) => each !== undefined);
  const boundaries = partition?.withFields(boundariesOf(model, look), bases) ?? [];
  const factory = contextFactoryOf(machine);
  const further = [
    ...(partition?.membersAround(chosen[0]) ?? []),
    ...boundaries.filter((input) => unlessThrown(() => factory?.({ input }))),
  ];
  return { inputs: distinctByValue([...chosen, ...further]), space: sampleSpaceOf(slot, () => all) };
}

/** Chooses among inferred inputs. Those that give new guard outcomes come first. */
function chooseInputs(machine: AnyStateMachine, proposed: readonly unknown[], slot: PayloadSlot): readonly unknown[] {
  const factory = contextFactoryOf(machine);
  const guards = machineAndDescendants(machine).flatMap((member) => evaluatorsOn(member, undefined, 'guard'));
  const outcomes = new Map<unknown, string>();
  for (const input of distinctByValue(proposed))
    unlessThrown(() => {
      const context = factory ? factory({ input }) : {};
      outcomes.set(input, guards.map((guard) => unlessThrown(() => Boolean(guard(context, NO_EVENT)))).join());
    });
  if (outcomes.size === 0) return [slot.typed?.plain];
  const fresh = distinctByValue([...outcomes], ([, outcome]) => outcome).map(([input]) => input);
  const count = Math.max(INPUTS, Math.min(fresh.length, MAX_INPUTS));
  return limitPayloads([...new Set([...fresh, ...outcomes.keys()])], count, slot.named);
}
