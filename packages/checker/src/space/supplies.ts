import type { Address, Protocol } from '@synod/protocol';
import { seededEntropy, withHostValues } from '@synod/protocol/internal/define';
import { canonical } from '@synod/protocol/internal/values';
import type { EventObject } from 'xstate';

/**
 * Adds the entropy and wall-clock time that the protocol needs to an event. Time stands still, and entropy depends only
 * on the actor and the event: with new entropy for each repetition of an event, no model would be finite.
 */
export function withModelHostValues<E extends EventObject>(
  event: E,
  actor: { address: Address; protocol: Protocol },
): E {
  // Ignore earlier values: a reduction calls this again when it maps an event to another actor.
  const entropy = () => seededEntropy(actor.address + canonical({ ...event, entropy: '', wall: 0 }));
  return withHostValues(event, actor.protocol.needs, { entropy, wall: () => 0 });
}
