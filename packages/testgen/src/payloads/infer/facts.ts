import { isDate } from '@synod/statechart/internal';
import { encodeFieldPath, type FieldRoot, type FieldTerm, type SymbolicTerm } from '../../code/term.ts';
import { entryOf } from '../../values/memoize.ts';
import type { ConditionSolutions } from './constraints.ts';

/** The inferred type of a field. `digits` is a string that the code parses as a number. */
export type InferredType = 'string' | 'number' | 'boolean' | 'bigint' | 'list' | 'date' | 'actor' | 'digits';

export function kindOf(value: unknown): InferredType | undefined {
  const type = typeof value;
  if (type === 'string' || type === 'number' || type === 'boolean' || type === 'bigint') return type;
  return isDate(value) ? 'date' : Array.isArray(value) ? 'list' : undefined;
}

export interface FieldFacts {
  readonly root: FieldRoot;
  readonly path: readonly string[];
  readonly kinds: Set<InferredType>;
  /**
   * Constants for this field: strings that the code compares it with,
   * and initial values of context fields that it is assigned to.
   */
  readonly shown: Set<unknown>;
}

/** A data flow from an event or input field to a context field. */
export interface DataFlow {
  readonly from: FieldTerm;
  readonly to: readonly string[];
  /**
   * The field used as a computed key, such as `event.name` in `[event.name]: event.value`. If set, `to` ends with
   * `*`.
   */
  readonly key?: FieldTerm;
}

/** Records that one context field is used as a key into another, as in `votes[playerId]` for each of the `players`. */
export interface ContextKeyUse {
  readonly owner: readonly string[];
  readonly key: FieldTerm;
}

/** The results of analysing the source code of functions: the fields that they read, and how they use them. */
export class SourceFacts {
  readonly #fields = new Map<string, FieldFacts>();
  /** Ways to make each condition true and false, in source order. */
  readonly ways: ConditionSolutions[] = [];
  readonly flows: DataFlow[] = [];
  readonly keyings: ContextKeyUse[] = [];
  /** The event types that the code tests for. */
  readonly types = new Set<string>();
  /** Whether the code forwards the event unchanged. */
  forwards = false;
  /** Whether a field is passed to code that cannot be analysed. */
  escapes = false;

  get fields(): readonly FieldFacts[] {
    return [...this.#fields.values()];
  }

  read({ root, path }: Pick<FieldTerm, 'root' | 'path'>, ...kinds: readonly (InferredType | undefined)[]): void {
    const field = this.#field(root, path);
    for (const kind of kinds) if (kind) field.kinds.add(kind);
  }

  /** Marks the target of a send as an actor, unless the field's name suggests an id or a name. */
  sentTo(term: SymbolicTerm): void {
    if (term?.kind === 'field' && term.through.length === 0 && !/(^id|Id|ID|[nN]ame)$/.test(term.path.at(-1) ?? 'id'))
      this.read(term, 'actor');
  }

  show({ root, path }: Pick<FieldTerm, 'root' | 'path'>, values: Iterable<unknown>): void {
    const { shown } = this.#field(root, path);
    for (const value of values)
      if ((typeof value === 'string' && value !== '') || (typeof value === 'number' && value !== 0)) shown.add(value);
  }

  #field(root: FieldRoot, path: readonly string[]): FieldFacts {
    const key = `${root}\u0000${encodeFieldPath(path)}`;
    return entryOf(this.#fields, key, () => ({ root, path, kinds: new Set(), shown: new Set() }));
  }

  addField(field: FieldFacts): void {
    this.read(field, ...field.kinds);
    this.show(field, field.shown);
  }

  /** Adds the ways to one outcome of a condition, without those that constrain no field. */
  addWays(solutions: ConditionSolutions): void {
    const useful = solutions.filter((solution) => solution.length > 0);
    if (useful.length > 0) this.ways.push(useful);
  }

  add(other: SourceFacts): void {
    for (const field of other.#fields.values()) this.addField(field);
    this.ways.push(...other.ways);
    this.flows.push(...other.flows);
    this.keyings.push(...other.keyings);
    for (const type of other.types) this.types.add(type);
    this.forwards ||= other.forwards;
    this.escapes ||= other.escapes;
  }
}

/** Whether `path` begins with `start`. */
export const pathStartsWith = (path: readonly string[], start: readonly string[]): boolean =>
  start.length <= path.length && start.every((key, index) => key === path[index] || key === '*' || path[index] === '*');
