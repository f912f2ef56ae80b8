import { isSynodError, SynodError } from '@synod/protocol';
import { canonical, isObject, isPlain } from '@synod/protocol/internal/values';
import { isMachine, unlessThrown } from '@synod/statechart/internal';
import { withDefaults } from '@synod/statechart/internal/host';
import type { AnyStateMachine } from 'xstate';
import { createPayloads } from '../payloads/create.ts';
import type { PayloadOptions } from '../payloads/options.ts';
import type { SubjectState, SubjectStep, TestSubject } from '../steps/subject.ts';
import { createSubject } from '../world/subject.ts';
import { stepOrError } from '../world/try-step.ts';

// Runs a machine with generated values. It may refuse them, and that says nothing about an upgrade.

/** Takes a step. Returns undefined if it fails, because the runtime never stores a failed step. */
export function unlessRefused(take: () => SubjectStep): SubjectState | undefined {
  const taken = stepOrError(take);
  if (!isSynodError(taken)) return taken.world.status === 'error' ? undefined : taken.world;
  if (/_THREW$|^(MACHINE_LOOPS|ACTOR_MISSING|SYSTEM_ID_TAKEN|DELAY_INVALID)$/.test(taken.code)) return undefined;
  throw taken;
}

/** A named delay that cannot be computed from generated values takes a millisecond, so that its state is reached. */
function withValidDelays(machine: AnyStateMachine, ancestors: readonly AnyStateMachine[] = []): AnyStateMachine {
  if (ancestors.includes(machine)) return machine;
  const { delays, actors } = machine.implementations;
  const valid =
    (delay: (...args: never[]) => unknown) =>
    (...args: never[]) => {
      const ms = unlessThrown(() => delay(...args));
      return Number.isFinite(ms) ? ms : 1;
    };
  const mapped = (all: object, map: (each: never) => unknown) =>
    Object.fromEntries(Object.entries(all).map(([name, each]) => [name, map(each as never)])) as never;
  return machine.provide({
    delays: mapped(delays, (each) => (typeof each === 'function' ? valid(each) : each)),
    actors: mapped(actors, (each) => (isMachine(each) ? withValidDelays(each, [...ancestors, machine]) : each)),
  });
}

export const tolerantSubjectOf = (machine: AnyStateMachine): TestSubject =>
  createSubject(withValidDelays(machine), { machine });

function withoutField(value: unknown, field: string): unknown {
  if (!isPlain(value) || Array.isArray(value)) return value;
  const others = Object.entries(value as object).filter(([key]) => key !== field);
  return Object.fromEntries(others.map(([key, each]) => [key, withoutField(each, field)]));
}

/** The initial context of a machine, for given and generated inputs. */
export interface InitialFields {
  /** The fields that have a value for every input, or for every given one. */
  readonly fields: readonly string[];
  /** The other fields that it always has, except those that are always undefined. */
  readonly optional: readonly string[];
  /** Those of `fields` whose value depends on the input. */
  readonly varying: readonly string[];
  /** A context with the fields that it has for any input. Undefined if no input starts the machine. */
  readonly sample: object | undefined;
  /** Whether it takes over any field of the input, as `{ ...input }` does. */
  readonly isOpen: boolean;
  /** Its contexts for the given inputs. */
  readonly real: readonly Readonly<Record<string, unknown>>[];
}

export function initialFieldsOf(machine: AnyStateMachine, { inputs }: PayloadOptions): InitialFields {
  const subject = tolerantSubjectOf(machine);
  const contextFor = (input: unknown) => unlessThrown(() => unlessRefused(() => subject.start(input))?.context);
  const generated = unlessThrown(() => createPayloads(machine).inputs) ?? [];
  const given = Array.isArray(inputs) ? inputs : [];
  const tried = [...given, ...generated];
  const contextsFor = (some: readonly unknown[]) => some.map(contextFor).filter(isObject);
  const contexts = contextsFor(tried);
  const real = contextsFor(given);
  const unknown = 'a field that no machine names';
  const isOpen = tried.some((input) => unknown in Object(contextFor({ ...Object(input), [unknown]: 1 })));
  const fields: string[] = [];
  const optional: string[] = [];
  for (const field of Object.keys(contexts[0] ?? {})) {
    const hasValue = (context: (typeof contexts)[number]) => context[field] !== undefined;
    const all = [...contexts, ...contextsFor([{}, ...tried.map((input) => withoutField(input, field))])];
    if (!contexts.some(hasValue) || !all.every((each) => field in each)) continue;
    ((real.length > 0 ? real : all).every(hasValue) ? fields : optional).push(field);
  }
  // A spread would give the old and the new machine the same fields for a given input.
  const samples: object[] = isOpen ? contextsFor(generated) : contexts;
  return {
    fields,
    optional,
    varying: fields.filter((field) => new Set(contexts.map((context) => canonical(context[field]))).size > 1),
    sample: samples.length > 0 ? samples.reduce((all, each) => withDefaults(all, each) as object) : undefined,
    isOpen,
    real,
  };
}

/** Refuses to pass a machine whose context fields nothing shows. @throws SynodError `UPGRADE_UNCHECKED`. */
export function checkInputIsKnown(machine: AnyStateMachine, { inputs }: PayloadOptions): void {
  if (typeof machine.config.context !== 'function' || inputs !== undefined || Object(machine.schemas).input) return;
  const { isOpen, sample } = initialFieldsOf(machine, {});
  if (isOpen || !sample)
    throw new SynodError(
      'UPGRADE_UNCHECKED',
      `The check cannot see a renamed field, because the context of "${machine.id}" comes from an input that it does not know; pass inputs with examples that have every field, or declare schemas.input.`,
    );
}
