import type { ContextLookup } from '../../code/lens.ts';
import type { FieldRoot, FieldTerm } from '../../code/term.ts';
import { addOverhead, OVERHEAD } from '../../world/work.ts';

/** Requires a field to have one of the values that `draw` returns. */
export interface FieldConstraint {
  readonly root: FieldRoot;
  readonly path: readonly string[];
  draw(look: ContextLookup): readonly unknown[];
}

/** Constraints that must all hold. */
export type ConstraintSet = readonly FieldConstraint[];
export type ConditionSolutions = readonly ConstraintSet[];

/** The result for a condition that always holds or cannot be analysed. */
export const UNCONSTRAINED: ConditionSolutions = [[]];
/** The result for an unsatisfiable condition. */
export const UNSATISFIABLE: ConditionSolutions = [];

/** Maximum solutions kept per condition. */
const MAX_SOLUTIONS = 48;

export const orSolutions = (a: ConditionSolutions, b: ConditionSolutions): ConditionSolutions =>
  a.length === 0 ? b : [...a, ...b].slice(0, MAX_SOLUTIONS);

/** Combines each solution of `a` with each solution of `b`. */
export const andSolutions = (a: ConditionSolutions, b: ConditionSolutions): ConditionSolutions =>
  a.flatMap((solution) => b.map((other) => [...solution, ...other])).slice(0, MAX_SOLUTIONS);

/** Converts a constraint on an expression to a constraint on its underlying field. */
export const constrainField = (
  field: FieldTerm,
  values: (look: ContextLookup) => readonly unknown[],
): FieldConstraint => ({
  root: field.root,
  path: field.path,
  draw: (look) => invertLenses(field, values(look), look),
});

/** The most values that one operation gives. Each operation with the items of a list multiplies their number. */
const MAX_INVERTED = 256;

/** Inverts a field's lenses: returns field values for which the expression equals one of `values`. */
export function invertLenses(field: FieldTerm, values: readonly unknown[], look: ContextLookup): readonly unknown[] {
  return field.through.reduceRight((wanted, lens) => {
    const found: unknown[] = [];
    for (const value of wanted) if (found.length < MAX_INVERTED) found.push(...lens.back(value, look));
    addOverhead(OVERHEAD.derivedValue * found.length);
    return found;
  }, values);
}
