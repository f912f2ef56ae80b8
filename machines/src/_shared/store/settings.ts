import { type Address, SynodError } from '@synod/protocol';
import { isAddress } from '@synod/protocol/internal/define';

export const invalidSettingError = (self: Address, name: string, given: unknown, wanted: string): SynodError =>
  new SynodError(
    'SETTING_INVALID',
    `The input "${name}" of ${self} is ${JSON.stringify(given) ?? 'missing'}; use ${wanted}.`,
  );

/** @throws SynodError `SETTING_INVALID` unless each setting is a whole number from 1 to `most`. */
export function checkCountSettings(
  self: Address,
  settings: Readonly<Record<string, number>>,
  most = 2 ** 31 - 1,
): void {
  for (const [name, given] of Object.entries(settings))
    if (!(Number.isInteger(given) && given >= 1 && given <= most))
      throw invalidSettingError(self, name, given, `a whole number from 1 to ${most}`);
}

/** @throws SynodError `SETTING_INVALID` unless the setting is one of `choices`. */
export function checkChoiceSetting(self: Address, name: string, given: string, choices: readonly string[]): void {
  if (!choices.includes(given))
    throw invalidSettingError(self, name, given, choices.map((each) => `"${each}"`).join(' or '));
}

/** @throws SynodError `SETTING_INVALID` unless the setting lists at least one address, and each once. */
export function checkAddresses(self: Address, name: string, given: readonly Address[]): void {
  if (!(Array.isArray(given) && given.length > 0 && given.every(isAddress) && new Set(given).size === given.length))
    throw invalidSettingError(self, name, given, 'a list of different addresses, such as ["store@n1", "store@n2"]');
}
