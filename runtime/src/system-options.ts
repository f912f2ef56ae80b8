// Checks the names of a system's options.
// Only other packages of Synod pass `hasExpired` and `delivery`, so no warning offers them.
import { checkNodeOptions } from '@synod/protocol/internal/host';
import { checkOptions, type OptionLog } from '@synod/statechart/internal';
import type { AskOptions } from './asks.ts';
import type { LeasedCellOptions } from './cells/types.ts';

const SPAWN_OPTIONS = 'input persist version migrate hostFields mailbox supervision';
const WITHIN_SPAWN = {
  mailbox: 'capacity overflow',
  supervision: 'onFailure maxRestarts withinMs minDelayMs maxDelayMs',
} as const;

export function checkSpawnOptions(given: LeasedCellOptions | undefined, log: OptionLog): void {
  const { hasExpired: _, ...options } = given ?? {};
  checkNodeOptions('spawn', options, SPAWN_OPTIONS, { within: WITHIN_SPAWN, log });
  checkChoice('mailbox.overflow', options.mailbox?.overflow, ['drop-newest', 'drop-oldest'], log);
  checkChoice('supervision.onFailure', options.supervision?.onFailure, ['restart', 'stop', 'park', 'escalate'], log);
}

function checkChoice(name: string, value: unknown, choices: readonly string[], log: OptionLog): void {
  if (typeof value === 'string' && !choices.includes(value))
    log.warn('OPTION_INVALID', `The option ${name} of spawn has an unknown value; use ${choices.join(', ')}.`);
}

export function checkAskOptions(options: AskOptions, log: OptionLog): void {
  if (!('delivery' in options)) checkOptions('ask', options, 'timeoutMs', { log });
}
