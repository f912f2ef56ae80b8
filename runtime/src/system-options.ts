// Checks the names of a system's options.
// Only other packages of Synod pass `hasExpired`, `delivery` and `isLossy`, so no error offers them.
import { checkNodeOptions } from '@synod/protocol/internal/host';
import { checkOptions, isPlainObject, misspeltName, SynodError } from '@synod/statechart/internal';
import type { AskOptions } from './asks.ts';
import type { CellOptions, LeasedCellOptions } from './cells/types.ts';

const SPAWN_OPTIONS = 'input persist version migrate shapes uncheckedShape mailbox supervision';
const WITHIN_SPAWN = {
  mailbox: 'capacity overflow',
  supervision: 'onFailure maxRestarts withinMs minDelayMs maxDelayMs',
} as const;

const withoutLease = ({ hasExpired: _, ...options }: LeasedCellOptions) => options;

export function checkSpawnOptions(given: LeasedCellOptions | undefined): void {
  const options: CellOptions = given?.hasExpired ? withoutLease(given) : (given ?? {});
  checkNodeOptions('spawn', options, SPAWN_OPTIONS, { within: WITHIN_SPAWN });
  checkChoice('mailbox.overflow', options.mailbox?.overflow, ['drop-newest', 'drop-oldest']);
  checkChoice('supervision.onFailure', options.supervision?.onFailure, ['restart', 'stop', 'park', 'escalate']);
}

function checkChoice(name: string, value: unknown, choices: readonly string[]): void {
  if (typeof value === 'string' && !choices.includes(value))
    throw new SynodError(
      'OPTION_INVALID',
      `The option ${name} of spawn has an unknown value; use ${choices.join(', ')}.`,
    );
}

export function checkHandOverMs(ms: unknown = 0): void {
  if (!(typeof ms === 'number' && ms >= 0 && ms <= 3_600_000))
    throw new SynodError('OPTION_INVALID', 'Invalid option handOverMs; use milliseconds from 0 to 3,600,000.');
}

export function checkAskOptions(options: AskOptions): void {
  if (!('delivery' in Object(options) || 'isLossy' in Object(options))) checkOptions('ask', options, 'timeoutMs');
}

/** The options that sending and resuming have in entities, in XState and in other libraries. */
const FOREIGN_OPTIONS = 'key idempotencyKey by if timeoutMs timeout delay discardResults event'.split(' ');

/**
 * Refuses options in a call of a method that has none. Such a method also serves as a callback, and then gets an index,
 * a `{ signal }` or a library's own object. So only an object that consists of options counts.
 */
export function checkNoOptions(owner: string, given: unknown): void {
  if (!isPlainObject(given)) return;
  const keys = Object.keys(given).filter((key) => key !== 'signal' && Reflect.get(given, key) !== undefined);
  if (keys.length > 0 && keys.every((key) => misspeltName(key, FOREIGN_OPTIONS)))
    throw new SynodError('OPTION_UNKNOWN', `${owner} has no option "${keys[0]}"; call it without options.`);
}
