import type { GeneratedSuite } from '../generate/generate.ts';
import type { UnwritableValue } from '../values/literal.ts';

/** The parts of a generation result that a test file needs. */
export type FileContents = Pick<GeneratedSuite, 'tests' | 'coverage' | 'unreached' | 'thrown'>;

/** A test that was omitted, and the values in it that cannot be written as source code. */
export interface OmittedTest {
  readonly name: string;
  readonly unwritable: readonly UnwritableValue[];
}
