import { SECRET_PLACEHOLDER } from '@synod/protocol/internal';

const MIN_LENGTH = 8;
const MAX_TEXTS = 32;
const SCHEME = /^(Bearer|Basic|Token) +(?=.{8})/i;

function collect(value: unknown, texts: Set<string>): void {
  if (texts.size >= MAX_TEXTS) return;
  if (typeof value === 'string') {
    if (value.length >= MIN_LENGTH && value !== SECRET_PLACEHOLDER) texts.add(value.replace(SCHEME, ''));
  } else if (typeof value === 'object' && value !== null && !ArrayBuffer.isView(value)) {
    const items = value instanceof Map || value instanceof Set ? value.values() : Object.values(value);
    for (const item of items) collect(item, texts);
  }
}

/** The texts of hidden values, which are also hidden where a record repeats them. */
export class HiddenTexts {
  readonly #direct = new Set<string>();
  /** Nested secrets have their own limit, so that a long list of keys does not displace a password. */
  readonly #nested = new Set<string>();

  add(value: unknown): void {
    collect(value, typeof value === 'string' ? this.#direct : this.#nested);
  }

  all(): string[] {
    return [...this.#direct, ...this.#nested];
  }
}
