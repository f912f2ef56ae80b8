import { statSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';
import { checkWrite, writeText } from '@synod/files/internal';
import { forTerminal } from '@synod/terminal/escape';
import { type BehaviourRecord, decodeRecord, fallenCoverage } from '@synod/testgen/internal';
import { encodedLike, plainText, readExisting } from './existing-file.ts';

/** The record of a machine's behaviour, which lies beside its generated tests. */
export class RecordFile {
  readonly path: string;
  /** Undefined if the file is missing or unreadable. */
  readonly previous: BehaviourRecord | undefined;
  readonly #tests: string;
  readonly #text: string;

  /** @throws SynodError `RECORD_VERSION`. */
  constructor(tests: string) {
    this.#tests = tests;
    this.path = `${tests}.synod.json`;
    this.#text = readExisting(this.path);
    this.previous = decodeRecord(plainText(this.#text), this.path);
  }

  /** Whether the file is missing, describes another chart, or has a better coverage. */
  isOutdatedBy(record: BehaviourRecord): boolean {
    const { previous } = this;
    if (!previous) return true;
    return !isDeepStrictEqual(previous.machines, record.machines) || fallenCoverage(previous, record).length > 0;
  }

  /** Refuses the tests and the record together, so that neither is written alone. */
  checkWrites(): void {
    checkWrite(this.#tests, { replaces: 'test file' });
    checkWrite(this.path, { replaces: 'record of behaviour' });
  }

  /** Writes the record, unless the tests have gone to a device or a pipe. @throws SynodError as `writeText`. */
  write(record: BehaviourRecord): void {
    if (isDeepStrictEqual(this.previous, record) || !statSync(this.#tests).isFile()) return;
    const text = encodedLike(this.#text, `${JSON.stringify(record, undefined, 2)}\n`);
    writeText(this.path, text, { replaces: 'record of behaviour' });
  }

  /** Says which kinds of coverage have fallen, or what to do about a missing record. */
  describe(record: BehaviourRecord, isCheck: boolean): readonly string[] {
    const { previous, path } = this;
    if (previous)
      return fallenCoverage(previous, record).map(
        ({ kind, covered, total, before }) =>
          `The coverage of ${kind} has fallen from ${before.covered}/${before.total} to ${covered}/${total}.`,
      );
    const advice = isCheck
      ? `${path} is missing or unreadable, as with tests of Synod 0.8 or earlier. Run the tests; if they pass, run this command without --check, and commit both files.`
      : `Commit ${path} with the tests. It records the machine for the next list of changes.`;
    return isCheck || statSync(path, { throwIfNoEntry: false }) ? [forTerminal(advice)] : [];
  }
}
