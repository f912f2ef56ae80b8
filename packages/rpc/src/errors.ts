import type { Failure } from '@synod/machines/internal/rpc';
import { SynodError } from '@synod/protocol';
import { recogniseAcrossCopies } from '@synod/statechart/internal';

export interface RpcErrorOptions {
  /** Plain data that travels to the caller. */
  readonly details?: Readonly<Record<string, unknown>> | undefined;
  readonly ran?: Failure['ran'];
}

/** The error of a call. A procedure throws one with a code that its interface declares. */
export class RpcError extends SynodError {
  static {
    recogniseAcrossCopies(RpcError, 'RpcError');
  }

  /** Whether the procedure ran. Only after `no` is it safe to repeat any call; `definite` is then true. */
  readonly ran: Failure['ran'];

  constructor(code: string, message: string, { details = {}, ran = 'yes' }: RpcErrorOptions = {}) {
    super(code, message, { definite: ran === 'no', details });
    this.ran = ran;
  }
}

/** A failure before it is known whether the procedure ran. */
export type FailureReason = Pick<Failure, 'code' | 'message'>;

export const notRunError = ({ code, message }: FailureReason): RpcError => new RpcError(code, message, { ran: 'no' });

export const CANCELLED = { code: 'CANCELLED', message: 'The call was cancelled.' };
export const SERVER_CLOSED = { code: 'SERVER_CLOSED', message: 'The server was closed; connect to another one.' };

/**
 * Limits with their defaults applied.
 * @throws SynodError `OPTION_INVALID`.
 */
export function resolveLimits<T extends Record<string, number>>(defaults: T, given: Partial<NoInfer<T>>): T {
  const limits = Object.entries(defaults).map(([name, usual]) => {
    const limit = given[name] ?? usual;
    if (limit >= 1 && (Number.isFinite(limit) || name === 'timeoutMs')) return [name, limit];
    throw new SynodError('OPTION_INVALID', `The option ${name} is ${limit}; use a finite number from 1.`);
  });
  return Object.fromEntries(limits);
}
