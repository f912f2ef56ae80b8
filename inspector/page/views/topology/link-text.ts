import { affectsLink, isPartitioned, type LinkFault } from '@synod/protocol/internal/host';
import type { FaultState } from '../../../src/model/system/controls.ts';
import { formatDuration } from '../../../src/model/time-text.ts';
import type { LinkTraffic } from './traffic.ts';

// Text and latency classes for links.

/** Formats messages per second for a label. */
const shortRate = (perSecond: number): string =>
  perSecond >= 10 ? `${Math.round(perSecond)}/s` : `${Number(perSecond.toFixed(1))}/s`;

/** The upper bounds of the latency buckets, in milliseconds. */
export const LATENCY_BOUNDS = [1, 10, 100, 1_000] as const;

/** The index of a latency's bucket in `LATENCY_BOUNDS`. Undefined if no message was delivered. */
export function latencyClass(ms: number | undefined): number | undefined {
  if (ms === undefined) return undefined;
  const at = LATENCY_BOUNDS.findIndex((bound) => ms < bound);
  return at < 0 ? LATENCY_BOUNDS.length : at;
}

/** Whether a partition cuts a link. */
export const isLinkCut = ({ groups }: FaultState, from: string, to: string): boolean => isPartitioned(groups, from, to);

/** The faults that affect a link. */
export const faultsOnLink = ({ links }: FaultState, from: string, to: string): readonly LinkFault[] =>
  links.filter((fault) => affectsLink(fault, from, to));

/** Formats link faults for a label: `drop 30 %, +200 ms`. */
export function faultsLabel(faults: readonly LinkFault[]): string {
  const parts = faults.map((fault) => {
    if (fault.kind === 'delay') {
      const [least, most] = fault.addMs;
      return `+${least === most ? least : `${least}–${most}`} ms`;
    }
    return `${fault.kind} ${Number((fault.chance * 100).toFixed(1))} %`;
  });
  return parts.join(', ');
}

/** The length and unit of the time window in which messages are counted. */
export interface TrafficWindow {
  readonly ms: number;
  readonly unit: 'ms' | 'step';
}

/** Formats a message count: as a rate for timed runs, as a total for runs in steps. */
export const trafficText = (count: number, { ms, unit }: TrafficWindow): string =>
  unit === 'step' ? `${count}` : shortRate((count * 1_000) / ms);

/** A one-line summary of a link. */
export function linkSummary(
  from: string,
  to: string,
  link: LinkTraffic | undefined,
  faults: FaultState,
  span: TrafficWindow,
): string {
  const parts = [`${from} → ${to}: ${link ? `${trafficText(link.sent, span)} sent` : 'nothing sent'}`];
  if (link?.latencyMs !== undefined) parts.push(`median latency ${formatDuration(link.latencyMs, span.unit)}`);
  if (link && link.inFlight > 0) parts.push(`${link.inFlight} in flight`);
  if (link && link.lost > 0) parts.push(`${link.lost} lost`);
  if (link && link.twice > 0) parts.push(`${link.twice} duplicated`);
  if (isLinkCut(faults, from, to)) parts.push('partitioned');
  const linkFaults = faultsOnLink(faults, from, to);
  if (linkFaults.length > 0) parts.push(faultsLabel(linkFaults));
  return parts.join(', ');
}
