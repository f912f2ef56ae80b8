// Checks the arguments that an app passes.

import { type Address, actorOf } from '@synod/protocol';
import { isAddress, isName } from '@synod/protocol/internal/define';
import { checkNodeOptions } from '@synod/protocol/internal/host';
import { checkOptions, fingerprintOf } from '@synod/statechart/internal';
import { packOperation } from './codec.ts';
import type { DecisionStore } from './decisions.ts';
import { optionInvalidError, transactionInvalidError } from './errors.ts';
import {
  isKey,
  MAX_OPERATION_BYTES,
  MAX_PARTICIPANTS,
  MAX_TRANSACTION_BYTES,
  MIN_PREPARE_TIMEOUT_MS,
} from './messages.ts';
import type { CommitProtocol, Resource, RunOptions, TransactionsOptions } from './types.ts';

export interface Settings {
  readonly resources: ReadonlyMap<string, Resource>;
  readonly protocol: CommitProtocol;
  readonly decisions: DecisionStore | undefined;
  readonly isOrdered: boolean;
  readonly keyTtlMs: number;
  readonly prepareTimeoutMs: number;
}

export interface RunRequest {
  /** In the order in which the resources prepare. */
  readonly operations: ReadonlyMap<Address, Uint8Array>;
  readonly key: string | undefined;
  /** Identifies the operations of a request with a key, in their order. */
  readonly fingerprint: string | undefined;
  readonly timeoutMs: number;
}

const isRecord = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null && !(Symbol.iterator in value);

function checkDuration(name: string, value: number, least: number): void {
  if (typeof value !== 'number' || !(value >= least && value <= Number.MAX_SAFE_INTEGER))
    throw optionInvalidError(name, `use a finite number of milliseconds from ${least}`);
}

function checkRecord(options: unknown): void {
  if (!isRecord(options)) throw optionInvalidError('list', 'pass an object');
}

function checkResource(name: string, resource: Resource | undefined): void {
  if (!isName(name))
    throw optionInvalidError('resources', `rename ${JSON.stringify(name)}, with letters, digits, ".", "-" or "_"`);
  for (const call of ['prepare', 'commit', 'abort', 'prepared'] as const)
    if (typeof resource?.[call] !== 'function' && (call !== 'prepared' || resource?.prepared !== undefined))
      throw optionInvalidError(`resources.${name}.${call}`, 'pass a function');
}

export function readSettings(options: TransactionsOptions): Settings {
  checkRecord(options);
  checkNodeOptions(
    'transactions',
    options,
    'system resources decisions protocol preparation keyTtlMs prepareTimeoutMs',
  );
  const { system, resources = {}, protocol = 'two-phase', keyTtlMs = 86_400_000, prepareTimeoutMs = 5_000 } = options;
  if (typeof system?.spawn !== 'function') throw optionInvalidError('system', 'pass the result of await createSystem');
  if (protocol !== 'two-phase' && protocol !== 'three-phase')
    throw optionInvalidError('protocol', `use 'two-phase' or 'three-phase'`);
  const { preparation = 'ordered' } = options;
  if (preparation !== 'ordered' && preparation !== 'parallel')
    throw optionInvalidError('preparation', `use 'ordered' or 'parallel'`);
  const decisions = options.decisions as DecisionStore | undefined;
  if (decisions !== undefined && decisions?.kind !== 'decisions')
    throw optionInvalidError('decisions', 'pass postgresDecisions(pool)');
  if (decisions && protocol !== 'two-phase')
    throw optionInvalidError(
      'protocol',
      'omit it, because with the option decisions no instance can block two-phase commit',
    );
  checkDuration('keyTtlMs', keyTtlMs, 0);
  checkDuration('prepareTimeoutMs', prepareTimeoutMs, MIN_PREPARE_TIMEOUT_MS);
  if (!isRecord(resources)) throw optionInvalidError('resources', 'write { stock: { prepare, commit, abort } }');
  for (const [name, resource] of Object.entries(resources)) checkResource(name, resource);
  return {
    resources: new Map(Object.entries(resources)),
    protocol,
    decisions,
    isOrdered: preparation === 'ordered',
    keyTtlMs,
    prepareTimeoutMs,
  };
}

export function checkId(id: unknown): void {
  if (typeof id !== 'string') throw transactionInvalidError('id', 'pass an id from run or inDoubt()');
}

export function checkDecision(decision: unknown): void {
  if (decision !== 'commit' && decision !== 'abort')
    throw transactionInvalidError('decision', `use 'commit' or 'abort'`);
}

/** Compares by the resource's name, and then by its node. A space sorts before each character of a name. */
const inFixedOrder = ([a]: [string, unknown], [b]: [string, unknown]): number =>
  a.replace('@', ' ') < b.replace('@', ' ') ? -1 : 1;

function readOperation([resource, operation]: [string, unknown], { decisions }: Settings): [Address, Uint8Array] {
  if (!(isAddress(resource) ? isName(actorOf(resource)) : decisions && isName(resource)))
    throw transactionInvalidError(
      `resource ${JSON.stringify(resource.slice(0, 200))}`,
      decisions ? 'use a name from the option resources' : 'write resource@node',
    );
  const bytes = packOperation(resource, operation);
  if (bytes.length > MAX_OPERATION_BYTES)
    throw transactionInvalidError(
      `operation of ${resource}`,
      `it has ${bytes.length} bytes, and the limit is ${MAX_OPERATION_BYTES}`,
    );
  return [resource as Address, bytes];
}

export function readRunRequest(operations: unknown, options: RunOptions, settings: Settings): RunRequest {
  checkRecord(options);
  checkOptions('run', options, 'key timeoutMs');
  const entries = isRecord(operations) ? Object.entries(operations).sort(inFixedOrder) : [];
  const { key, timeoutMs = Math.max(4, settings.isOrdered ? entries.length + 2 : 0) * settings.prepareTimeoutMs } =
    options;
  checkDuration('timeoutMs', timeoutMs, 1);
  if (key !== undefined && !isKey(key)) throw optionInvalidError('key', 'use text of 1 to 256 characters, without NUL');
  if (entries.length === 0 || entries.length > MAX_PARTICIPANTS)
    throw transactionInvalidError('operations', `name 1 to ${MAX_PARTICIPANTS} resources: { 'stock@a': operation }`);
  const packed = entries.map((entry) => readOperation(entry, settings));
  const total = packed.reduce((sum, [, bytes]) => sum + bytes.length, 0);
  if (total > MAX_TRANSACTION_BYTES)
    throw transactionInvalidError('operations', `they have ${total} bytes, and the limit is ${MAX_TRANSACTION_BYTES}`);
  const fingerprint = key === undefined ? undefined : fingerprintOf(entries.map(([, operation]) => operation));
  return { operations: new Map(packed), key, fingerprint, timeoutMs };
}
