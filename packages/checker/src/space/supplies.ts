import type { Address, Member, Protocol, RandomState } from '@synod/protocol';
import { seededEntropy, withHostValues } from '@synod/protocol/internal/define';
import { type DurableState, Stepper } from '@synod/protocol/internal/host';
import { canonical } from '@synod/protocol/internal/values';
import type { EventObject } from 'xstate';

// A *draw* fixes the random numbers and the time of a whole search. Draws 1 and 2 have extreme values.

/** The seeds whose first random numbers are 0 and almost 1. */
const EXTREME_SEEDS = [2_463_401_483, 52_078_625] as const;

/** The increment of `nextRandom`'s state. A seed that is smaller by it gives the same numbers, one call later. */
const SEED_STEP = 0x6d2b79f5;

/** The seed of the member with this index. From draw 3 on, the members have different seeds. */
export function seedOfDraw(draw: number, member: number): RandomState {
  if (draw === 0) return 1;
  const delay = ((draw - 1) >> 1) * (member + 1);
  return ((EXTREME_SEEDS[(draw - 1) % 2] as number) - Math.imul(delay, SEED_STEP)) >>> 0;
}

/** The time of all events. After 0 and a time far in the future, the draws spread between 1 ms and 1,000 s. */
export function timeOfDraw(draw: number): number {
  if (draw < 2) return draw * (2 ** 42 + 1);
  return Math.round(10 ** (6 * (((draw - 1) * 0.618034) % 1)));
}

export function entropyOfDraw(draw: number, text: string): string {
  if (draw === 0) return seededEntropy(text);
  // Only the first digits are extreme, so that different events still get different keys.
  return (['00000000', 'ffffffff'][draw - 1] ?? '').concat(seededEntropy(`${draw}/${text}`)).slice(0, 64);
}

/**
 * Gives an event the time of the draw, and the entropy and wall-clock time that the protocol needs. Time stands still,
 * and entropy depends only on the actor and the event: with new entropy for each repetition, no model would be finite.
 */
export function withModelHostValues<E extends EventObject>(
  event: E,
  { address, protocol, draw }: { address: Address; protocol: Protocol; draw: number },
): E {
  // Ignore earlier values: a reduction calls this again when it maps an event to another actor.
  const entropy = () => entropyOfDraw(draw, address + canonical({ ...event, at: 0, entropy: '', wall: 0 }));
  const timed = draw === 0 ? event : { ...event, at: timeOfDraw(draw) };
  return withHostValues(timed, protocol.needs, { entropy, wall: () => timeOfDraw(draw) });
}

/** The input of a member's machine. `recovered` is undefined for its first start. */
export function modelInput(
  { member, protocol }: { member: Member; protocol: Protocol },
  recovered: DurableState | undefined,
  seed: RandomState,
): Readonly<Record<string, unknown>> {
  const { address, input, inputOnNewDisk = input } = member;
  const hasNewDisk = protocol.durable.length > 0 && recovered && Object.keys(recovered).length === 0;
  // Use another seed, so that random values distinguish the new disk from the old one.
  if (hasNewDisk) return Stepper.input(address, (seed + 1) >>> 0, undefined, inputOnNewDisk);
  return Stepper.input(address, seed, recovered, input);
}
