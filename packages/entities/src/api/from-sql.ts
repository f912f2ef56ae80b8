import { SynodError } from '@synod/protocol';
import { fromPromise, withSqlFunction } from '@synod/statechart/internal';
import type { NonReducibleUnknown, PromiseActorLogic } from 'xstate';
import { entityInvalidError } from '../shared/errors.ts';

// biome-ignore lint/suspicious/noTsIgnore: the import fails only in some apps
/** @ts-ignore In an app without the types of `pg`, the client has the type `any`. */
type PoolClient = import('pg').PoolClient;

interface SqlArguments<TInput> {
  /** A client of the store's pool, in a transaction that Synod ends. */
  readonly client: PoolClient;
  readonly input: TInput;
  /** Fires when the transaction is rolled back while the function runs. */
  readonly signal: AbortSignal;
}

/**
 * Like `fromPromise`, for SQL that must take effect once. The function's statements and its result commit together,
 * and the machine takes that result before any other event. It runs only in entities with `postgresStore`.
 * After a lost connection, the function is called again. The fifth loss while the database answers fails the attempt
 * with `POSTGRES_CONNECTION_LOST`.
 * @throws SynodError `ENTITY_INVALID`
 */
export function fromSql<TOutput, TInput = NonReducibleUnknown>(
  run: (args: SqlArguments<TInput>) => PromiseLike<TOutput>,
): PromiseActorLogic<TOutput, TInput> {
  if (typeof run !== 'function')
    throw entityInvalidError('argument of fromSql', 'use a function such as async ({ client, input }) => { … }');
  const refuse = async (): Promise<TOutput> => {
    throw new SynodError(
      'ENTITY_REQUIRED',
      'fromSql works only in an entity; run this machine with entities() and postgresStore, or replace the actor with machine.provide.',
    );
  };
  return fromPromise<TOutput, TInput>(withSqlFunction(refuse, run));
}
