import { SECRET_PLACEHOLDER } from '@synod/protocol/internal/secrets';
import { isObject, SourceCode, sourceOf } from '@synod/protocol/internal/values';
import { decodeWith, isTaggedValue, type TaggedValue } from './values.ts';

export const TYPED_ARRAY = /^(Big)?(Int|Uint|Float)\d+(Clamped)?Array$/;

/** The class of a recorded `URLSearchParams`, `FormData` or `Headers`. Undefined for any other value. */
export const webClassOf = (value: TaggedValue): string | undefined =>
  ['URLSearchParams', 'FormData', 'Headers'].find((name) => value.$ === 'map' && value.name === name);

const STAND_INS = 'Class instances, functions and DOM nodes appear as plain stand-ins.';

/** Converts recorded values to the inputs of a test, which `sourceOf` can write. */
export class TestValues {
  readonly warnings = new Set<string>();
  /** The strings and numbers that the test passes in. */
  readonly given = new Set<unknown>();

  /**
   * Returns a value that the test passes to the machine. `actorOf` gives the reference to the actor with an id.
   * `placeOf` gives the code that reads a value which the machine has generated or already holds.
   */
  input(value: unknown, actorOf: (id: string) => unknown, placeOf?: (value: unknown) => string | undefined): unknown {
    const place = !this.given.has(value) && placeOf?.(value);
    if (place) return new SourceCode(place);
    // Dates, Temporal values, URLs and errors are built from their recorded text.
    const isBuilt = isTaggedValue(value) && ['date', 'temporal', 'url', 'error'].includes(value.$);
    const convert = (inner: unknown) => this.input(inner, actorOf, isBuilt ? undefined : placeOf);
    if (isObject(value)) for (const key of Object.keys(value)) if (!placeOf?.(key)) this.given.add(key);
    if (
      (isObject(value) ? Object.keys(value) : [value]).some(
        (text) => typeof text === 'string' && text.includes(SECRET_PLACEHOLDER),
      )
    )
      this.warnings.add(`Hidden values appear as ${SECRET_PLACEHOLDER}. Replace them if the machine depends on them.`);
    if (typeof value !== 'object' || value === null) this.given.add(value);
    else if (Object.values(value).some((part) => part?.$ === 'more'))
      this.warnings.add(
        'A large or computed value was recorded only in part. Set "limits" or "serialize" if the machine depends on the rest.',
      );
    if (isTaggedValue(value) && value.$ === 'date' && value.name) this.warnings.add(STAND_INS);
    if (isTaggedValue(value) && 'custom' in value) {
      const name = webClassOf(value);
      if (name && value.$ === 'map') return webCode(name, convert(value.entries) as unknown[][]);
      this.warnings.add(STAND_INS);
    }
    return decodeWith(value, convert, (lost) =>
      lost.$ === 'actor' ? actorOf(lost.text) : this.#standIn(lost, convert),
    );
  }

  #standIn(value: TaggedValue, convert: (value: unknown) => unknown): unknown {
    if (value.$ === 'more') return value.text?.endsWith('…') ? convert(value.text) : {};
    if (value.$ === 'list') {
      const items = convert(value.items);
      return TYPED_ARRAY.test(value.name) ? new SourceCode(`new ${value.name}`, [items]) : items;
    }
    if (value.$ === 'file') {
      const content = [new SourceCode('new Uint8Array', [value.size])];
      return new SourceCode('new File', [content, convert(value.name ?? ''), convert({ type: value.type })]);
    }
    this.warnings.add(STAND_INS);
    return value.$ === 'instance' ? convert(value.fields) : value.$ === 'function' ? new SourceCode('() => {}') : {};
  }
}

function webCode(name: string, entries: readonly unknown[][]): SourceCode {
  if (name !== 'FormData') return new SourceCode(`new ${name}`, [entries]);
  const lines = entries.map((entry) => `    ${sourceOf(new SourceCode('form.append', entry), 4)};\n`);
  return new SourceCode(`(() => {\n    const form = new FormData();\n${lines.join('')}    return form;\n  })()`);
}
