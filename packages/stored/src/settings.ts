import { checkOptions, checkSupported, isMachine, SynodError } from '@synod/statechart/internal';
import {
  checkShape,
  checkVersions,
  type InvalidOption,
  readRetryPolicies,
  shapeCommand,
  type TreeActor,
  warnOfUnknownNames,
} from '@synod/statechart/internal/host';
import type { AnyStateMachine, InspectionEvent } from 'xstate';
import { invalidError } from './errors.ts';
import { logError } from './log.ts';
import { type AnyRows, checkRows } from './rows.ts';
import type { StoredMachineOptions, StoredPromisePolicy } from './types.ts';

const TIMEOUT_MS = 60_000;

/** `setTimeout` fires at once for a longer time. */
const MAX_TIMEOUT_MS = 2 ** 31 - 1;

type AnyOptions = StoredMachineOptions<AnyStateMachine, unknown, unknown>;

/** The checked options of `storedMachine`. */
export interface Settings
  extends Pick<AnyOptions, 'machine' | 'migrate' | 'shapes' | 'uncheckedShape' | 'plainVersion' | 'onCommit'> {
  readonly version: number;
  readonly rows: AnyRows;
  /** The option `now`, if it is given. */
  readonly testClock: (() => number) | undefined;
  readonly inspect: ((event: InspectionEvent) => void) | undefined;
  now(): number;
  policyOf(actor: TreeActor): StoredPromisePolicy & { readonly timeoutMs: number };
  /** Passes an error to `onError`. It never throws. */
  report(error: unknown, id: unknown): void;
}

const invalidOption: InvalidOption = (path, advice) => invalidError(`option ${path}`, advice);

function checkPolicyNames(path: string, policy: StoredPromisePolicy): void {
  checkOptions(path, policy, 'attempts backoffMs retryIf retryAfterMs timeoutMs', {
    elsewhere: { 'entities of synod/entities': 'concurrency rate' },
  });
}

/** @throws SynodError `STORED_INVALID`, `MIGRATION_INVALID`, `SHAPE_MISSING`, `SHAPE_OUTDATED`. */
export function readSettings(options: AnyOptions): Settings {
  checkOptions(
    'storedMachine',
    options,
    'machine load save version migrate shapes uncheckedShape plainVersion actors onCommit onError inspect now',
  );
  checkRows('options', options);
  const { machine, version = 1, migrate, shapes, plainVersion, onCommit, onError = logError, inspect, now } = options;
  checkSupported(machine);
  if (!isMachine(machine)) throw invalidOption('machine', 'use the result of createMachine');
  checkVersions(options);
  // Each call checks the shape again, so nothing is stored under an outdated one.
  if (!shapeCommand().isLoading) checkShape(machine, options, true);
  if (plainVersion !== undefined && !(Number.isInteger(plainVersion) && plainVersion >= 1 && plainVersion <= version))
    throw invalidOption('plainVersion', `use a whole number from 1 to ${version}`);
  const observe = typeof inspect === 'object' ? inspect?.next?.bind(inspect) : inspect;
  for (const [name, value] of Object.entries({ onCommit, onError, inspect: observe, now }))
    if (value !== undefined && typeof value !== 'function') throw invalidOption(name, 'use a function');
  const policies = readRetryPolicies(machine, options.actors, invalidOption, checkPolicyNames);
  // `onError` expects the id of a row.
  warnOfUnknownNames(machine, options, { warn: (code, text) => logError(new SynodError(code, text)) });
  return {
    machine,
    version,
    migrate,
    shapes,
    uncheckedShape: options.uncheckedShape,
    plainVersion,
    onCommit,
    rows: options,
    testClock: now,
    inspect: observe,
    // A test may replace `Date` later.
    now: now ?? (() => Date.now()),
    policyOf({ src }) {
      const policy = policies.get(src);
      return { ...policy, timeoutMs: Math.min(policy?.timeoutMs ?? TIMEOUT_MS, MAX_TIMEOUT_MS) };
    },
    report(error, id) {
      Promise.resolve()
        .then(() => onError(error, id))
        .catch((failure: unknown) => logError(failure, id));
    },
  };
}
