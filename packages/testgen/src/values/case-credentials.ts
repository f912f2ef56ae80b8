import { quotationPattern, SECRET_PLACEHOLDER, SecretCopies, SecretPolicy } from '@synod/protocol/internal/secrets';
import { stringLiteral } from '@synod/protocol/internal/values';
import { asRecord } from './as-record.ts';
import { type CaseOptions, casesOf, credentialsOf, encodeStorable, type Leaf, leavesOfCases } from './case-values.ts';
import { ConvertedCredentials, derivedOf, nameAt, OBSERVED_FIELDS } from './converted-credentials.ts';
import type { DerivedCredential } from './derived-credential.ts';
import { encodeReplayValue, TAG } from './encode.ts';
import { mapFields } from './map-fields.ts';

/** A part of a text: as it is, or the path of a credential within the cases. */
export type TextPart = string | readonly string[];

/** `isSecret` says whether the policy hides a field around the leaf. */
type LeafMap = (leaf: Leaf, isSecret: boolean, path: readonly string[]) => unknown;

/** Returns what to store in place of an object's key. */
type KeyMap = (key: string) => unknown;

/** Copies the JSON of `encodeReplayValue` with other texts and numbers. */
function mapLeaves(json: unknown, map: LeafMap, mapKey: KeyMap = (key) => key): unknown {
  const visit = (value: unknown, outer: SecretPolicy, path: readonly string[], isSecret: boolean): unknown => {
    if (typeof value === 'string' || typeof value === 'number') return map(value, isSecret, path);
    if (typeof value !== 'object' || value === null) return value;
    if (TAG in value)
      return { ...value, ...('value' in value && { value: visit(value.value, outer, path, isSecret) }) };
    const policy = outer.within(value);
    // A reference loses nothing, so every pair counts as an entry of a list.
    const above = Array.isArray(value) && value.length === 2 ? [...path, 0] : path;
    const fields = Object.entries(value).map(([key, inner]) => {
      const hides = isSecret || policy.secrecyOf(above, value, key, inner) !== undefined;
      return [mapKey(key), visit(inner, policy, [...path, key], hides)];
    });
    if (Array.isArray(value)) return fields.map(([, inner]) => inner);
    const hasPlainKeys = fields.every(([key]) => typeof key === 'string');
    return hasPlainKeys ? Object.fromEntries(fields) : { [TAG]: 'caseKeys', value: fields };
  };
  return visit(json, SecretPolicy.of(), [], false);
}

/** `mapLeaves` omits the key `value` of a tagged value, so paths are compared without it. */
const placeOf = (leaf: Leaf, path: readonly string[]): string =>
  JSON.stringify([leaf, path.filter((key) => key !== 'value')]);

/** Adds the forms in which a message prints each text. */
export const withEscapedForms = (texts: readonly string[]): readonly string[] =>
  texts.flatMap((text) => [text, stringLiteral(text).slice(1, -1), JSON.stringify(text).slice(1, -1)]);

/** The remark of a command on the result of `CaseCredentials.inClear`, if there is any. */
export const remarksOnSecrets = (places: readonly string[]): readonly string[] =>
  places.length === 0
    ? []
    : [`The file has secrets in clear, because the cases lack them: ${[...new Set(places)].join(', ')}.`];

/** A smaller number would be a word of many texts by chance. */
const MIN_NUMBER = 100;

/** The values of the cases that are credentials, each with its path. */
export class CaseCredentials {
  readonly converted = new ConvertedCredentials();
  /** The leaves in secret fields come first. */
  readonly #leaves: readonly (readonly [Leaf, readonly string[]])[];
  /** The leaves that were seen in a secret place. */
  readonly #found = new Set<Leaf>();
  /** Each of them with the name of its field. Under another name, a number may be equal by chance. */
  readonly #named = new Set<string>();
  /** The secrets that were seen within a text. */
  readonly #withinTexts = new Set<string>();
  /** The paths of each credential, and of each text of the cases that contains one. */
  #paths = new Map<Leaf, (readonly string[])[]>();
  #pattern = quotationPattern([]);
  #copies = new SecretCopies();

  /** `values` is passed to `observe`. */
  constructor(options: CaseOptions, values: () => readonly unknown[] = () => []) {
    const cases = casesOf(options).map(({ json, type, path }) => ({
      path,
      json: type === undefined ? json : { ...asRecord(json), type },
    }));
    const secret = new Set<string>();
    for (const { json, path } of cases)
      mapLeaves(json, (leaf, isSecret, inner) => isSecret && secret.add(placeOf(leaf, [...path, ...inner])));
    const rank = ([leaf, path]: readonly [Leaf, readonly string[]]) => (secret.has(placeOf(leaf, path)) ? 0 : 1);
    this.#leaves = leavesOfCases(options).sort((a, b) => rank(a) - rank(b));
    for (const [leaf] of this.#leaves) this.converted.noteGiven(leaf);
    this.#note(cases.map(({ json }) => json));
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
    const known = this.#named.size + this.#withinTexts.size;
    for (const json of encoded)
      mapLeaves(json, (leaf, isSecret, path) => {
        const isMade = OBSERVED_FIELDS.has(path[0] ?? '');
        if (!isMade) this.converted.noteGiven(leaf);
        const shown = SecretPolicy.of().text(String(leaf), (secret) => this.#noteWithinText(secret));
        if (leaf === '' || (!isSecret && shown === String(leaf))) return;
        if (isMade) this.converted.noteMade(leaf, isSecret ? nameAt(path) : undefined);
        this.#found.add(leaf);
        this.#named.add(`${nameAt(path)} ${leaf}`);
      });
    if (this.#named.size + this.#withinTexts.size === known) return;
    const leaves = new Set(this.#leaves.map(([leaf]) => leaf));
    // A machine may take a secret out of a value of the cases, as with `trim()`.
    const taken = quotationPattern(
      [...this.#found].flatMap((leaf) => (typeof leaf === 'string' && !leaves.has(leaf) ? leaf : [])),
    );
    for (const leaf of leaves) if (typeof leaf === 'string' && leaf.search(taken) >= 0) this.#found.add(leaf);
    const found = [...leaves].filter((leaf) => this.#found.has(leaf));
    const texts = found.filter((leaf) => typeof leaf === 'string');
    // A machine may put a number into a text.
    const digits = found.flatMap((leaf) => (typeof leaf === 'number' && leaf >= MIN_NUMBER ? String(leaf) : []));
    this.#pattern = quotationPattern([...texts, ...digits]);
    const quoted = [...texts, ...(found.length > 0 ? this.#withinTexts : [])];
    this.#copies = new SecretCopies(withEscapedForms(quoted));
    this.#copies.add(found.filter((leaf) => typeof leaf === 'number'));
    this.#paths = new Map();
    const quotation = quotationPattern([...quoted, ...digits]);
    for (const [leaf, path] of this.#leaves)
      if (this.#found.has(leaf) || (typeof leaf === 'string' && leaf.search(quotation) >= 0))
        this.#paths.set(leaf, [...(this.#paths.get(leaf) ?? []), path]);
    if (found.length > 0) this.converted.update(texts, (text) => text.replace(this.#pattern, SECRET_PLACEHOLDER));
  }

  /** A machine may take a secret out of its text, such as the token of a URL. */
  #noteWithinText(secret: string): void {
    if (secret === SECRET_PLACEHOLDER) return;
    this.converted.noteMade(secret, '');
    this.#found.add(secret);
    this.#withinTexts.add(secret);
  }

  /** If several fields have this value, the search prefers one with this name, and then a secret one. */
  #pathTo(leaf: Leaf, name?: string): readonly string[] | undefined {
    const paths = this.#paths.get(leaf);
    return paths?.find((path) => nameAt(path) === name) ?? paths?.[0];
  }

  /** Splits the text of the field `name` at its credentials. Returns undefined if it has none. */
  partsOf(text: string, name?: string): readonly TextPart[] | undefined {
    const whole = this.#pathTo(text, name);
    if (whole) return [whole];
    const pieces = text.split(this.#pattern);
    const reference = (part: string) => this.#pathTo(part) ?? this.#pathTo(Number(part)) ?? part;
    const parts = pieces.map((part, at) => (at % 2 === 1 ? reference(part) : part));
    // An empty text before a number makes the sum a text.
    const isKept = (part: TextPart, at: number) => part !== '' || (at === 0 && !this.#paths.has(pieces[1] ?? ''));
    return parts.length > 1 ? parts.filter(isKept) : undefined;
  }

  /** As `partsOf`. A key counts only if it cannot be the name of a field. */
  partsOfKey(key: string): readonly TextPart[] | undefined {
    return this.#copies.name(key) === key ? undefined : this.partsOf(key);
  }

  /** The path of a number, or of a bigint's digits, if it is a credential in a field of this name. */
  pathOf(leaf: Leaf, name: string): readonly string[] | undefined {
    return this.#named.has(`${name} ${leaf}`) ? this.#pathTo(leaf, name) : undefined;
  }

  /** Replaces the credentials in the JSON of `encodeReplayValue` with their paths. */
  value(json: unknown): unknown {
    const reference = (parts: readonly TextPart[] | undefined) => parts && { [TAG]: 'case', value: parts };
    const ofLeaf: LeafMap = (leaf, isSecret, keys) => {
      if (typeof leaf === 'string') return reference(this.partsOf(leaf, nameAt(keys))) ?? leaf;
      const path = isSecret ? this.#pathTo(leaf, nameAt(keys)) : undefined;
      return reference(path && [path]) ?? leaf;
    };
    return mapLeaves(json, ofLeaf, (key) => reference(this.partsOfKey(key)) ?? key);
  }

  /** The expected value for a converted credential, or undefined if it cannot be compared. */
  derived(value: unknown): DerivedCredential | undefined {
    return derivedOf(value, (text) => this.message(text));
  }

  /**
   * The places of the secrets that a file has in clear, because the machine needs them and no reference expresses them.
   * `from` is the starting point of the steps.
   */
  inClear(steps: readonly object[], from?: unknown): readonly string[] {
    const places: string[] = [];
    mapLeaves(encodeStorable(from), (leaf, isSecret, path) => {
      if (this.#lacks(leaf, isSecret)) places.push(['from', ...path].join('.'));
    });
    for (const [key, part] of steps.flatMap((step) => Object.entries(step)))
      if (!OBSERVED_FIELDS.has(key)) this.converted.replace(part, key, (_, place) => places.push(place));
    return places;
  }

  /** The names of the fields of `values` whose secrets the cases lack, and that the source `code` has in clear. */
  fieldsQuotedIn(code: string, values: readonly unknown[]): readonly string[] {
    const names = new Set<string>();
    const numbers = new Set(code.match(/-?\d+(\.\d+)?/g));
    const isQuoted = (text: string) =>
      numbers.has(text) || code.includes(stringLiteral(text)) || quotationPattern(withEscapedForms([text])).test(code);
    for (const value of values)
      mapLeaves(encodeStorable(value), (leaf, isSecret, path) => {
        if (this.#lacks(leaf, isSecret) && isQuoted(String(leaf))) names.add(nameAt(path) || 'value');
      });
    return [...names];
  }

  /** Whether a leaf has a secret that is not a value of the cases. */
  #lacks(leaf: Leaf, isSecret: boolean): boolean {
    const isHidden = isSecret ? leaf !== '' : SecretPolicy.of().text(String(leaf)) !== String(leaf);
    return isHidden && !this.#pathTo(leaf);
  }

  /** Encodes a step for a saved run. An observation has the fingerprint of a converted credential. */
  savedStep(step: object): unknown {
    const label = (part: unknown) => this.derived(part)?.label ?? SECRET_PLACEHOLDER;
    const fields = Object.entries(step).map(([key, part]) => [
      key,
      OBSERVED_FIELDS.has(key) ? this.converted.replace(part, key, label) : part,
    ]);
    const json = asRecord(encodeReplayValue(Object.fromEntries(fields)));
    // The name of a state may equal a weak password.
    return { ...asRecord(this.value(json)), ...('state' in json && { state: json.state }) };
  }

  /** Replaces the credentials in a message with the placeholder. */
  message(text: string): string {
    return SecretPolicy.of().text(this.converted.message(this.copies.quotation(text), SECRET_PLACEHOLDER));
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
    if (tag === 'caseKeys' && Array.isArray(parts)) return Object.fromEntries(restore(parts) as [string, unknown][]);
    const restored = mapFields(value, restore);
    // A URL or a bigint cannot be decoded from the placeholder.
    return !options && tag !== undefined && restored !== value ? SECRET_PLACEHOLDER : restored;
  };
  return restore(json);
}
