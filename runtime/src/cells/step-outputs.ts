import type { ActorOutput } from '@synod/protocol/internal/host';
import { toEmitEffect } from '@synod/statechart/internal';
import type { StepTransaction } from '@synod/statechart/internal/host';
import type { CellHost } from '../host.ts';
import type { JournalReceipt } from './journal.ts';
import { normaliseAppEffect } from './machine-cell.ts';
import type { StepCause } from './types.ts';

/** Collects the messages of the root and all its children. As in XState, only the root's other events are emitted. */
export function outputsOf(step: StepTransaction): readonly ActorOutput[] {
  const outputs: ActorOutput[] = [];
  for (const { event, isRoot } of step.emitted) {
    const effect = normaliseAppEffect(toEmitEffect(event));
    if (effect.kind === 'emit' && isRoot) outputs.push(effect);
    if (effect.kind !== 'send') continue;
    const { message, early } = effect;
    for (const to of effect.to) outputs.push({ kind: 'send', to, message, ...(early && { early }) });
  }
  return outputs;
}

/** Makes a step fail if one of its messages cannot be sent. */
export function refuseUnsendable(
  host: CellHost,
  step: StepTransaction,
  outputs: readonly ActorOutput[],
  { entry }: StepCause,
): void {
  if (step.failure) return;
  const caller = (entry?.receipt as JournalReceipt | undefined)?.from ?? entry?.from;
  try {
    for (const output of outputs) if (output.kind === 'send') host.checkSend(output.to, output.message, caller);
  } catch (error) {
    step.failure = { error };
  }
}
