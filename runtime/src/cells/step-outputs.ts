import type { ActorOutput } from '@synod/protocol/internal/host';
import { toEmitEffect } from '@synod/statechart/internal';
import type { StepTransaction } from '@synod/statechart/internal/host';
import { normaliseAppEffect } from './machine-cell.ts';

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
