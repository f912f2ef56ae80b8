import { isExemption, SecretPolicy } from '@synod/protocol/internal/secrets';
import { MIN_KEEP_MS } from '../row/state.ts';
import type { EntitySettings } from '../settings/settings.ts';

/** Logs the options that defeat each other. */
export function warnOfConflicts(settings: EntitySettings): void {
  const { name, historyMs, keepDoneMs, keyTtlMs, timeoutMs, redact } = settings;
  const warn = (text: string) => settings.warn('OPTION_CONFLICT', `The entities "${name}" ${text}.`);
  if (keepDoneMs < historyMs)
    warn(`lose their history after keepDoneMs (${keepDoneMs}), before historyMs (${historyMs}); raise keepDoneMs`);
  if (Number.isFinite(timeoutMs) && Math.max(keyTtlMs, MIN_KEEP_MS) < timeoutMs)
    warn(`forget a key after keyTtlMs (${keyTtlMs}), before its request's timeoutMs (${timeoutMs}); raise keyTtlMs`);
  for (const exemption of redact.filter(isExemption))
    if (SecretPolicy.of(redact).secrecyOf([], {}, exemption.slice(1), true) === 'named')
      warn(`ignore "${exemption}", because another name in redact hides that field; remove one of them`);
}
