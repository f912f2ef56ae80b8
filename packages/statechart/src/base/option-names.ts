// The one check for unknown keys in the options of public functions, and in the exports that commands read.
// The client of entities loads it into pages, so it imports nothing.

type Word<S> = Exclude<S extends `${infer Name}\n` ? Name : S, ''>;
type Words<S, Found = never> = S extends `${infer Name} ${infer Rest}`
  ? Words<Rest, Found | Word<Name>>
  : Found | Word<S>;
type KeysOf<T> = T extends object ? keyof T & string : never;
type Field<T, Key> = T extends object ? (Key extends keyof T ? T[Key] : never) : never;
type At<T, Path> = Path extends `${infer Key}.${infer Rest}` ? At<Field<T, Key>, Rest> : Field<T, Path>;

/** Compiles only if the words of `S` are exactly the keys of `T`, so a list cannot drift from its type. */
export type Listing<T, S> = [KeysOf<T>, Words<S>] extends [Words<S>, KeysOf<T>]
  ? unknown
  : { readonly missing: Exclude<KeysOf<T>, Words<S>>; readonly unknown: Exclude<Words<S>, KeysOf<T>> };

/** Lists of names, by the place in which they are valid. */
export type Places = Readonly<Record<string, string>>;

export interface OptionLog {
  warn(code: string, text: string): void;
}

export interface OptionHandling<T = unknown, Nested = Places> {
  /** The names in nested objects, by their paths, such as `spawn.mailbox`. */
  readonly within?: Nested & { readonly [Path in keyof Nested]: Listing<At<T, Path>, Nested[Path]> };
  /** Options of other functions that are mistaken for these, by the name of the function. */
  readonly elsewhere?: Places;
  /** Refuses an unknown key even if its value is undefined. A query that dropped it would select too much. */
  readonly countsUndefined?: boolean;
}

/** Stands for a key that may be a secret, as when the entries of `tokens` are spread into the options. */
const HIDDEN_KEY = '(secret)';
const PRINTABLE_KEY = /^([\w$-]{1,15}|[a-z_]{1,30})$/i;

const MAX_WARNINGS = 1_000;

const warned = new Set<string>();
const lists = new Map<string, readonly string[]>();

/** Writes a warning to the console, unless it was written before. */
export function warnOnce(code: string, text: string): void {
  if (warned.has(text) || warned.size >= MAX_WARNINGS) return;
  warned.add(text);
  // biome-ignore lint/suspicious/noConsole: a function without a system has no other log
  console.warn(`synod: ${code}: ${text}`);
}

function namesIn(list: string): readonly string[] {
  return lists.get(list) ?? (lists.set(list, list.split(/\s+/)).get(list) as string[]);
}

/**
 * Refuses each key of `options` that is not among `names`, which are separated by white space, and any other value in
 * place of the object. A key with the value `undefined` has no effect under any name. `owner` is the function's name.
 */
export type OptionCheck = <T, const Names extends string, const Nested extends Places>(
  owner: string,
  options: T,
  names: Names & Listing<T, Names>,
  handling?: OptionHandling<T, Nested>,
) => void;

/** Returns a check that throws the result of `errorOf`. The text never contains a value. */
export const optionCheckWith =
  (errorOf: (code: string, text: string) => Error): OptionCheck =>
  (owner, options, names, handling) => {
    const mistake = mistakeIn(owner, options, names, handling as OptionHandling);
    if (mistake) throw errorOf('OPTION_UNKNOWN', mistake);
  };

function mistakeIn(owner: string, options: unknown, names: string, handling?: OptionHandling): string | undefined {
  // `false` comes from `condition && { key }`.
  if ((options ?? false) === false) return undefined;
  const kind = Object.prototype.toString.call(options).slice('[object '.length, -1);
  if (kind !== 'Object' && kind !== 'Module' && !offersAny(options, names)) {
    const given = kind === 'String' ? 'a text' : `a value of the type ${kind}`;
    return `${owner} has ${given} in place of its options; pass an object with ${namesIn(names).join(', ')}.`;
  }
  return mistakeAt(owner, options, '', names, handling);
}

/** Whether an object of the platform has one of the options, as an `AbortController` has `signal`. */
const offersAny = (value: unknown, names: string): boolean =>
  typeof value === 'object' && !Array.isArray(value) && namesIn(names).some((name) => name in Object(value));

function mistakeAt(
  owner: string,
  options: unknown,
  path: string,
  top: string,
  handling: OptionHandling = {},
): string | undefined {
  if (typeof options !== 'object' || !options || Array.isArray(options)) return undefined;
  const { within, elsewhere, countsUndefined } = handling;
  const names = namesIn(within?.[path] ?? top);
  const prefix = path && `${path}.`;
  for (const given of Object.keys(options)) {
    if (names.includes(given)) {
      const inner =
        within?.[prefix + given] && mistakeAt(owner, Reflect.get(options, given), prefix + given, top, handling);
      if (inner) return inner;
    } else if (countsUndefined || Reflect.get(options, given) !== undefined) {
      const key = PRINTABLE_KEY.test(given) ? given : HIDDEN_KEY;
      const advice = adviceFor(key, names, { 'the top level': top, ...within, ...elsewhere });
      return `${owner} has no option "${prefix}${key}"; ${advice}.`;
    }
  }
  return undefined;
}

/**
 * Warns about each of `keys` that looks like a misspelling of a name that `keys` lack.
 * It serves where any key is allowed, as among a module's exports.
 */
export function warnOfMisspeltKeys(owner: string, keys: readonly string[], names: readonly string[]): void {
  const missing = names.filter((name) => !keys.includes(name));
  for (const key of keys) {
    const meant = !names.includes(key) && misspeltName(key, missing);
    if (meant) warnOnce('OPTION_UNKNOWN', `${owner} has no option "${key}"; the closest name is "${meant}".`);
  }
}

/** Advises on a `key` that is not among `names`. It may be a name of one of `places`. */
export function adviceFor(key: string, names: readonly string[], places: Places): string {
  const meant = misspeltName(key, [...names, ...Object.values(places).flatMap(namesIn)]);
  if (meant && !names.includes(meant)) {
    const place = Object.entries(places).find(([, list]) => namesIn(list).includes(meant))?.[0];
    return `"${meant}" belongs to ${place}`;
  }
  const closest =
    meant ??
    names.find((name) => name.startsWith(key) || key.startsWith(name)) ??
    // Another form of the same word, as `migrations` for `migrate`.
    names.find((name) => name.startsWith(key.slice(0, 6))) ??
    // The last word, as `key` of `idempotencyKey`.
    names.find((name) => key.endsWith(name.replace(/^./, (first) => first.toUpperCase())));
  return closest ? `the closest name is "${closest}"` : `use ${names.join(', ')}`;
}

/** The Levenshtein distance. Every page loads this module, and a library would add half a kilobyte to it. */
function distance(from: string, to: string): number {
  let row = Array.from({ length: to.length + 1 }, (_, at) => at);
  for (const letter of from.split('')) {
    const above = row;
    let left = Infinity;
    row = above.map((edits, at) => {
      left = Math.min(left + 1, edits + 1, (above[at - 1] ?? Infinity) + Number(letter !== to[at - 1]));
      return left;
    });
  }
  return row[to.length] as number;
}

const lettersOf = (name: string): string => [...name].sort().join('');

/**
 * Returns the first closest name, if at most one letter in four differs.
 * Case does not count, and swapped letters count as little.
 */
export function misspeltName(key: string, names: readonly string[]): string | undefined {
  const given = key.toLowerCase();
  const distances = names.map((name) => {
    const edits = distance(given, name.toLowerCase());
    return edits === 2 && lettersOf(given) === lettersOf(name.toLowerCase()) ? 0.5 : edits;
  });
  const least = Math.min(...distances);
  return least <= key.length / 4 ? names[distances.indexOf(least)] : undefined;
}
