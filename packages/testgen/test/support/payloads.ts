import type { EventObject } from 'xstate';
import type { Payloads } from '../../src/steps/subject.ts';

/** Returns payloads from a table. Unlisted event types get no payload. */
export const tablePayloads = (
  events: Readonly<Record<string, readonly EventObject[]>>,
  inputs: readonly unknown[] = [undefined],
): Payloads => ({
  inputs,
  events: (type, _, limit) => (events[type] ?? [{ type }]).slice(0, limit),
  values: () => [undefined],
});
