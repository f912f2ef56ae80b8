import { SynodError } from '@synod/protocol';
import { checkOptions } from '@synod/statechart/internal';
import { ArgumentSchemas, checkVersions } from '@synod/statechart/internal/host';
import type { AnyStateMachine, EventFrom, EventObject, InputFrom } from 'xstate';
import type { CreateArguments, Entities, EntitiesOptions, EntityWriteOptions } from '../api/types.ts';
import { packMessageValues } from '../row/app-messages.ts';
import { refuseRemovedOptions } from '../settings/settings.ts';
import { entityInvalidError, entityLabel, entityTooLargeError } from '../shared/errors.ts';
import { SCHEMA_VERSION } from '../stores/postgres/version.ts';
import { checkEntitiesName, checkEntityId, checkKey, checkSchemaName } from '../values/ids.ts';
import { MAX_VALUE_BYTES, packTransient, storableText } from '../values/values.ts';
import { partsOfEntities } from './parts.ts';

/** Runs a statement in the app's transaction: a client of `pg`, or a template tag that executes. */
type SqlExecutor<TResult> =
  | { query(text: string, values: unknown[]): PromiseLike<unknown> }
  | ((strings: TemplateStringsArray, ...values: (string | null)[]) => TResult);

type Result = PromiseLike<unknown>;

type SqlWriteOptions = Pick<EntityWriteOptions, 'key' | 'by'>;

interface SqlSendOptions<TInput> extends SqlWriteOptions {
  /** Creates a missing entity with this input. */
  readonly input?: TInput;
  /** True: the entity may ignore the event, and a rejected one is not kept. Default false. */
  readonly optional?: boolean | undefined;
}

/**
 * Writes to entities inside the app's transaction. A call takes effect once after the commit, and never otherwise.
 * Each call returns the client's own promise, so that an ORM can add it to a batch. Invalid arguments throw at once.
 */
export interface SqlSender<TMachine extends AnyStateMachine = AnyStateMachine> {
  /** Creates an entity. If it exists, the creation becomes a kept message. */
  create<TResult extends Result = Promise<unknown>>(
    client: SqlExecutor<TResult>,
    id: string,
    ...args: CreateArguments<TMachine, SqlWriteOptions>
  ): TResult;
  /** Sends an event. If the entity does not take it, it becomes a kept message. */
  send<TResult extends Result = Promise<unknown>>(
    client: SqlExecutor<TResult>,
    id: string,
    event: EventFrom<TMachine>,
    options?: SqlSendOptions<InputFrom<TMachine>>,
  ): TResult;
}

/** The options that the hosts give to `entities`, and the `schema` of their store. */
interface SqlSenderOptions<TMachine extends AnyStateMachine>
  extends Pick<EntitiesOptions<TMachine>, 'name' | 'machine'> {
  /** The version of `machine`. It is 1 if the hosts give none. */
  readonly version: number;
  readonly schema?: string | undefined;
}

interface Receiver {
  readonly name: string;
  readonly version: number;
  readonly schemas: ArgumentSchemas | undefined;
  readonly schema: string;
}

function receiverOf(kind: object): Receiver {
  const owner = partsOfEntities.get(kind)?.owner;
  if (owner?.inbox) return { ...owner, schema: owner.inbox.store.schema };
  if (owner)
    throw new SynodError(
      'ENTITY_UNSUPPORTED',
      `The entities "${owner.name}" are not stored in PostgreSQL, so no SQL transaction can send to them; use postgresStore.`,
    );
  const options: SqlSenderOptions<AnyStateMachine> = Object(kind);
  const { name, machine, version, schema = 'synod' } = options;
  if (!machine || version === undefined)
    throw entityInvalidError(
      'argument of sqlSender',
      'pass the awaited result of entities(), or { name, machine, version }',
    );
  refuseRemovedOptions(options);
  checkOptions('sqlSender', options, 'name machine version schema');
  checkEntitiesName(name);
  checkSchemaName(schema);
  checkVersions({ version });
  return { name, version, schema, schemas: ArgumentSchemas.of(machine, { code: 'ENTITY_INVALID' }) };
}

/** All parameters are text, because drivers and ORMs convert other types in different ways. */
function execute<TResult>(client: SqlExecutor<TResult>, text: string, values: (string | null)[]): TResult {
  // A pool would send on another connection, and commit whatever becomes of the app's transaction.
  if (typeof client === 'object' && 'idleCount' in Object(client))
    throw entityInvalidError(
      'client of sqlSender',
      'pass the client of your transaction, not a pool; without a transaction, take one from pool.connect()',
    );
  const strings = text.split(/\$\d/);
  const result =
    typeof client === 'function'
      ? client(Object.assign([...strings], { raw: strings }), ...values)
      : typeof client?.query === 'function' && client.query(text, values);
  if (typeof Object(result).then !== 'function')
    throw entityInvalidError(
      'client of sqlSender',
      'pass a client of pg, or a function that runs the statement and returns its promise, such as (...query) => tx.execute(sql(...query))',
    );
  return result as TResult;
}

/**
 * Returns functions that create entities and send events inside the app's own PostgreSQL transaction.
 * They need only the database. Without a system, pass the options of the kind in place of the open entities.
 * @throws SynodError `ENTITY_INVALID`, `ENTITY_UNSUPPORTED`, `POSTGRES_INVALID`.
 */
export function sqlSender<TMachine extends AnyStateMachine, TFields>(
  kind: Entities<TMachine, TFields> | SqlSenderOptions<TMachine>,
): SqlSender<TMachine> {
  const { name, version, schemas, schema } = receiverOf(kind);
  // Named or omitted arguments would make the server a fifth slower.
  const createSql = `SELECT "${schema}".entity_create($1, $2, NULL, $3, NULL, $4::text::bigint, decode($5, 'base64'),
    ${SCHEMA_VERSION})`;
  const sendSql = `SELECT "${schema}".entity_send($1, $2, $3::text::jsonb, NULL, $4, NULL, $5::text::bigint,
    $6::text::boolean, decode($7, 'base64'), ${SCHEMA_VERSION})`;
  const versionText = String(version);

  function checkAndPack(id: string, values: { event?: EventObject; input?: unknown }, options: SqlWriteOptions) {
    if (typeof options !== 'object') throw entityInvalidError('options', 'pass an object such as { key }');
    const { key, by } = options;
    checkEntityId(id);
    if (key !== undefined) checkKey(key);
    const packed = Buffer.from(packTransient(packMessageValues(name, { ...values, by })));
    if (packed.length > MAX_VALUE_BYTES) throw entityTooLargeError('The message', packed.length, MAX_VALUE_BYTES);
    // The message is stored as it was sent. Its receiver gets the output of the schemas.
    if (values.event) schemas?.parseEvent(entityLabel(name, id), values.event);
    if ('input' in values) schemas?.parseInput(entityLabel(name, id), values.input);
    return packed.toString('base64');
  }

  return {
    create(client, id, ...[input, options = {}]) {
      checkOptions('create', options, 'key by');
      const packed = checkAndPack(id, { input }, options);
      return execute(client, createSql, [name, id, options.key ?? null, versionText, packed]);
    },
    send(client, id, event: EventObject, options = {}) {
      checkOptions('send', options, 'key by input optional');
      const values = Object.hasOwn(options, 'input') ? { event, input: options.input } : { event };
      const packed = checkAndPack(id, values, options);
      const json = JSON.stringify({ type: storableText(event.type) });
      const optional = String(options.optional === true);
      return execute(client, sendSql, [name, id, json, options.key ?? null, versionText, optional, packed]);
    },
  };
}
