import { isPlainObject } from '@synod/protocol/internal/values';
import { isMap, isSet } from '@synod/statechart/internal';
import type { EncodingOptions } from './options.ts';
import type { NoteSecret } from './record-secrets.ts';

/** The limits with which a value is read whole. */
export const WHOLE = { items: 50_000, values: 50_000, characters: 20_000 };

const MAX_DEPTH = 100;

/** Other objects often lead into a framework's internals, so their omitted parts are not searched. */
export const isData = (value: object): boolean =>
  Array.isArray(value) || isPlainObject(value) || isMap(value) || isSet(value);

/** The values that are hidden in an object, under the conditions that decide it. */
interface Searched extends Pick<EncodingOptions, 'redact' | 'serialize'> {
  readonly place: string;
  readonly hidden: readonly unknown[];
}

/** A step mostly keeps the items of a long list, so each is searched once. */
const searched = new WeakMap<object, Searched>();

/** Notes the secrets in the parts that a record omits of one value, because the record may show a copy of one. */
export class OmittedSecrets {
  /** Those of an encoder whose result is thrown away. */
  readonly options: EncodingOptions;
  /** The number of values that may still be read. */
  left = WHOLE.values;
  readonly #note: NoteSecret;
  /** Those of the item that is being searched. */
  #hidden: unknown[] | undefined;

  constructor({ redact, serialize, untrack }: EncodingOptions, note: NoteSecret) {
    const noteSecret: NoteSecret = (value, path) => {
      this.#hidden?.push(value);
      note(value, path);
    };
    this.#note = note;
    this.options = {
      redact,
      serialize,
      untrack,
      noteSecret,
      limits: { ...WHOLE, depth: MAX_DEPTH },
    } as EncodingOptions;
  }

  /** Calls `encode`, unless the secrets of the item are known. `place` names what else makes a value secret. */
  search(item: object, path: readonly string[], place: string, encode: () => unknown): void {
    const { redact, serialize } = this.options;
    const known = searched.get(item);
    if (known?.place === place && known.redact === redact && known.serialize === serialize) {
      for (const value of known.hidden) this.#note(value, path);
      return;
    }
    this.#hidden = [];
    encode();
    searched.set(item, { place, redact, serialize, hidden: this.#hidden } as Searched);
    this.#hidden = undefined;
  }
}
