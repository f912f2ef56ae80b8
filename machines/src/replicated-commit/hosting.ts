import type { Address, Message, Protocol } from '@synod/protocol';
import { engineFor } from '@synod/statechart';
import type { EventObject } from 'xstate';

// A shard keeps each chart as a record in its replicated state, and each step of a chart is part of an entry of its
// log.

export type CommitRole = 'coordinator' | 'participant';

export interface ChartRecord {
  readonly value: string;
  readonly context: unknown;
  /** `index` is that of the entry that set the timer. The shard's leader measures the time. */
  readonly timer: { readonly event: string; readonly delayMs: number; readonly index: number } | null;
}

export interface ChartStep {
  readonly role: CommitRole;
  readonly machine: Protocol['machine'];
  readonly record: ChartRecord | undefined;
  readonly event: EventObject;
  /**
   * The log index of this step's entry. New redo records are numbered from it, so numbers stay unique even after a
   * participant's record was deleted.
   */
  readonly index: number;
  /** The address of the transaction's coordinator. */
  readonly coordinator: Address;
  /** The input of a coordinator that begins with this step. */
  readonly input?: object | undefined;
}

/** For each role, the state that is implied when the shard stores no `ChartRecord`. */
const WITHOUT_RECORD = { coordinator: 'forgotten', participant: 'idle' };

/**
 * Takes one step of a chart.
 * Returns the record to keep, if any; the state that the chart has changed to, if any; and its messages.
 */
export function stepChart({ role, machine, record, event, index, coordinator, input }: ChartStep) {
  const engine = engineFor(machine);
  const { value, context } =
    record ?? engine.initial({ participants: [], coordinator, record: index, ...input }).snapshot;
  const before = machine.resolveState({ value: record || input ? value : WITHOUT_RECORD[role], context });
  const { snapshot, effects } = engine.step(before, event);
  let timer = record?.timer ?? null;
  const sent: { readonly to: Address; readonly message: Message }[] = [];
  for (const effect of effects) {
    if (effect.kind === 'cancelTimer') timer = null;
    if (effect.kind === 'setTimer') timer = { event: effect.event.type, delayMs: effect.delayMs, index };
    if (effect.kind === 'send') sent.push(...effect.to.map((to) => ({ to, message: effect.message })));
  }
  const next: ChartRecord = { value: snapshot.value, context: snapshot.context, timer };
  return {
    record: next.value === WITHOUT_RECORD[role] ? undefined : next,
    entered: next.value === before.value ? undefined : next.value,
    sent,
  };
}
