import type { Packet } from './packet.ts';

/** MAXDISP of RFC 5905, in milliseconds. */
const MAXDISP = 16_000;

/** Milliseconds from `from` to `to`, also across the end of an era. */
const elapsed = (from: bigint, to: bigint): number => (Number(BigInt.asIntN(64, to - from)) / 2 ** 32) * 1_000;

/** The server's clock resolution in milliseconds. Simple servers leave the field at 0, which counts as unstated. */
export const precisionMs = ({ precision }: Packet): number => (precision === 0 ? 0 : 2 ** precision * 1_000);

/**
 * Applies tests 1, 3 and 7 of RFC 5905, figure 22, to a response that claims to have the time. Returns the reason to
 * discard it, if there is one. `lastTransmit` is the transmit timestamp of the server's previous response.
 */
export function packetFault(packet: Packet, lastTransmit: bigint): string | undefined {
  const { reference, receive, transmit, rootDelay, rootDispersion } = packet;
  if (receive === 0n || transmit === 0n) return 'a timestamp is zero';
  if (transmit === lastTransmit) return 'the transmit time repeats';
  // The bits below the precision may be random.
  if (elapsed(transmit, receive) > precisionMs(packet)) return 'the receive time is after the transmit time';
  if (reference !== 0n && elapsed(transmit, reference) > precisionMs(packet))
    return 'the reference time is after the transmit time';
  if (rootDelay / 2 + rootDispersion >= MAXDISP) return 'the root distance is 16 s or more';
  return undefined;
}
