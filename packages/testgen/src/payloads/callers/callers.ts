import { isSynodError, SynodError } from '@synod/protocol';
import { StorageEncoder } from '@synod/statechart/internal/host';
import type { AnyStateMachine, EventObject } from 'xstate';
import type { FieldTerm } from '../../code/term.ts';
import type { CallerSource, Payloads } from '../../steps/subject.ts';
import { distinctByValue, structuralKey } from '../../values/identity.ts';
import { displayValueOnOneLine } from '../../values/literal.ts';
import { entryOf } from '../../values/memoize.ts';
import { BoundedMap } from '../cache.ts';
import { pathStartsWith } from '../infer/facts.ts';
import { contextLookup } from '../lookup.ts';
import { analyseCallers, type Predicates } from './analyse.ts';
import { inferCallers } from './infer.ts';
import type { CallerField, CallerUses } from './uses.ts';

/**
 * Returns the callers to try, or undefined if none are given and no code reads them.
 * @throws SynodError `PAYLOAD_INVALID`.
 */
export function createCallers(
  machine: AnyStateMachine,
  given: readonly unknown[] | undefined,
  properties: readonly Predicates[] = [],
): CallerSource | undefined {
  if (given !== undefined && !Array.isArray(given))
    throw new SynodError(
      'PAYLOAD_INVALID',
      `"callers" is not a list; write callers: [{ id: 'ann', role: 'manager' }].`,
    );
  given?.forEach(checkStorable);
  const uses = analyseCallers(machine, properties);
  if (given) return new GivenCallers(given, uses);
  return uses.fields.size > 0 ? new InferredCallers(uses) : undefined;
}

/** An entity accepts only the callers that it can store. */
function checkStorable(by: unknown, at: number): void {
  try {
    new StorageEncoder('', () => undefined).value(by, `callers[${at}]`);
  } catch (cause) {
    if (!isSynodError(cause, 'NOT_SERIALISABLE')) throw cause;
    const message = `An entity would refuse a caller, because ${cause.details.place} cannot be stored; give plain data, without functions or class instances.`;
    throw new SynodError('PAYLOAD_INVALID', message, { cause });
  }
}

/** Adds the callers that only properties tell apart. */
export function withCallersFor(
  properties: readonly Predicates[],
  machine: AnyStateMachine,
  payloads: Payloads,
): Payloads {
  const given = payloads.callers?.isGiven ? payloads.callers.known : undefined;
  const callers = properties.length > 0 && createCallers(machine, given, properties);
  return callers ? { ...payloads, callers } : payloads;
}

const heldIn = ({ root, path }: FieldTerm, context: unknown, event: unknown): readonly unknown[] =>
  contextLookup(root === 'event' ? event : context)(path).filter((each) => each != null && each !== '');

const distinctCallers = (all: readonly unknown[]) => distinctByValue(all.filter((each) => each !== undefined));

class GivenCallers implements CallerSource {
  readonly known: readonly unknown[];
  readonly isGiven = true;
  /** The tests for equality that no caller has passed yet. A test is due once its other operand has had a value. */
  #unmatched: { readonly text: string; readonly term: FieldTerm; readonly own: readonly unknown[]; isDue: boolean }[];

  constructor(given: readonly unknown[], { fields }: CallerUses) {
    this.known = distinctCallers(given);
    const compared = [...fields.values()].filter(({ isOrdered }) => !isOrdered && this.known.length > 0);
    this.#unmatched = compared.flatMap(({ path, related }) =>
      [...related].map(([other, term]) => ({
        text: `${path.length > 0 ? `'s "${path.join('.')}"` : ''} ever equals "${other}"`,
        term,
        own: this.known.flatMap((each) => contextLookup(each)(path)),
        isDue: false,
      })),
    );
  }

  of(event: EventObject, context: unknown): readonly unknown[] {
    this.#unmatched = this.#unmatched.filter((test) => {
      const held = heldIn(test.term, context, event);
      test.isDue ||= held.length > 0;
      return !held.some((value) => test.own.includes(value));
    });
    return this.known;
  }

  get gaps(): readonly string[] {
    return this.#unmatched
      .filter(({ isDue }) => isDue)
      .map(({ text }) => `No caller${text}, although code compares them; give cases in which they are equal.`);
  }
}

class InferredCallers implements CallerSource {
  readonly known: readonly unknown[];
  readonly isGiven = false;
  readonly #leaves: readonly CallerField[];
  readonly #byHeld = new BoundedMap<string, readonly unknown[]>();
  #isComplete: boolean;

  constructor({ fields, isUnderstood }: CallerUses) {
    const all = [...fields.values()];
    this.#leaves = all.filter(
      ({ path }) => !all.some((each) => each.path.length > path.length && pathStartsWith(each.path, path)),
    );
    // Nested objects are never left out, so a test for their presence has only one outcome.
    const testsObject = (field: CallerField) =>
      field.path.length > 0 && !this.#leaves.includes(field) && (field.isTested || field.constants.size > 0);
    this.#isComplete = isUnderstood && !all.some(testsObject);
    this.known = this.of({ type: '' }, undefined);
  }

  of(event: EventObject, context: unknown): readonly unknown[] {
    const held = this.#leaves.map(({ related }) =>
      [...related.values()].flatMap((term) => heldIn(term, context, event)),
    );
    return entryOf(this.#byHeld, structuralKey(held), () => {
      const { callers, isComplete } = inferCallers(this.#leaves, held);
      this.#isComplete &&= isComplete;
      return distinctCallers(callers);
    });
  }

  get gaps(): readonly string[] {
    if (this.#isComplete) return [];
    const cases = displayValueOnOneLine({ callers: this.known.slice(0, 4) });
    return [
      `The code may treat other callers differently from the inferred ones. Give one caller of each kind: export const cases = ${cases};`,
    ];
  }
}
