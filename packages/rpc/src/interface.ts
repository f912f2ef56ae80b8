import type { StandardSchemaV1 } from '@standard-schema/spec';
import { SEMANTICS, type Semantics } from '@synod/machines/internal/rpc';
import { SynodError } from '@synod/protocol';
import { isName } from '@synod/protocol/internal/define';
import type { Observable } from 'rxjs';

/** The schemas may be of any library with the Standard Schema interface. They must be synchronous. */
export interface Procedure {
  /** The argument. Default: none. */
  readonly input?: StandardSchemaV1;
  /** The result. Default: none. */
  readonly output?: StandardSchemaV1;
  /** In place of `output`: each item of a stream of answers. */
  readonly stream?: StandardSchemaV1;
  /** Default, and always for a stream: `at-most-once`. */
  readonly semantics?: Semantics;
  /** The codes of the errors that callers may see. */
  readonly errors?: readonly string[];
  /**
   * Set if the procedure reads the `Uint8Array`s of its argument only until it returns or first awaits. Between
   * threads, this avoids copying them out of shared memory.
   */
  readonly borrows?: boolean;
}

export type Procedures = Readonly<Record<string, Procedure>>;

/** A named set of procedures that a server and its clients share. `defineInterface` creates it. */
export interface Interface<P extends Procedures = Procedures> {
  readonly name: string;
  readonly procedures: P;
}

/** The options of one call. */
export interface CallOptions {
  /** The time until the deadline; `Infinity` for none. Default: the client's; none for a stream. */
  readonly timeoutMs?: number | undefined;
  /** Cancels the call. */
  readonly signal?: AbortSignal | undefined;
  /** Default: the semantics that the procedure declares. */
  readonly semantics?: Semantics | undefined;
}

/**
 * The context of a running procedure.
 * Pass it as the options of a nested call to propagate the deadline and the cancellation.
 */
export interface CallContext {
  /** Aborts when the call is cancelled, its deadline passes, its caller is gone, or the server closes. */
  readonly signal: AbortSignal;
  /** The time that is left now; `Infinity` without a deadline. */
  readonly timeoutMs: number;
  /** The caller's identity: the name that the option `tokens` maps its token to, or the name of its node. */
  readonly caller: string | undefined;
}

/** The input or output type of one of a procedure's schemas. */
type Of<P, Field extends string, Side extends 'input' | 'output'> =
  P extends Record<Field, StandardSchemaV1>
    ? NonNullable<P[Field]['~standard']['types']>[Side]
    : // biome-ignore lint/suspicious/noConfusingVoidType: an argument of this type may be left out
      void;

type Arguments<T> = undefined extends T ? [input?: T, options?: CallOptions] : [input: T, options?: CallOptions];

export type Stubs<P extends Procedures> = {
  readonly [Name in keyof P]: (
    ...args: Arguments<Of<P[Name], 'input', 'input'>>
  ) => P[Name] extends { stream: object }
    ? Observable<Of<P[Name], 'stream', 'output'>>
    : Promise<Of<P[Name], 'output', 'output'>>;
};

export type StreamSource<T> = AsyncIterable<T> | Iterable<T> | Observable<T>;
type Soon<T> = T | PromiseLike<T>;

/** The functions that a server runs: one for each procedure of its interface. */
export type Implementation<P extends Procedures> = {
  readonly [Name in keyof P]: (
    input: Of<P[Name], 'input', 'output'>,
    call: CallContext,
  ) => Soon<
    P[Name] extends { stream: object } ? StreamSource<Of<P[Name], 'stream', 'input'>> : Of<P[Name], 'output', 'input'>
  >;
};

/**
 * Declares the procedures of a service, for its server and its clients.
 * @throws SynodError `INTERFACE_INVALID`.
 */
export function defineInterface<const P extends Procedures>(name: string, procedures: P): Interface<P> {
  if (!isName(name) || name.length > 64)
    throw invalid(name, 'use up to 64 letters, digits, ".", "-" and "_" in its name');
  for (const [key, procedure] of Object.entries(procedures)) {
    const mistake = isName(key) ? mistakeIn(procedure) : 'use letters, digits, ".", "-" and "_" in its name';
    if (mistake) throw invalid(`${name}.${key}`, mistake);
  }
  return { name, procedures };
}

function mistakeIn({ input, output, stream, semantics = 'at-most-once', errors = [], borrows }: Procedure) {
  if ([input, output, stream].some((schema) => schema !== undefined && !schema?.['~standard']))
    return 'use schemas of valibot, zod or another library with the Standard Schema interface';
  if (!SEMANTICS.includes(semantics)) return `use one of ${SEMANTICS.join(', ')} as its semantics`;
  if (!errors.every(isName)) return 'write the codes of its errors like NOT_FOUND';
  if (stream && (output || borrows || semantics !== 'at-most-once'))
    return 'a stream takes none of output, borrows and semantics';
  return undefined;
}

const invalid = (what: string, remedy: string) =>
  new SynodError('INTERFACE_INVALID', `Invalid declaration of "${what}"; ${remedy}.`);
