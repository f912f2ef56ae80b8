import { recogniseAcrossCopies } from './copies.ts';

/** A violated invariant or a misused function: a bug in the program, not a problem with its input. */
export class AssertionError extends Error {
  static {
    recogniseAcrossCopies(AssertionError, 'AssertionError');
  }

  override readonly name = 'AssertionError';
}

/** Throws an `AssertionError` unless `condition` holds. Also active in production. */
export function assert(condition: unknown, message: string): asserts condition {
  if (!condition) throw new AssertionError(message);
}
