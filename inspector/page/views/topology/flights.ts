import { nodeOfAddress } from './names.ts';
import type { EndpointKind, MessageColumns } from './traffic.ts';

/** A message on a link. */
export interface LinkMessage {
  /** The index of the send record. */
  readonly index: number;
  readonly from: string;
  readonly to: string;
  readonly isLost: boolean;
  /** The message's progress along the link, from 0 to 1. */
  readonly share: number;
}

/** Maximum number of records scanned. */
const MAX_SCANNED = 2_000;

/** The messages sent in the records from `since` up to `until`, newest first. Arrived messages have a `share` of 1. */
export function linkMessages(
  records: MessageColumns,
  since: number,
  until: number,
  ends: EndpointKind,
): readonly LinkMessage[] {
  const endOf = ends === 'node' ? nodeOfAddress : (address: string) => address;
  const flights: LinkMessage[] = [];
  for (let index = until - 1; index >= Math.max(since, records.first, until - MAX_SCANNED); index--) {
    if (records.kind(index) !== 'send') continue;
    const from = endOf(records.actor(index));
    const to = endOf(records.other(index));
    const end = records.link(index);
    const isKnown = end >= records.first;
    const sent = records.at(index);
    const whole = isKnown ? records.at(end) - records.at(index) : 0;
    const gone = whole > 0 ? (records.at(until - 1) - sent) / whole : 0;
    // Stay clear of the link's ends, where the message would seem to be at a node.
    const share = end >= 0 && end < until ? 1 : 0.2 + 0.6 * Math.max(0, Math.min(1, gone));
    if (from !== to) flights.push({ index, from, to, isLost: isKnown && records.kind(end) === 'drop', share });
  }
  return flights;
}
