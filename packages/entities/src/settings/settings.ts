import { checkRedact, redactThrown, SecretCopies, SecretPolicy } from '@synod/protocol/internal/secrets';
import { type Clock, randomKey } from '@synod/runtime';
import { internalsOf, wallTime } from '@synod/runtime/internal/hosting';
import { checkSupported } from '@synod/statechart/internal';
import { ArgumentSchemas, checkShape, checkVersions, warnOfUnknownNames } from '@synod/statechart/internal/host';
import type { EntitiesOptions, PromisePolicy } from '../api/types.ts';
import { entityInvalidError } from '../shared/errors.ts';
import { checkEntitiesName, instanceIdOf } from '../values/ids.ts';
import { warnOfUnfitStates } from './machine-warnings.ts';
import { readPromisePolicies } from './promise-policies.ts';
import { StartUp } from './start-up.ts';

const YEAR_MS = 31_536_000_000;

/** The names are stored in the row of each entity with a history. */
const MAX_REDACT_LENGTH = 2_000;

/** The default, the minimum and the maximum of each numeric option. */
const NUMBERS = {
  idleMs: [60_000, 0, Infinity],
  timeoutMs: [15_000, 1, Infinity],
  leaseMs: [5_000, 100, 3_600_000],
  // The system has the default.
  handOverMs: [undefined, 0, 3_600_000],
  rebalanceMs: [600_000, 0, 86_400_000],
  keyTtlMs: [4 * 86_400_000, 0, 100 * YEAR_MS],
  historyMs: [0, 0, Infinity],
  keepDoneMs: [Infinity, 0, Infinity],
  shards: [256, 1, 4_096],
  maxActive: [100_000, 1, Infinity],
  maxPending: [10_000, 1, Infinity],
} as const;

type NumericOption = keyof typeof NUMBERS;

/** The options of `entities`, with their defaults. */
export interface EntitySettings
  extends Pick<EntitiesOptions, 'system' | 'name' | 'machine' | 'migrate' | 'shapes' | 'fields'>,
    Readonly<Record<NumericOption, number>> {
  readonly version: number;
  /** False for a client without the option `version`, whose machine may well be the latest. */
  readonly knowsVersion: boolean;
  readonly redact: readonly string[];
  /** The fields that this instance has left out of a row. A query by one of them always looks for such rows. */
  readonly omittedFields: Set<string>;
  /** Undefined if the machine has none for events and input. */
  readonly schemas: ArgumentSchemas | undefined;
  readonly actors: ReadonlyMap<unknown, PromisePolicy>;
  readonly finishedChildren: 'keep' | 'drop';
  readonly startUp: StartUp;
  /** Whether the app has set `handOverMs`, which then limits all promises. */
  readonly hasHandOverMs: boolean;
  /** What the store adds to an error about instances that cannot reach each other. Empty, or begins with a space. */
  readonly transportAdvice: string;
  readonly isHost: boolean;
  readonly url: string | null;
  /** The id of this instance, which is new at each start. */
  readonly instance: string;
  readonly internals: ReturnType<typeof internalsOf>;
  readonly clock: Clock;
  wallTime(): number;
  warn(code: string, text: string, error?: unknown): void;
}

export function checkNumericOption(option: NumericOption, value: number): number {
  const [, min, max] = NUMBERS[option];
  if (value >= min && value <= max && Math.floor(value) === value) return value;
  throw entityInvalidError(
    `option ${option}: ${typeof value === 'string' ? JSON.stringify(value) : value}`,
    `use a whole number from ${min} to ${max}`,
  );
}

/** @throws SynodError `ENTITY_INVALID`, `MIGRATION_INVALID`, `SHAPE_MISSING`, `SHAPE_OUTDATED`. */
export function readEntitySettings(options: EntitiesOptions): EntitySettings {
  const { system, name, machine, version = 1, migrate, shapes, peers, store, host: isHost = true } = options;
  const { host, transport, handOver } = internalsOf(system);
  checkEntitiesName(name);
  checkVersions(options);
  checkSupported(machine);
  if (typeof machine?.resolveState !== 'function')
    throw entityInvalidError('option machine', 'use the result of createMachine');
  checkShape(machine, options, store !== undefined || !internalsOf(system).isInMemory);
  if (typeof isHost !== 'boolean') throw entityInvalidError('option host', 'use true or false');
  const { fields, redact = [] } = options;
  const schemas = ArgumentSchemas.of(machine, { code: 'ENTITY_INVALID' });
  const { finishedChildren = 'keep' } = options;
  if (finishedChildren !== 'keep' && finishedChildren !== 'drop')
    throw entityInvalidError('option finishedChildren', "use 'keep' or 'drop'");
  if (fields !== undefined && typeof fields !== 'function')
    throw entityInvalidError('option fields', 'use a function such as ({ context }) => ({ total: context.total })');
  if (
    !Array.isArray(redact) ||
    redact.some((each) => typeof each !== 'string') ||
    redact.join().length > MAX_REDACT_LENGTH
  )
    throw entityInvalidError(
      'option redact',
      `use a list of field names, with at most ${MAX_REDACT_LENGTH} characters in all`,
    );
  checkRedact(redact);
  if (store && typeof store.open !== 'function' && !('then' in store))
    throw entityInvalidError('option store', 'use a store such as postgresStore(pool)');
  if (peers && store) throw entityInvalidError('options', 'give either peers or store');
  if (peers?.length && !transport)
    throw entityInvalidError('option peers', 'give the system a transport that reaches them');
  const { url = !isHost || peers || system.cluster ? null : (transport?.url ?? null) } = options;
  if (store && url !== null && (!URL.canParse(url) || !/^wss?:\/\/(?!(0\.0\.0\.0|\[::\]):)/.test(url)))
    throw entityInvalidError(
      `address ${url}`,
      'set the option url to where other instances reach this one, such as wss://10.0.0.7:7000',
    );
  const numbers = {} as Record<NumericOption, number>;
  for (const key of Object.keys(NUMBERS) as NumericOption[])
    numbers[key] = checkNumericOption(key, options[key] ?? NUMBERS[key][0] ?? handOver.ms);
  warnOfUnknownNames(machine, options, host);
  warnOfUnfitStates(name, machine, host);
  const { clock } = host;
  const policy = SecretPolicy.of(redact);
  const warn = (code: string, text: string, error?: unknown) => {
    const copies = new SecretCopies();
    const logged = redactThrown(error, policy, copies);
    // The description of a `SynodError` begins with its code, which the log has anyway.
    const shown = text.startsWith(`${code}: `) ? text.slice(code.length + 2) : text;
    host.warn(code, copies.quotation(policy.text(shown)), logged);
  };
  const instance = instanceIdOf(wallTime(clock), randomKey(), transport !== undefined);
  const actors = readPromisePolicies(options);
  const startUp = StartUp.of(system);
  const services = {
    system,
    actors,
    finishedChildren,
    startUp,
    hasHandOverMs: options.handOverMs !== undefined || handOver.isSet,
    transportAdvice: (store as { transportAdvice?: string } | undefined)?.transportAdvice ?? '',
    internals: internalsOf(system),
    clock,
    warn,
    wallTime: () => wallTime(clock),
  };
  const versions = { version, migrate, shapes, knowsVersion: isHost || options.version !== undefined };
  const columns = { fields, omittedFields: new Set<string>() };
  return { ...numbers, ...services, ...versions, ...columns, name, machine, redact, schemas, isHost, url, instance };
}

export const ENTITIES_OPTIONS = `system name machine store peers host url shards version migrate shapes uncheckedShape
  fields redact actors historyMs handOverMs idleMs keepDoneMs keyTtlMs leaseMs maxActive maxPending rebalanceMs
  timeoutMs finishedChildren`;

const REMOVED_OPTIONS = {
  validate: "the machine's schemas always apply; correct or remove those that must not",
  inheritAsyncContext:
    "a machine sees no caller's AsyncLocalStorage; pass such values in the event, or as the option by",
};

/** Says more than the check for unknown options, so call it first. @throws SynodError `ENTITY_INVALID`. */
export function refuseRemovedOptions(options: unknown): void {
  for (const [name, reason] of Object.entries(REMOVED_OPTIONS))
    if (Object(options)[name] !== undefined) throw entityInvalidError(`option ${name}`, `remove it, because ${reason}`);
}
