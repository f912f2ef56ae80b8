import { escapeSource } from '@synod/protocol/internal/values';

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

/** Declares recurring values once. The tests are formatted twice: to count their values, and after `assignNames`. */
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
      const head = `const ${name} = `;
      const checked = this.#hasTypes ? type : undefined;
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

  /**
   * Ends the counting. Names are numbered, so none is a keyword. `previous` has the values of the file that is being
   * replaced, by `constantKey`. They keep their names, or stay in place if they had none.
   */
  assignNames(previous: ReadonlyMap<string, string | undefined>): void {
    this.#names = new Map();
    const taken = new Set<string>();
    const chosen: { readonly text: string; readonly word: string }[] = [];
    for (const [text, { word, count }] of this.#uses) {
      if (this.#inline.has(text)) continue;
      const key = constantKey(text);
      const name = previous.get(key);
      if (name !== undefined) {
        this.#names.set(text, name);
        taken.add(name);
      } else if (!previous.has(key) && count > 1 && isWorthAName(text, word, count)) chosen.push({ text, word });
    }
    for (const { text, word } of chosen) {
      const isOnly = TEST_FIELDS.includes(word) && chosen.filter((each) => each.word === word).length === 1;
      let name = isOnly ? word : `${word}1`;
      for (let number = 2; taken.has(name); number++) name = `${word}${number}`;
      this.#names.set(text, name);
      taken.add(name);
    }
  }
}

/** Joins the lines of a value's source code. */
export const onOneLine = (text: string): string =>
  text
    .replaceAll(/,\n\s*\}/g, ' }')
    .replaceAll(/,\n\s*([\])])/g, '$1')
    .replaceAll(/([[(])\n\s*/g, '$1')
    .replaceAll(/\n\s*/g, ' ');

/** Identifies a value by its source code, however a file lays it out or escapes it. */
export const constantKey = (text: string): string =>
  escapeSource(onOneLine(text)).replaceAll(/BigInt\('(\d+)'\)/g, '$1n');

const isWorthAName = ({ length }: string, word: string, count: number): boolean =>
  TEST_FIELDS.includes(word) ? length >= MIN_FIELD_LENGTH : length >= MIN_LENGTH && (count - 1) * length >= MIN_SAVED;

/** Converts text such as `PAGE_LOADED` to camel case, with letters only. */
const identifierOf = (text: string): string =>
  (text.match(/[A-Z]+(?![a-z])|[A-Za-z][a-z]*/g) ?? ['value'])
    .slice(-4)
    .map((word, at) => (at === 0 ? word.toLowerCase() : word.charAt(0).toUpperCase() + word.slice(1).toLowerCase()))
    .join('');
