import { isIdentifier, stringLiteral } from '@synod/protocol/internal/values';
import type { StoredType } from './stored-type.ts';
import { isOptional, membersOf, unionOf } from './stored-type.ts';

// Writes the code of a module of versions. Each piece is written from column 0, and indented by the one around it.

/** A piece this long still fits beside its name on a line. */
const MAX_FLAT = 80;

const indented = (text: string): string => text.replaceAll(/^(?=.)/gm, '  ');

export const keyOf = (name: string): string => (isIdentifier(name) ? name : stringLiteral(name));

export const memberOf = (owner: string, name: string): string =>
  isIdentifier(name) ? `${owner}.${name}` : `${owner}[${stringLiteral(name)}]`;

/** An object literal or an object type, on one line if it is short. */
export function braced(items: readonly string[], separator = ','): string {
  const flat = items.join(`${separator} `);
  if (items.length === 0) return '{}';
  if (flat.length <= MAX_FLAT && !flat.includes('\n')) return `{ ${flat} }`;
  return `{\n${items.map((item) => `${indented(item)}${separator}\n`).join('')}}`;
}

/** Escapes the strings in a type that stands in a JSDoc comment. */
export const inComment = (type: string): string => type.replaceAll('*/', '*\\/');

const MAX_COMMENT = 100;

/** Puts a comment before a piece of code. The names in `text` must come from `stringLiteral`. */
export function commented(text: string, code: string): string {
  const lines = text.match(new RegExp(`\\S.{0,${MAX_COMMENT}}(?=\\s|$)|\\S+`, 'g')) ?? [];
  return [...lines.map((line) => `// ${line}`), code].join('\n');
}

const partsOf = (type: StoredType): readonly StoredType[] => {
  if (type.kind === 'fields') return [...type.fields.values(), ...(type.others ? [type.others] : [])];
  return 'parts' in type ? type.parts : type.kind === 'union' ? type.members : [];
};

const hasCollection = (type: StoredType): boolean =>
  'parts' in type || (type.kind === 'union' && type.members.some(hasCollection));

/** Each cycle has such a type. A list of objects or primitives is short, and so is written out. */
const mayGetName = (type: StoredType): boolean =>
  type.kind === 'fields' ? partsOf(type).length > 0 : 'parts' in type && type.parts.some(hasCollection);

/** Writes types. One that is used twice gets a name of its own, so a recursive type ends, and none grows. */
export class TypeWriter {
  readonly #suffix: string;
  readonly #uses = new Map<StoredType, number>();
  readonly #names = new Map<StoredType, string>();
  readonly #taken: Set<string>;
  /** The names that `write` has made. */
  readonly #given = new Set<string>();

  /** `suffix` ends each name, such as `V2`. The names in `taken` are not given. */
  constructor(roots: readonly StoredType[], suffix: string, taken: readonly string[]) {
    this.#suffix = suffix;
    this.#taken = new Set(taken);
    const count = (type: StoredType) => {
      const uses = this.#uses.get(type) ?? 0;
      this.#uses.set(type, uses + 1);
      if (uses === 0 || !mayGetName(type)) partsOf(type).forEach(count);
    };
    roots.forEach(count);
  }

  /** Lets `type` go by a name that the caller declares, with the text of `definitionOf`. */
  name(type: StoredType, name: string): void {
    this.#names.set(type, name);
  }

  /** The types that have got a name from `write`, including those that their definitions need. */
  *declarations(): Generator<readonly [name: string, text: string]> {
    for (const [type, name] of this.#names) if (this.#given.has(name)) yield [name, this.definitionOf(type)];
  }

  write(type: StoredType): string {
    const known = this.#names.get(type);
    if (known || !mayGetName(type) || (this.#uses.get(type) ?? 0) < 2) return known ?? this.definitionOf(type);
    const own =
      'name' in type && type.name && /^[A-Za-z]\w*$/.test(type.name) ? type.name.replace(/V\d+$/, '') : 'Shared';
    let name = own + this.#suffix;
    for (let count = 2; this.#taken.has(name); count++) name = `${own}${count}${this.#suffix}`;
    this.#taken.add(name);
    this.#given.add(name);
    this.#names.set(type, name);
    return name;
  }

  definitionOf(type: StoredType): string {
    if (type.kind === 'literal') return literalOf(type.value);
    if (type.kind === 'union') return this.#union(type.members);
    if (type.kind === 'fields') return this.#fields(type);
    // Linters refuse `any` and `{}`.
    if (!('parts' in type)) return type.kind === 'any' ? 'unknown' : type.kind;
    const parts = type.parts.map((each) => this.write(each)).join(', ');
    if (type.kind === 'tuple') return `[${parts}]`;
    if (type.kind !== 'list') return `${type.kind === 'set' ? 'Set' : 'Map'}<${parts}>`;
    return /^\w+$/.test(parts) ? `${parts}[]` : `Array<${parts}>`;
  }

  #union(members: readonly StoredType[]): string {
    const texts = members.map((each) => this.write(each));
    const all =
      texts.includes('true') && texts.includes('false')
        ? texts.map((each) => each.replace(/^(true|false)$/, 'boolean'))
        : texts;
    const rankOf = (text: string) => ['null', 'undefined'].indexOf(text);
    return [...new Set(all)].sort((a, b) => rankOf(a) - rankOf(b)).join(' | ') || 'never';
  }

  #fields({ fields, others }: StoredType & { kind: 'fields' }): string {
    const items = [...fields].map(([name, type]) => {
      const defined = membersOf(type).filter(({ kind }) => kind !== 'undefined');
      return `${keyOf(name)}${isOptional(type) ? '?' : ''}: ${this.write(defined.length > 0 ? unionOf(defined) : type)}`;
    });
    const rest = others && braced([`[key: string]: ${this.write(others)}`], ';');
    return [items.length > 0 && braced(items, ';'), rest].filter(Boolean).join(' & ') || 'Record<never, never>';
  }
}

const literalOf = (value: string | number | bigint | boolean): string =>
  typeof value === 'string' ? stringLiteral(value) : `${value}${typeof value === 'bigint' ? 'n' : ''}`;

/** A type on one line for a message, cut off if it is long. */
export function describeType(type: StoredType): string {
  const text = new TypeWriter([type], '', []).definitionOf(type).replaceAll(/\s+/g, ' ').replaceAll('; }', ' }');
  return text.length > 60 ? `${text.slice(0, 59)}…` : text;
}
