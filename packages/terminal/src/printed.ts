import { forTerminal } from './escape.ts';

/** The maximum number of distinct lines to show, and the maximum length of each. */
const MOST_KINDS = 20;
const MOST_CHARACTERS = 1_000;

const STACK_FRAME = /\n\s+at .*(?::\d+:\d+\)?|\(<anonymous>\))/g;

/** Collects a module's output, and merges lines that differ only in values. */
export class CapturedOutput {
  readonly #kinds = new Map<string, { readonly first: string; count: number }>();
  #others = 0;

  add(printed: string): void {
    // The stack of a logged error shows the tool that made the error or called the machine.
    const text = printed.replaceAll(STACK_FRAME, '').replaceAll(/\n\s+|\n(?=[\]}])/g, ' ');
    const kind = kindOf(text);
    const before = this.#kinds.get(kind);
    if (before) before.count += 1;
    else if (this.#kinds.size < MOST_KINDS) this.#kinds.set(kind, { first: text, count: 1 });
    else this.#others += 1;
  }

  /** Returns the empty string if nothing was printed. */
  toString(): string {
    if (this.#kinds.size === 0) return '';
    const shown = [...this.#kinds.values()].map(({ first, count }) => {
      const text = forTerminal(first.trimEnd());
      const short = text.length > MOST_CHARACTERS ? `${text.slice(0, MOST_CHARACTERS)}…` : text;
      return count === 1 ? short : `${short} (${count} lines like this)`;
    });
    const more = this.#others > 0 ? [`and ${this.#others} other lines`] : [];
    return `${["Printed by the machine's module:", ...shown, ...more].join('\n')}\n`;
  }
}

/** A grouping key that ignores numbers, ids, quoted strings and the like. */
const kindOf = (text: string): string =>
  text
    .slice(0, MOST_CHARACTERS)
    .replaceAll(/'[^']*'|"[^"]*"/g, "''")
    .replaceAll(/\b(?:[0-9a-f]+-[0-9a-f-]+|true|false|null|undefined|NaN)\b|-?\d[\d.:]*/g, '0');
