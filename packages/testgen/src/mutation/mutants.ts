import type { AnyStateMachine } from 'xstate';
import { chartIndexOf } from '../targets/chart-index.ts';
import { unlessThrown } from '../values/unless-thrown.ts';
import { MUTATION_OPERATORS, type MutationOperator } from './kinds.ts';
import { type MutationLocation, mutationsOf } from './operators.ts';

/** A copy of a machine with one deliberate fault. */
export interface MachineMutant {
  /** A unique id, stable as long as the names in the chart do not change. */
  readonly id: string;
  readonly operator: MutationOperator;
  /** The mutation in words: `idle → open on PUSH: leads to shut`. */
  readonly description: string;
  readonly place: MutationLocation;
  /** The dropped action, as written in the config. */
  readonly action?: unknown;
  readonly machine: AnyStateMachine;
}

export interface MutantOptions {
  /** The kinds of mutation. Default: all. */
  readonly operators?: readonly MutationOperator[];
}

/** Returns the mutants of a machine. Child machines are not mutated. Mutations that XState rejects are skipped. */
export function mutantsOf(
  machine: AnyStateMachine,
  { operators = MUTATION_OPERATORS }: MutantOptions = {},
): readonly MachineMutant[] {
  return mutationsOf(machine, chartIndexOf(machine)).flatMap(({ make, ...mutation }) => {
    if (!operators.includes(mutation.operator)) return [];
    const made = unlessThrown(() => make(machine));
    return made ? [{ ...mutation, machine: made }] : [];
  });
}
