/** A value of a generated file that may become a constant. */
export interface ConstantCandidate {
  /** The value's source code without constants. Values with the same text share a constant. */
  readonly text: string;
  /** The word to name the constant after, such as the field that holds the value. */
  readonly word: string;
  /** The type that the constant satisfies, so that TypeScript keeps its literals. */
  readonly type?: 'Expectation' | 'TestStep';
  /** Formats the value at a position, with constants for its parts. */
  format(indent: number, before: number): string;
}

/** A value becomes a constant if it has this many characters, and its repetitions have `MIN_SAVED` in all. */
const MIN_LENGTH = 80;
const MIN_SAVED = 240;
/** The fields of a test that become constants from `MIN_FIELD_LENGTH` characters on. */
const TEST_FIELDS = ['input', 'start'];
const MIN_FIELD_LENGTH = 31;

/** Declares recurring values once. The tests are formatted twice: to count their values, and again after `assignNames`. */
export class FileConstants {
  /** The types that the declarations name. */
  readonly types = new Set<string>();
  /** The declarations by name, each after those that it uses. */
  readonly declarations = new Map<string, string>();
  readonly #uses = new Map<string, { readonly word: string; count: number }>();
  readonly #inline = new Set<string>();
  readonly #hasTypes: boolean;
  #names: Map<string, string> | undefined;

  constructor(hasTypes: boolean) {
    this.#hasTypes = hasTypes;
  }

  /** Returns the name of a value's constant, or else its source code. */
  use({ text, word, type, format }: ConstantCandidate, indent: number, before: number): string {
    if (!this.#names) {
      const uses = this.#uses.get(text) ?? { word: identifierOf(word), count: 0 };
      this.#uses.set(text, uses);
      // The parts of a constant are written once, so they count once.
      return ++uses.count === 1 ? format(indent, before) : text;
    }
    const name = this.#names.get(text);
    if (name === undefined) return format(indent, before);
    if (!this.declarations.has(name)) {
      const [head, checked] = [`const ${name} = `, this.#hasTypes ? type : undefined];
      const tail = checked ? ` satisfies ${checked}` : '';
      if (checked) this.types.add(checked);
      this.declarations.set(name, `${head}${format(0, head.length + tail.length - 1)}${tail};`);
    }
    return name;
  }

  /** Keeps a value from becoming a constant. */
  keepInline(text: string): void {
    this.#inline.add(text);
  }

  /** Ends the counting. Names are numbered, so none is a keyword. */
  assignNames(): void {
    const chosen = [...this.#uses].filter(
      ([text, { word, count }]) => count > 1 && !this.#inline.has(text) && isWorthAName(text, word, count),
    );
    const numbers = new Map<string, number>();
    this.#names = new Map();
    for (const [text, { word }] of chosen) {
      numbers.set(word, (numbers.get(word) ?? 0) + 1);
      const isOnly = TEST_FIELDS.includes(word) && chosen.filter(([, uses]) => uses.word === word).length === 1;
      this.#names.set(text, isOnly ? word : `${word}${numbers.get(word)}`);
    }
  }
}

const isWorthAName = ({ length }: string, word: string, count: number): boolean =>
  TEST_FIELDS.includes(word) ? length >= MIN_FIELD_LENGTH : length >= MIN_LENGTH && (count - 1) * length >= MIN_SAVED;

/** Converts text such as `PAGE_LOADED` to camel case, with letters only. */
const identifierOf = (text: string): string =>
  (text.match(/[A-Z]+(?![a-z])|[A-Za-z][a-z]*/g) ?? ['value'])
    .slice(-4)
    .map((word, at) => (at === 0 ? word.toLowerCase() : word.charAt(0).toUpperCase() + word.slice(1).toLowerCase()))
    .join('');
