// The one check for unknown keys in the options of public functions, and in the exports that commands read.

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

export interface UnknownOption {
  /** The key, or a placeholder if it does not look like a name. */
  readonly key: string;
  /** The valid name of which `key` is a misspelt or misplaced form, if any. */
  readonly meant: string | undefined;
  readonly value: unknown;
  /** The remedy, as the end of a sentence. */
  readonly advice: string;
  /** The mistake and its remedy. It never contains the value. */
  readonly text: string;
}

export interface OptionHandling<T = unknown, Nested = Places> {
  /** The names in nested objects, by their paths, such as `spawn.mailbox`. */
  readonly within?: Nested & { readonly [Path in keyof Nested]: Listing<At<T, Path>, Nested[Path]> };
  /** Options of other functions that are mistaken for these, by the name of the function. */
  readonly elsewhere?: Places;
  /** Default: the console. */
  readonly log?: OptionLog | undefined;
  /** Throws for a key that must not be ignored. */
  readonly refuse?: (unknown: UnknownOption) => void;
}

/** Stands for a key that may be a secret, as when the entries of `tokens` are spread into the options. */
export const HIDDEN_KEY = '(secret)';
const PRINTABLE_KEY = /^([\w$-]{1,15}|[a-z_]{1,30})$/i;

/** Maximum number of warnings for one log, because keys may come from a request. */
const MAX_WARNINGS = 1_000;

const consoleLog: OptionLog = {
  // biome-ignore lint/suspicious/noConsole: a function without a system has no other log
  warn: (code, text) => console.warn(`synod: ${code}: ${text}`),
};
const warned = new WeakMap<OptionLog, Set<string>>();
const lists = new Map<string, readonly string[]>();

/** Writes a warning to the console, unless it was written before. */
export function warnOnce(code: string, text: string): void {
  const texts = warned.get(consoleLog) ?? new Set();
  if (texts.has(text) || texts.size >= MAX_WARNINGS) return;
  warned.set(consoleLog, texts.add(text));
  consoleLog.warn(code, text);
}

function namesIn(list: string): readonly string[] {
  return lists.get(list) ?? (lists.set(list, list.split(/\s+/)).get(list) as string[]);
}

/**
 * Warns once about each key of `options` that is not among `names`, which are separated by white space.
 * A key with the value `undefined` has no effect under any name, and gets no warning. `owner` is the function's name.
 */
export function checkOptions<T, const Names extends string, const Nested extends Places>(
  owner: string,
  options: T,
  names: Names & Listing<T, Names>,
  handling?: OptionHandling<T, Nested>,
): void {
  checkLevel(owner, options, '', names, handling as OptionHandling);
}

function checkLevel(owner: string, options: unknown, path: string, top: string, handling: OptionHandling = {}): void {
  if (typeof options !== 'object' || !options || Array.isArray(options)) return;
  const { within, elsewhere, log = consoleLog, refuse } = handling;
  const names = namesIn(within?.[path] ?? top);
  const prefix = path && `${path}.`;
  for (const given of Object.keys(options)) {
    const isKnown = names.includes(given);
    if (isKnown && !within?.[prefix + given]) continue;
    const value: unknown = Reflect.get(options, given);
    if (isKnown) {
      checkLevel(owner, value, prefix + given, top, handling);
      continue;
    }
    const key = PRINTABLE_KEY.test(given) ? given : HIDDEN_KEY;
    const mistake = `${owner} has no option "${prefix}${key}"`;
    const mistakes = warned.get(log) ?? new Set();
    const isNew = value !== undefined && !mistakes.has(mistake) && mistakes.size < MAX_WARNINGS;
    // A hot path may repeat its mistake, and the search for advice is slow.
    if (!isNew && !refuse) continue;
    const { meant, advice } = adviceFor(key, names, { 'the top level': top, ...within, ...elsewhere });
    const text = `${mistake}; ${advice}.`;
    refuse?.({ key, meant, value, advice, text });
    if (!isNew) continue;
    warned.set(log, mistakes.add(mistake));
    log.warn('OPTION_UNKNOWN', text);
  }
}

/** Advises on a `key` that is not among `names`. `meant` is the name that it misspells, here or in one of `places`. */
export function adviceFor(key: string, names: readonly string[], places: Places) {
  const meant = misspeltName(key, [...names, ...Object.values(places).flatMap(namesIn)]);
  if (meant && !names.includes(meant)) {
    const place = Object.entries(places).find(([, list]) => namesIn(list).includes(meant))?.[0];
    return { meant, advice: `"${meant}" belongs to ${place}` };
  }
  const closest =
    meant ??
    names.find((name) => name.startsWith(key) || key.startsWith(name)) ??
    // Another form of the same word, as `migrations` for `migrate`.
    names.find((name) => name.startsWith(key.slice(0, 6)));
  return { meant, advice: closest ? `the closest name is "${closest}"` : `use ${names.join(', ')}` };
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
