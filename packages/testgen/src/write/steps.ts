import { layOutItems } from '@synod/protocol/internal';
import type { FileConstants } from '../values/constants.ts';
import { literal, type SourceLiteral, type TestHelperName, type UnwritableValue } from '../values/literal.ts';
import type { OmittedTest } from './contents.ts';

/** The fields of a step whose values are passed to the machine. They need real values, not matchers. */
const PAYLOAD_FIELDS = new Set(['send', 'by', 'output', 'error', 'event', 'value', 'request']);

/** Formats values for one file, and collects the required imports and the unwritable values. */
export class TestSourceWriter {
  readonly helpers = new Set<TestHelperName>();
  /** Expected values that cannot be written and are therefore not checked. */
  readonly overlooked: UnwritableValue[] = [];
  readonly leftOut: OmittedTest[] = [];
  readonly constants: FileConstants | undefined;

  constructor(constants?: FileConstants) {
    this.constants = constants;
  }

  /** Returns a test's source code, or nothing if the test must pass an unwritable value to the machine. */
  test(name: string, write: (unwritable: UnwritableValue[]) => string): readonly string[] {
    const unwritable: UnwritableValue[] = [];
    const text = write(unwritable);
    if (unwritable.length === 0) return [text];
    this.leftOut.push({ name, unwritable });
    return [];
  }

  /** Formats a value that is passed to the machine. Adds its unwritable parts to `into`. */
  handed(value: unknown, place: string, indent: number, before: number, into: UnwritableValue[]): string {
    return this.#note(literal(value, { place, indent, before, constants: this.constants }), into);
  }

  expected(value: unknown, place: string, indent: number, before: number): string {
    return this.#note(
      literal(value, { place, indent, before, expected: true, constants: this.constants }),
      this.overlooked,
    );
  }

  #note({ text, unwritable, helpers }: SourceLiteral, into: UnwritableValue[]): string {
    for (const helper of helpers) this.helpers.add(helper);
    into.push(...unwritable);
    return text;
  }
}

/** Formats a step as an object literal. Without `into`, it formats an expectation, which has no payloads. */
export function stepLiteral(
  step: object,
  source: TestSourceWriter,
  indent: number,
  column: number,
  into?: UnwritableValue[],
): string {
  const items = Object.entries(step).map(([key, value]) => {
    const before = indent + 4 + key.length;
    const text =
      into && PAYLOAD_FIELDS.has(key)
        ? source.handed(value, key, indent + 2, before, into)
        : source.expected(value, key, indent + 2, before);
    return `${key}: ${text}`;
  });
  return layOutItems('{', items, '}', indent, column);
}
