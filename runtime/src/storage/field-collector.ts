import { addChecksum, decodeHead, parseKey } from './records.ts';

/** Collects some durable fields of all actors from records. A sequence has the value `undefined`. */
export class FieldCollector {
  readonly actors = new Map<string, Record<string, unknown>>();
  /** How the key of each field's head ends. */
  readonly #endings: readonly Buffer[];

  constructor(fields: readonly string[]) {
    this.#endings = fields.map((field) => Buffer.from(`\0${field}\0\0`));
  }

  /** Takes a record of the data file, or a later operation of the log. */
  readonly see = (key: Buffer, record: Buffer | undefined): void => {
    if (!this.#endings.some((ending) => ending.equals(key.subarray(-ending.length)))) return;
    const { actor, field } = parseKey(key);
    const fields = this.actors.get(actor) ?? {};
    this.actors.set(actor, fields);
    // The records of the log have no checksum yet.
    const head = record && decodeHead(key, addChecksum(key, Buffer.from(record)));
    if (head) fields[field] = head.kind === 'value' ? head.value : undefined;
    else delete fields[field];
  };
}
