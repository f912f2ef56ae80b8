import { isIdentifier, sourceOf, stringLiteral } from '@synod/protocol/internal/values';
import { braced, commented, describeType, keyOf, memberOf } from './code.ts';
import type { InitialValue } from './read-machine.ts';
import {
  type FieldsType,
  fieldsOnlyIn,
  fits,
  goneFields,
  isOptional,
  optionalOf,
  presentOf,
  type StoredType,
  servesOldCode,
} from './stored-type.ts';

// Drafts the function that converts a stored value from its old type to the new one. If the items of a cart gain the
// required field `tax`, it drafts `(old) => ({ ...old, items: old.items.map((item) => ({ ...item, tax: TODO })) })`.

/** The name that stands for an answer. Nothing declares it, so a draft does not compile. */
export const TODO = 'TODO';

export interface Question {
  readonly kind: 'state' | 'timer' | 'invoke' | 'new field' | 'changed type' | 'renamed field' | 'event';
  readonly text: string;
  /** The code of an answer that the source suggests. */
  readonly proposal?: string;
}

/** Writes a question before the code that has its `TODO`. */
export const asking = ({ text, proposal }: Question, code: string): string =>
  commented(text, proposal === undefined ? code : `// Proposal: ${proposal.replaceAll(/\n\s*/g, ' ')}\n${code}`);

/** A part of the value that is converted. */
interface Place {
  /** Such as `items.*.price`. It is empty for the whole value. */
  readonly path: string;
  /** The code that reads it in the old value. */
  readonly code: string;
  readonly initial?: InitialValue | undefined;
  /** The old types around it, and the variables that are in use. */
  readonly outer: readonly StoredType[];
  readonly variables: readonly string[];
}

/** Code for a new value, and the question that it leaves open, if it is `TODO`. */
interface Converted {
  readonly code: string;
  readonly question?: Question;
}

interface GoneField {
  readonly path: string;
  /** The code that reads its old value. */
  readonly code: string;
  readonly type: StoredType;
}

/** The fields that have gone from an object at any depth, except where another has appeared in their place. */
function goneWithin(
  old: StoredType,
  next: StoredType,
  path: string,
  code: string,
  outer: readonly StoredType[],
): GoneField[] {
  if (old.kind !== 'fields' || next.kind !== 'fields' || outer.includes(old) || servesOldCode(old, next)) return [];
  return [...old.fields].flatMap(([name, type]) => {
    const own = { path: join(path, name), code: memberOf(code, name), type };
    const kept = next.fields.get(name);
    if (kept) return goneWithin(type, kept, own.path, own.code, [...outer, old]);
    return next.others || isRenaming(old, next) ? [] : own;
  });
}

const RESERVED = new Set(
  `arguments await break case catch class const continue debugger default delete do else enum eval export extends false
  finally for function if implements import in instanceof interface let new null package private protected public return
  static super switch this throw true try typeof undefined var void while with yield ${TODO}`.split(/\s+/),
);

function variableFor(wanted: string, taken: readonly string[]): string {
  const base = isIdentifier(wanted) && !RESERVED.has(wanted) ? wanted : 'value';
  let name = base;
  for (let count = 2; taken.includes(name); count++) name = base + count;
  return name;
}

/** The history of the top-level fields of a context, from the recorded versions. */
interface FieldHistory {
  /** The new fields that an earlier version had too, so that a stored value may still have them. */
  readonly returning: readonly string[];
  /** The fields that the old version has gained without a question. One that goes now may be their former name. */
  readonly recent: readonly string[];
}

/** Compares the two types of one value. */
export class ValueChanges {
  readonly questions: Question[] = [];
  /** The constants of the new fields that need no question, by their paths. */
  readonly constants = new Map<string, unknown>();
  /** The paths of all new fields that the function sets. */
  readonly added: string[] = [];
  /** Whether the function does nothing else. */
  onlyAdds = true;
  /** The new top-level fields that are optional or have a constant. */
  readonly unasked: string[] = [];
  /** The parameter and the result of the function, if the value needs one. */
  readonly draft: { readonly parameter: string; readonly result: string } | undefined;
  readonly #subject: string;
  readonly #history: FieldHistory;
  /** The fields that have gone anywhere in the value. A new one may be one of them in another place. */
  readonly #gone: readonly GoneField[];

  /** `subject` names the value, such as `the context`. */
  constructor(
    old: StoredType,
    next: StoredType,
    subject: string,
    initial?: InitialValue,
    history: FieldHistory = { returning: [], recent: [] },
  ) {
    this.#subject = subject;
    this.#history = history;
    this.#gone = goneWithin(old, next, '', 'old', []);
    // An optional field fits, but may have a constant.
    if (fits(old, next) && !(old.kind === 'fields' && next.kind === 'fields')) return;
    const { parameter, converted } = this.#within('old', old, next, { path: '', initial, outer: [], variables: [] });
    if (this.questions.length === 0) return;
    const { code, question } = converted;
    const result = question ? `{\n${asking(question, `return ${code};`).replaceAll(/^/gm, '  ')}\n}` : bodyOf(code);
    this.draft = { parameter, result };
  }

  /** Converts a value that is the parameter of a function. The parameter takes the fields that have gone apart. */
  #within(wanted: string, old: StoredType, next: StoredType, place: Omit<Place, 'code'>) {
    const name = variableFor(wanted, place.variables);
    const variables = [...place.variables, name];
    if (old.kind !== 'fields' || next.kind !== 'fields' || !isRenaming(old, next) || place.outer.includes(old))
      return { parameter: name, converted: this.#convert(old, next, { ...place, code: name, variables }) };
    const gone = new Map<string, string>();
    for (const field of goneFields(old, next)) gone.set(field, variableFor(field, [...variables, ...gone.values()]));
    const taken = [...gone].map(([field, variable]) => (field === variable ? field : `${keyOf(field)}: ${variable}`));
    const inner = { ...place, code: name, variables: [...variables, ...gone.values()] };
    return { parameter: `{ ${taken.join(', ')}, ...${name} }`, converted: this.#fields(old, next, inner, gone) };
  }

  #convert(old: StoredType, next: StoredType, place: Place): Converted {
    const from = presentOf(old);
    const to = presentOf(next);
    // `null` and `undefined` pass through, if the new type still has them.
    const empty = emptyMembersOf(old);
    const keepsEmpty = empty.every((each) => fits(each, next));
    const code = keepsEmpty && !place.outer.includes(from) ? this.#convertParts(from, to, place) : undefined;
    if (code !== undefined) return { code: empty.length > 0 ? `${place.code} && ${code}` : code };
    this.onlyAdds = false;
    const text = `${this.#describe(place.path)} was ${describeType(old)}, and is now ${describeType(next)}. What does the stored value become?`;
    const fallback = place.initial?.constant ?? place.initial?.fallback;
    const proposal = fallback && fits(from, next) ? `${place.code} ?? ${sourceOf(fallback[0])}` : undefined;
    return { code: TODO, question: this.#ask('changed type', text, proposal) };
  }

  /** Undefined unless both types are the same kind of container. */
  #convertParts(old: StoredType, next: StoredType, place: Place): string | undefined {
    const { code, path } = place;
    const each = (name: string, from: StoredType, to: StoredType, wrap = (text: string) => text) => {
      const inner = { path: join(path, '*'), outer: [...place.outer, old], variables: place.variables };
      const { parameter, converted } = this.#within(name, from, to, inner);
      return {
        parameter,
        result: wrap(
          converted.question
            ? `(\n${asking(converted.question, converted.code).replaceAll(/^/gm, '  ')}\n)`
            : converted.code,
        ),
      };
    };
    if (old.kind === 'list' && next.kind === 'list') {
      const { parameter, result } = each('item', old.parts[0] as StoredType, next.parts[0] as StoredType, bodyOf);
      return `${code}.map((${parameter}) => ${result})`;
    }
    if (old.kind !== 'fields' || next.kind !== 'fields') return undefined;
    if (old.others && next.others && old.fields.size + next.fields.size === 0) {
      const key = variableFor('key', place.variables);
      const { parameter, result } = each('item', old.others, next.others);
      return `Object.fromEntries(Object.entries(${code}).map(([${key}, ${parameter}]) => [${key}, ${result}]))`;
    }
    if (
      next.others &&
      ![old.others, ...fieldsOnlyIn(old, next).map((name) => old.fields.get(name))].every(
        (type) => !type || fits(type, next.others as StoredType),
      )
    )
      return undefined;
    if (!isRenaming(old, next)) return this.#fields(old, next, place, new Map()).code;
    const { parameter, converted } = this.#within('rest', old, next, place);
    return `((${parameter}) => ${bodyOf(converted.code)})(${code})`;
  }

  /** `gone` has the variable for each field that has gone, if another has appeared. */
  #fields(old: FieldsType, next: FieldsType, place: Place, gone: ReadonlyMap<string, string>): Converted {
    const replaced = [...gone].map(([name, code]) => ({ path: name, code, type: old.fields.get(name) as StoredType }));
    const entries = [...next.fields].flatMap(([name, type]) => {
      const own = old.fields.get(name);
      const inner = {
        path: join(place.path, name),
        code: memberOf(place.code, name),
        initial: place.initial?.fields?.get(name),
        outer: [...place.outer, old],
        variables: place.variables,
      };
      // A record may have had the field among its other keys.
      const former = own ?? (old.others && optionalOf(old.others));
      const converted = former
        ? fits(former, type)
          ? this.#renamedInSteps(type, inner)
          : this.#convert(former, type, inner)
        : gone.size > 0
          ? this.#renamed(type, inner, replaced)
          : this.#added(type, inner, place.path === '' || next.isDeclared === true);
      if (!converted) return [];
      const entry = `${keyOf(name)}: ${converted.code}`;
      return converted.question ? asking(converted.question, entry) : entry;
    });
    return { code: braced([`...${place.code}`, ...entries]) };
  }

  /** `takesConstant` is false for an object whose keys may be data, such as the members of a team. */
  #added(type: StoredType, place: Place, takesConstant: boolean): Converted | undefined {
    const { path, initial } = place;
    const { constant, fallback } = initial ?? {};
    const isReturning = this.#history.returning.includes(path);
    const moved = this.#gone.filter((each) => (constant || isOptional(type)) && fits(presentOf(each.type), type));
    if (moved.length > 0) return this.#renamed(type, place, moved);
    const isFilled = constant && takesConstant && !isReturning;
    if (place.outer.length === 1 && (isFilled || (isOptional(type) && !isReturning))) this.unasked.push(path);
    if (isOptional(type) && !isFilled && !isReturning) return undefined;
    this.added.push(path);
    this.onlyAdds &&= !isReturning;
    if (isFilled) {
      this.constants.set(path, constant[0]);
      return { code: sourceOf(constant[0]) };
    }
    const what = isReturning
      ? 'is back, and stored data may still have its value of an earlier version'
      : 'is new and required';
    const text = `${this.#describe(path)} ${what}. Which value does it get in stored data?`;
    return {
      code: TODO,
      question: this.#ask('new field', text, (constant ?? fallback)?.map((each) => sourceOf(each))[0]),
    };
  }

  /** An app may rename a field in two steps: it adds the new one, and later removes the old one. */
  #renamedInSteps(type: StoredType, { path, code }: Place): Converted | undefined {
    const { recent } = this.#history;
    const isFormer = (each: GoneField) => !recent.includes(each.path) && fits(presentOf(each.type), type);
    const gone = recent.includes(path) ? this.#gone.filter(isFormer) : [];
    return gone.length > 0 ? this.#askRenaming(path, 'was added recently', gone, gone, code) : undefined;
  }

  #renamed(type: StoredType, { path, initial }: Place, gone: readonly GoneField[]): Converted {
    const alike = gone.filter((each) => fits(each.type, type));
    const value = initial?.constant ?? initial?.fallback ?? (isOptional(type) ? [undefined] : undefined);
    return this.#askRenaming(path, 'is new', gone, alike, value && sourceOf(value[0]));
  }

  /** `alike` are the `gone` fields whose type fits. `own` is the code of its value if it is none of them. */
  #askRenaming(
    path: string,
    what: string,
    gone: readonly GoneField[],
    alike: readonly GoneField[],
    own: string | undefined,
  ): Converted {
    this.onlyAdds = false;
    const names = gone.map((each) => stringLiteral(each.path)).join(', ');
    const choices = [...alike.map(({ code }) => `${code} (if renamed)`), ...(own ? [`${own} (if unrelated)`] : [])];
    const text = `${this.#describe(path)} ${what}, and ${names} ${gone.length > 1 ? 'have' : 'has'} gone. Which value does it get in stored data?`;
    return { code: TODO, question: this.#ask('renamed field', text, choices.join(', or ') || undefined) };
  }

  #describe(path: string): string {
    const text = path ? `the field ${stringLiteral(path)} of ${this.#subject}` : this.#subject;
    return text.charAt(0).toUpperCase() + text.slice(1);
  }

  #ask(kind: Question['kind'], text: string, proposal: string | undefined): Question {
    const question = { kind, text, ...(proposal !== undefined && { proposal }) };
    this.questions.push(question);
    return question;
  }
}

const join = (path: string, name: string): string => (path ? `${path}.${name}` : name);

const bodyOf = (code: string): string => (code.startsWith('{') ? `(${code})` : code);

const isRenaming = (old: FieldsType, next: FieldsType): boolean =>
  goneFields(old, next).length > 0 && fieldsOnlyIn(next, old).length > 0;

const emptyMembersOf = (type: StoredType): StoredType[] =>
  type.kind === 'union' ? type.members.filter(({ kind }) => kind === 'null' || kind === 'undefined') : [];
