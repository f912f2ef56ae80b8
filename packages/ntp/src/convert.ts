import type { NtpContext, Response } from '@synod/machines/internal/ntp';
import { type Packet, SERVER_MODE, UNSYNCHRONISED } from './packet.ts';
import { precisionMs } from './packet-checks.ts';
import { codeOfRefid } from './refid.ts';
import { fromTimestamp, toTimestamp } from './timestamp.ts';

// Converts between NTP packets and the machine's messages.

/** The clock's resolution as a power of two in seconds: about a microsecond. */
const PRECISION = -20;

/** Converts a server's packet. `ownRefid` is the reference id of servers that follow this clock; it becomes `self`. */
export function packetToResponse(
  packet: Packet,
  t1: number,
  { self }: NtpContext,
  ownRefid: number | undefined,
): Response {
  const { stratum, refid, rootDelay, rootDispersion } = packet;
  const isUnknown = packet.leap === UNSYNCHRONISED && stratum !== 0;
  const source = refid === ownRefid ? self : String(refid);
  return {
    type: 'Response',
    stratum: isUnknown ? 0 : stratum,
    refid: isUnknown ? 'INIT' : stratum < 2 ? codeOfRefid(refid) : source,
    ...{ rootDelay, origin: t1 },
    // The server's precision is part of the error of each sample (§9.2).
    rootDispersion: rootDispersion + precisionMs(packet),
    receive: fromTimestamp(packet.receive, t1),
    transmit: fromTimestamp(packet.transmit, t1),
  };
}

/** Builds a response packet. Its times are read at the socket, because the machine's step takes time. */
export function responseToPacket(
  { stratum, rootDelay, rootDispersion }: Response,
  request: Packet,
  moments: { readonly reference: number; readonly receive: number; readonly transmit: number },
  refid: number,
): Packet {
  return {
    ...{ leap: stratum === 0 ? UNSYNCHRONISED : 0, version: request.version, mode: SERVER_MODE, stratum },
    ...{ poll: request.poll, precision: PRECISION, rootDelay, rootDispersion, refid },
    reference: toTimestamp(moments.reference),
    origin: request.transmit,
    receive: toTimestamp(moments.receive),
    transmit: toTimestamp(moments.transmit),
  };
}
