import { type ActorOutput, durableState, type HostStep, isSentBeforeDurable } from '@synod/protocol/internal/host';
import type { ActorState, PendingWrite } from './actor-state.ts';

/** An actor's durable state and pending writes. */
export type Disk = Pick<ActorState, 'durable' | 'unwritten'>;

/**
 * Returns a step's pending writes and the outputs that leave at once. A write is modelled as pending only if a
 * message overtakes it or an earlier write is pending. Other delays are unobservable.
 */
export function saveSlowly(
  { durable, unwritten }: Disk,
  { outputs, changes, snapshot }: HostStep,
  fields: readonly string[],
): { disk?: Disk; outputs: readonly ActorOutput[] } {
  const last = unwritten.at(-1);
  if (!(last || (changes && outputs.some(isSentBeforeDurable)))) return { outputs };
  const late = outputs.filter((output) => !isSentBeforeDurable(output));
  const early = outputs.filter(isSentBeforeDurable);
  if (changes) {
    const saved = durableState(fields, snapshot.context);
    return { disk: { durable, unwritten: [...unwritten, { durable: saved, outputs: late }] }, outputs: early };
  }
  const waiting = { ...(last as PendingWrite), outputs: [...(last as PendingWrite).outputs, ...late] };
  return { disk: { durable, unwritten: unwritten.with(-1, waiting) }, outputs: early };
}
