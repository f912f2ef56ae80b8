import { nextRandom, seedFrom } from '@synod/statechart/internal';
import type { EventObject } from 'xstate';

/**
 * Values that the runtime adds to each event if the protocol lists them in `needs`. They overwrite payload fields of
 * the same name.
 */
export interface HostValues {
  /**
   * 256 random bits as 64 hexadecimal digits, for keys and nonces. They are secret.
   * The runtime draws them for each event from the system's secure generator; simulator and checker compute them.
   */
  readonly entropy: string;
  /** The node's time of day, in milliseconds since 1970. Unlike `at`, it is comparable between nodes, and may jump. */
  readonly wall: number;
}

/** A host's sources of entropy and wall-clock time. */
export type HostValueSource = { readonly [Need in keyof HostValues]: () => HostValues[Need] };

/** Adds the fields listed in `needs` to an event. */
export function withHostValues<E extends EventObject>(
  event: E,
  needs: readonly (keyof HostValues)[] | undefined,
  supplier: HostValueSource,
): E {
  if (!needs) return event;
  return { ...event, ...Object.fromEntries(needs.map((need) => [need, supplier[need]()])) };
}

/** The fields of an event under XState's `createActor`. A simulated clock gives both times. */
export function valuesWithoutHost(needs: readonly (keyof HostValues)[] | undefined, simulated: number | undefined) {
  const supplier = { entropy: randomKey, wall: () => simulated ?? Date.now() };
  const values = (needs ?? []).map((need) => [need, supplier[need]()]);
  return { at: simulated ?? performance.now(), ...Object.fromEntries(values) } as object;
}

/**
 * Deterministic entropy for simulations and models, derived from `text`. It is predictable, so never use it for
 * security.
 */
export function seededEntropy(text: string): string {
  const word = (index: number) => Math.floor(nextRandom(seedFrom(`${index}/${text}`))[0] * 2 ** 32);
  return Array.from({ length: 8 }, (_, index) => word(index).toString(16).padStart(8, '0')).join('');
}

/** 256 bits from the system's secure generator, as 64 hexadecimal digits. They do not depend on any seed. */
export const randomKey = (): string =>
  Array.from(crypto.getRandomValues(new Uint8Array(32)), (byte) => byte.toString(16).padStart(2, '0')).join('');
