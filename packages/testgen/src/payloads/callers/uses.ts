import { CALLER_TERM } from '../../code/caller.ts';
import { type Callable, isCallable } from '../../code/source.ts';
import { constantTerm, encodeFieldPath, type FieldTerm, fieldTerm, type SymbolicTerm } from '../../code/term.ts';
import { Created } from '../../interpreter/created.ts';
import { EACH, WHOLE } from '../../interpreter/place.ts';
import { OTHER_NAME } from '../../interpreter/shape.ts';
import { isOnly, NOTHING, NULLISH, ownOf, type Value, valueOfForm, without } from '../../interpreter/value.ts';
import { Reference } from '../../summary/reference.ts';
import { summaryOf } from '../../summary/summary.ts';
import { referencesIn } from '../../summary/usage.ts';
import { pathStartsWith } from '../infer/facts.ts';

type Path = readonly string[];

/** A field of the caller, with the operands that code compares it with. */
export interface CallerField {
  readonly path: Path;
  readonly constants: Set<unknown>;
  /** Fields of the context and of the event, by their text. */
  readonly related: Map<string, FieldTerm>;
  isOrdered: boolean;
  isTested: boolean;
  isStored: boolean;
}

/** The use of a value: a mere read, a test for truth, an unknown one, or a place in the context. */
type ValueUse = 'read' | 'test' | 'unknown' | Path;

/** A function of a machine or a property, with the use of its result. */
export interface CallerCode {
  readonly fn: Callable;
  readonly use: ValueUse;
  readonly params?: unknown;
}

const isPlainField = (term: SymbolicTerm): term is FieldTerm => term?.kind === 'field';

/** Returns the fields and constants that a value can be. Undefined stands for anything else. */
function termsOf(value: Value, code: CallerCode): readonly SymbolicTerm[] {
  const { forms } = isOnly(value, ...NULLISH) ? value : without(value, 'absent', ...NULLISH);
  return [...forms].flatMap((form) => {
    if (form instanceof Reference) return termsAt(form, code);
    const { kind, text } = form;
    if (kind === 'null' || kind === 'undefined') return constantTerm(kind === 'null' ? null : undefined);
    if (text === undefined) return undefined;
    return constantTerm(kind === 'string' ? text : kind === 'number' ? Number(text) : text === 'true');
  });
}

/** A property gets two states and a step, and a machine's function gets `{ context, event }` and its params. */
function termsAt(reference: Reference, { params, ...code }: CallerCode): readonly SymbolicTerm[] {
  const { origin, name, path } = reference;
  const keys = path.map((key) => (typeof key === 'string' ? key : '*'));
  if (path[0] === '1' && isCallable(params)) {
    const part = path.slice(1).reduce((all, key) => ownOf(all, key === WHOLE ? EACH : key), summaryOf(params).result);
    return termsOf(part, code);
  }
  if (origin === 'outer' || (path[0] === '1' && params !== undefined)) {
    const values = reference.resolve([undefined, params]);
    return values.length > 0 ? values.map(constantTerm) : [undefined];
  }
  if (/^(caller|2\.by)\b/.test(name))
    return [fieldTerm('context', [...CALLER_TERM.path, ...keys.slice(path[0] === '2' ? 2 : 1)])];
  if (/^[01](\.context\b|\.\*|$)/.test(name)) return [fieldTerm('context', keys.slice(2))];
  return [/^(0\.event|2\.send)\b/.test(name) ? fieldTerm('event', keys.slice(2)) : undefined];
}

/** Longer paths come from code that nests a stored caller again and again. */
const MAX_PATH = 6;

/** Finds how code uses callers, including those that it has stored in the context. */
export class CallerUses {
  readonly fields = new Map<string, CallerField>();
  /** The places in the context that hold a part of a caller. */
  readonly stored = new Map<string, { readonly place: Path; readonly part: Path }>();
  /** Whether the code only copies and compares callers. A few callers then stand for all others. */
  isUnderstood = true;

  field(path: Path): CallerField {
    const flags = { isOrdered: false, isTested: false, isStored: false };
    const key = encodeFieldPath(path);
    const field = this.fields.get(key) ?? { path, constants: new Set(), related: new Map(), ...flags };
    this.fields.set(key, field);
    return field;
  }

  /** Adds what the summary of a function shows. */
  add(code: CallerCode): void {
    const { reads, calls, changes, escapes, comparisons, tested, converted, result } = summaryOf(code.fn);
    const use = (all: Iterable<Reference>, as: ValueUse) => {
      for (const each of all) for (const term of termsOf(each.value, code)) this.#use(term, as);
    };
    const methods = calls.map(({ callee }) => callee);
    for (const read of reads.keys())
      if (read.origin === 'argument' && read.key !== EACH && !methods.includes(read)) use([read], 'read');
    for (const [own, other, isOrdered] of comparisons)
      for (const term of termsOf(own, code).filter((each) => this.#fieldsOf(each).length > 0))
        for (const operand of termsOf(other, code)) this.#compare(term, operand, isOrdered);
    use(tested, 'test');
    use([...converted, ...escapes], 'unknown');
    for (const { kind, callee, passed } of calls)
      if (kind !== 'method') use([callee?.parent ?? [], passed].flat(), 'unknown');
    for (const { parent } of changes.keys()) use(referencesIn(parent?.stored.own(EACH) ?? NOTHING), 'unknown');
    this.#return(result, code.use, use);
  }

  #return(value: Value, place: ValueUse, use: (all: readonly Reference[], as: ValueUse) => void): void {
    if (typeof place === 'string') return use(referencesIn(value), place);
    for (const form of value.forms) {
      if (form instanceof Reference) {
        // The unnamed fields of an object come from a spread.
        if (form.parent && form.key === OTHER_NAME) use([form.parent], place.slice(0, -1));
        else use([form], place);
      } else if (!(form instanceof Created) || place.length > MAX_PATH) use(referencesIn(valueOfForm(form)), 'unknown');
      else
        for (const key of new Set([...form.names(), OTHER_NAME]))
          this.#return(form.own(key), [...place, key === OTHER_NAME ? '*' : key], use);
    }
  }

  /** Returns the parts of a caller that a term can be. */
  #fieldsOf(term: SymbolicTerm): readonly CallerField[] {
    if (!isPlainField(term) || term.root !== 'context') return [];
    const { path } = term;
    const places = path[0] === CALLER_TERM.path[0] ? [{ place: CALLER_TERM.path, part: [] }] : this.stored.values();
    return [...places]
      .filter(({ place }) => pathStartsWith(path, place))
      .map(({ place, part }) => this.field([...part, ...path.slice(place.length)]));
  }

  #use(term: SymbolicTerm, use: ValueUse): void {
    for (const field of this.#fieldsOf(term)) {
      if (use === 'unknown') this.isUnderstood = false;
      else if (use === 'test') field.isTested = true;
      else if (use !== 'read') this.#store(use, field.path);
    }
    if (!isPlainField(term) || term.root !== 'context' || use === 'read' || use === 'test') return;
    // The value may be a list or an object that has callers in it.
    for (const { place, part } of [...this.stored.values()]) {
      if (!pathStartsWith(place, term.path)) continue;
      if (use === 'unknown') this.isUnderstood = false;
      else this.#store([...use, ...place.slice(term.path.length)], part);
    }
  }

  #store(place: Path, part: Path): void {
    this.field(part).isStored = true;
    if (place.length === 0 || place.length + part.length > MAX_PATH) this.isUnderstood = false;
    else this.stored.set(JSON.stringify([place, part]), { place, part });
  }

  #compare(term: SymbolicTerm, other: SymbolicTerm, isOrdered: boolean): void {
    for (const field of this.#fieldsOf(term)) {
      field.isOrdered ||= isOrdered;
      const isCaller = (each: SymbolicTerm) => isPlainField(each) && each.path[0] === CALLER_TERM.path[0];
      if (other?.kind === 'known' && (!isOrdered || typeof other.value === 'number')) field.constants.add(other.value);
      else if (!isPlainField(other) || (isCaller(term) && isCaller(other))) this.isUnderstood = false;
      else if (!isCaller(other)) field.related.set([other.root, ...other.path].join('.'), other);
    }
  }
}
