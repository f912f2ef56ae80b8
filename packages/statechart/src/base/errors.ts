import { recogniseAcrossCopies } from './copies.ts';
import { isError } from './realms.ts';

export interface SynodErrorOptions {
  /**
   * True (the default) if the failed operation certainly had no effect.
   * False if it may still take effect, as after a timeout. Only a definite failure is always safe to retry.
   */
  readonly definite?: boolean;
  readonly cause?: unknown;
  /** Machine-readable details, such as sizes, limits and names. Never include a secret. */
  readonly details?: Readonly<Record<string, unknown>>;
}

/**
 * An error caused by a network, a disk or a user. It has a stable `code` and a message that says what to do.
 * Programming errors use `AssertionError` instead.
 */
export class SynodError extends Error {
  static {
    recogniseAcrossCopies(SynodError, 'SynodError');
  }

  override readonly name = 'SynodError';
  /** A stable code, such as `FRAME_TOO_LARGE`. */
  readonly code: string;
  readonly definite: boolean;
  readonly details: Readonly<Record<string, unknown>>;
  /** The path of the code's explanation in Synod's documentation. `synod explain CODE` prints the same text. */
  readonly docs: string;

  constructor(code: string, message: string, options: SynodErrorOptions = {}) {
    super(message, options.cause === undefined ? undefined : { cause: options.cause });
    this.code = code;
    this.definite = options.definite ?? true;
    this.details = options.details ?? {};
    this.docs = `reference/errors.html#${code}`;
  }
}

/** Whether `error` is a `SynodError`, optionally with a specific code. It also recognises those of another bundle. */
export const isSynodError = (error: unknown, code?: string): error is SynodError =>
  error instanceof SynodError && (code === undefined || error.code === code);

/** Describes any thrown value as text. It never throws. */
export function describeError(error: unknown): string {
  try {
    if (isSynodError(error)) return `${error.code}: ${error.message}`;
    // Node reports the failures of a host with several addresses in one error without a message.
    const errors: unknown = isError(error) && !error.message && Object(error).errors;
    if (Array.isArray(errors) && errors.length > 0) return describeError(errors[0]);
    return String(isError(error) ? error.message : error);
  } catch {
    return 'an error that cannot be told';
  }
}

/** Returns the result of `work`, or undefined if it throws. */
export function unlessThrown<T>(work: () => T): T | undefined {
  try {
    return work();
  } catch {
    return undefined;
  }
}
