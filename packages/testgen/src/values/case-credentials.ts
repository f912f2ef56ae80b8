import { quotationPattern, SECRET_PLACEHOLDER, SecretCopies, SecretPolicy } from '@synod/protocol/internal/secrets';
import { stringLiteral } from '@synod/protocol/internal/values';
import { asRecord } from './as-record.ts';
import { type CaseOptions, casesOf, credentialsOf, encodeStorable, type Leaf, leavesOfCases } from './case-values.ts';
import { TAG } from './encode.ts';
import { mapFields } from './map-fields.ts';

/** A part of a text: as it is, or the path of a credential within the cases. */
export type TextPart = string | readonly string[];

/** `isSecret` says whether the policy hides a field around the leaf. `name` is that of the nearest field. */
type LeafMap = (leaf: Leaf, isSecret: boolean, name: string) => unknown;

/** Copies the JSON of `encodeReplayValue` with other texts and numbers. */
function mapLeaves(json: unknown, map: LeafMap): unknown {
  const visit = (value: unknown, outer: SecretPolicy, path: readonly string[], isSecret: boolean): unknown => {
    if (typeof value === 'string' || typeof value === 'number') return map(value, isSecret, nameAt(path));
    if (typeof value !== 'object' || value === null) return value;
    if (TAG in value)
      return { ...value, ...('value' in value && { value: visit(value.value, outer, path, isSecret) }) };
    const policy = outer.within(value);
    // A reference loses nothing, so every pair counts as an entry of a list.
    const above = Array.isArray(value) && value.length === 2 ? [...path, 0] : path;
    const fields = Object.entries(value).map(([key, inner]) => {
      const hides = isSecret || policy.secrecyOf(above, value, key, inner) !== undefined;
      return [key, visit(inner, policy, [...path, key], hides)];
    });
    return Array.isArray(value) ? fields.map(([, inner]) => inner) : Object.fromEntries(fields);
  };
  return visit(json, SecretPolicy.of(), [], false);
}

/** The last key of a path that is not an index. */
export const nameAt = (path: readonly string[]): string => path.findLast((key) => /\D/.test(key)) ?? '';

/** Adds the forms in which a message prints each text. */
export const withEscapedForms = (texts: readonly string[]): readonly string[] =>
  texts.flatMap((text) => [text, stringLiteral(text).slice(1, -1), JSON.stringify(text).slice(1, -1)]);

/** The values of the cases that are credentials, each with its path. */
export class CaseCredentials {
  readonly #leaves: readonly (readonly [Leaf, readonly string[]])[];
  /** The leaves that were seen in a secret place. */
  readonly #found = new Set<Leaf>();
  /** Each of them with the name of its field. Under another name, a number may be equal by chance. */
  readonly #named = new Set<string>();
  #paths: ReadonlyMap<Leaf, readonly string[]> = new Map();
  #pattern = quotationPattern([]);
  #copies = new SecretCopies();

  /** `values` is passed to `observe`. */
  constructor(options: CaseOptions, values: () => readonly unknown[] = () => []) {
    this.#leaves = leavesOfCases(options);
    this.#note(casesOf(options).map(({ json, type }) => (type === undefined ? json : { ...asRecord(json), type })));
    this.observe(values);
  }

  /** The credentials as a message may quote them. */
  get copies(): SecretCopies {
    return this.#copies;
  }

  /**
   * Looks at the values of runs, because a text may be recognised only by the field of a context that receives it.
   * `values` is not called if there are no cases.
   */
  observe(values: () => readonly unknown[]): void {
    if (this.#leaves.length > 0) this.#note(values().map((each) => encodeStorable(each)));
  }

  #note(encoded: readonly unknown[]): void {
    const known = this.#found.size;
    for (const json of encoded)
      mapLeaves(json, (leaf, isSecret, name) => {
        if (leaf === '' || (!isSecret && SecretPolicy.of().text(String(leaf)) === String(leaf))) return;
        this.#found.add(leaf);
        this.#named.add(`${name} ${leaf}`);
      });
    if (this.#found.size === known) return;
    this.#paths = new Map(this.#leaves.filter(([leaf]) => this.#found.has(leaf)).reverse());
    const texts = [...this.#paths.keys()].filter((leaf) => typeof leaf === 'string');
    this.#pattern = quotationPattern(texts);
    this.#copies = new SecretCopies(withEscapedForms(texts));
    this.#copies.add([...this.#paths.keys()].filter((leaf) => typeof leaf === 'number'));
  }

  /** Splits a text at its credentials. Returns undefined if it has none. */
  partsOf(text: string): readonly TextPart[] | undefined {
    const parts = text.split(this.#pattern).map((part, at) => (at % 2 === 1 ? (this.#paths.get(part) ?? part) : part));
    return parts.length > 1 ? parts.filter((part) => part !== '') : undefined;
  }

  /** The path of a number, or of a bigint's digits, if it is a credential in a field of this name. */
  pathOf(leaf: Leaf, name: string): readonly string[] | undefined {
    return this.#named.has(`${name} ${leaf}`) ? this.#paths.get(leaf) : undefined;
  }

  /** Replaces the credentials in the JSON of `encodeReplayValue` with their paths. */
  value(json: unknown): unknown {
    return mapLeaves(json, (leaf, isSecret) => {
      const path = isSecret ? this.#paths.get(leaf) : undefined;
      const parts = typeof leaf === 'string' ? this.partsOf(leaf) : path && [path];
      return parts ? { [TAG]: 'case', value: parts } : leaf;
    });
  }

  /** Replaces the credentials in a message with the placeholder. */
  message(text: string): string {
    return SecretPolicy.of().text(this.copies.quotation(text));
  }

  /**
   * As `message`, for a text that also names states and events.
   * A weak password counts only in quotes, or in an error's text.
   */
  title(text: string): string {
    const texts = this.#copies.whole;
    const whole = (rest: string, secret: string) =>
      rest.replaceAll(stringLiteral(secret), stringLiteral(SECRET_PLACEHOLDER));
    // A truncated value ends with `…`.
    const beginning = (cut: string, start: string) =>
      texts.some((secret) => secret.startsWith(start)) ? `'${SECRET_PLACEHOLDER}…` : cut;
    const field = (all: string, name: string, digits: string) =>
      this.pathOf(Number(digits), name) || this.pathOf(digits, name) ? `${name}: '${SECRET_PLACEHOLDER}'` : all;
    return texts
      .reduce(whole, this.#copies.name(text))
      .replace(/(?<= threw: ).*/s, (thrown) => this.message(thrown))
      .replace(/(\w+): (\d+)n?/g, field)
      .replace(/'([^'…]+)…/g, beginning);
  }
}

/**
 * The inverse of `CaseCredentials.value`. Without options, it puts in a placeholder.
 * @throws SynodError `RUN_NOT_REPEATABLE` if the cases lack a credential.
 */
export function withCaseSecrets(json: unknown, options?: CaseOptions): unknown {
  const credential = credentialsOf(options?.cases, options?.deploy);
  const partOf = (part: unknown): unknown => (Array.isArray(part) ? credential(part.join('.')) : part);
  const restore = (value: unknown): unknown => {
    if (typeof value !== 'object' || value === null) return value;
    const { [TAG]: tag, value: parts } = asRecord(value);
    if (tag === 'case' && Array.isArray(parts)) {
      if (!options) return SECRET_PLACEHOLDER;
      return parts.length === 1 ? partOf(parts[0]) : parts.map(partOf).join('');
    }
    const restored = mapFields(value, restore);
    // A URL or a bigint cannot be decoded from the placeholder.
    return !options && tag !== undefined && restored !== value ? SECRET_PLACEHOLDER : restored;
  };
  return restore(json);
}
