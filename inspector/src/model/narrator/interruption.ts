// A model's node may crash within a step, after it has sent only some of the step's messages.
import type { Narrator } from './narrator.ts';
import { joinWithAnd } from './phrases.ts';

/** The records of one kind in the model step that contains the record `index`. */
function inSameStep({ trace, unit }: Narrator, index: number, kind: string): number[] {
  if (unit !== 'step') return [];
  const from = trace.indexAt(trace.at(index));
  const to = trace.indexAt(trace.at(index) + 1);
  return Array.from({ length: to - from }, (_, at) => from + at).filter((each) => trace.kind(each) === kind);
}

/** The crash that interrupts the transition `index`, in a list. The list is empty if there is none. */
export const interruptionsOf = (narrator: Narrator, index: number): number[] =>
  narrator.trace.kind(index) === 'transition' ? inSameStep(narrator, index, 'crash') : [];

/** Continues the sentence about a crash with what its step had sent. Empty if the record interrupts no step. */
export function describeInterruption(narrator: Narrator, index: number): string {
  const { trace, wording } = narrator;
  const record = trace.peekRecord(index);
  if (record.type !== 'crash' || record.actor || inSameStep(narrator, index, 'transition').length === 0) return '';
  const sent = inSameStep(narrator, index, 'send').map(
    (send) => `${trace.label(send)} to ${wording.named(trace.other(send))}`,
  );
  return ` before it could send ${sent.length > 0 ? `more than ${joinWithAnd(sent)}` : 'the messages of this step'}`;
}
