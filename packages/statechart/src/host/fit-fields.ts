import { misspeltName } from '../check-options.ts';
import type { Migration } from './migration.ts';

/**
 * Throws if migrations seem to have read a renamed field under a wrong name: a new field is undefined, and a stored
 * one is gone that their code never names. The new field may be optional, so it takes one more sign. Either the machine
 * gives it an initial value, or the code has a word that resembles the lost name.
 */
export function checkRenamedFields(
  stored: readonly string[],
  context: Readonly<Record<string, unknown>>,
  initial: unknown,
  migrations: readonly Migration[],
): void {
  const empty = Object.keys(context).filter((field) => context[field] === undefined && !stored.includes(field));
  if (empty.length === 0) return;
  const words = migrations.flatMap((each) => String(each.context ?? '').split(/[^\p{L}\d_$]+/u));
  const lost = stored.filter((field) => !(field in context) && !words.includes(field));
  const isRequired = typeof initial === 'object' && empty.some((field) => (Object(initial)[field] ?? null) !== null);
  const isMisspelt = (word: string) => !(word in context) && !stored.includes(word) && misspeltName(word, lost);
  if (lost.length > 0 && (isRequired || words.some(isMisspelt)))
    throw new Error(
      `"context" of a migration drops ${lost.join(', ')}, and gives undefined for ${empty.join(', ')}; check the fields that it reads`,
    );
}
