import { escapeXmlAttribute, replaceInvalidXml } from '../model/xml-text.ts';

/** Formats text as an XML comment, which must not contain `--`. */
export const xmlComment = (text: string): string =>
  `<!-- ${replaceInvalidXml(text)
    .replace(/-(?=-)/g, '- ')
    .replace(/\s+/g, ' ')} -->`;

/** The lines of an XML element, self-closing if `inside` is empty. */
export function xmlElement(
  name: string,
  values: Readonly<Record<string, string | undefined>>,
  inside: readonly string[] = [],
): string[] {
  const list = Object.entries(values).map(([key, value]) =>
    value === undefined ? '' : ` ${key}="${escapeXmlAttribute(value)}"`,
  );
  const head = `<${name}${list.join('')}`;
  return inside.length === 0 ? [`${head}/>`] : [`${head}>`, ...inside.map((line) => `  ${line}`), `</${name}>`];
}

/** Maps strings to unique `xsd:ID` values. They have no dots, which would make SCXML events match by prefix. */
export class XmlIds {
  readonly #ids = new Map<string, string>();
  readonly #taken = new Set<string>();

  /** Returns the id for `key`, deriving a new one from `text`. */
  of(key: string, text = key): string {
    const known = this.#ids.get(key);
    if (known !== undefined) return known;
    const plain = text.replaceAll('.', '-').replace(/[^A-Za-z0-9_-]/g, '_');
    const base = /^[A-Za-z_]/.test(plain) ? plain : `_${plain}`;
    let id = base;
    for (let count = 2; this.#taken.has(id); count++) id = `${base}_${count}`;
    this.#ids.set(key, id);
    this.#taken.add(id);
    return id;
  }
}
