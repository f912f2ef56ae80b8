import { layOutItems } from '@synod/protocol/internal/values';
import type { FileConstants } from '../values/constants.ts';
import type { CredentialCode } from '../values/credential-code.ts';
import { type LiteralOptions, literal, type TestHelperName, type UnwritableValue } from '../values/literal.ts';
import type { OmittedTest } from './contents.ts';

/** The fields of a step whose values are passed to the machine. They need real values, not matchers. */
const PAYLOAD_FIELDS = new Set(['send', 'by', 'output', 'error', 'event', 'value', 'request']);

/** Formats values for one file, and collects the required imports and the unwritable values. */
export class TestSourceWriter {
  readonly helpers = new Set<TestHelperName>();
  /** Expected values that cannot be written and are therefore not checked. */
  readonly overlooked: UnwritableValue[] = [];
  /** Values for the machine that cannot be written, since the last call of `test`. */
  readonly unwritable: UnwritableValue[] = [];
  readonly leftOut: OmittedTest[] = [];
  readonly constants: FileConstants | undefined;
  readonly credentials: CredentialCode | undefined;

  constructor(constants?: FileConstants, credentials?: CredentialCode) {
    this.credentials = credentials;
    this.constants = constants;
  }

  /**
   * Returns the source code that was just formatted for a test, or nothing if the test must pass an unwritable value to
   * the machine.
   */
  test(name: string, text: string): readonly string[] {
    const unwritable = this.unwritable.splice(0);
    if (unwritable.length === 0) return [text];
    this.leftOut.push({ name, unwritable });
    return [];
  }

  /** Formats a value. Unless it is `expected`, it is passed to the machine. */
  value(value: unknown, place: string, indent: number, before: number, expected = false): string {
    const shown = expected && this.credentials ? this.credentials.withoutConverted(value, place) : value;
    return this.#write(shown, { place, indent, before, expected, credentials: this.credentials });
  }

  /** Formats a value of the code above the tests, where the credentials are not yet defined. */
  setting(value: unknown, place: string, indent: number, before: number): string {
    return this.#write(value, { place, indent, before });
  }

  #write(value: unknown, options: LiteralOptions): string {
    const written = literal(value, { ...options, constants: this.constants });
    for (const helper of written.helpers) this.helpers.add(helper);
    (options.expected ? this.overlooked : this.unwritable).push(...written.unwritable);
    return written.text;
  }

  /** Formats a step as an object literal. The expectation of a start has no payloads. */
  step(step: object, indent: number, column: number, isStart = false): string {
    const items = Object.entries(step).map(([key, value]) => {
      const expected = isStart || !PAYLOAD_FIELDS.has(key);
      return `${key}: ${this.value(value, key, indent + 2, indent + 4 + key.length, expected)}`;
    });
    return layOutItems('{', items, '}', indent, column);
  }
}
