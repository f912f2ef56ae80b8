import { assert, nodeOf } from '@synod/protocol';
import { isUp, suspicionOf } from './claims.ts';
import type { SwimContext } from './context.ts';
import { drawMembers, nextProbeTarget } from './draws.ts';
import { MAX_HEALTH, pingTimeout, protocolPeriod, wasPaused } from './health.ts';
import { processClaims } from './hearing.ts';
import type { Update } from './messages.ts';
import { act, delay, guard } from './rules.ts';
import { withPiggyback } from './rumors.ts';

// The failure detector: §3.1, with the rounds of §4.3 and the local health of Lifeguard §IV-A.

const relayTimer = (of: string, sequence: number): string => `relay/${of}/${sequence}`;

/** §3.1: at the beginning of a period, ping the next member. */
export function startProbe(context: SwimContext, now: number) {
  const { target, change } = nextProbeTarget(context);
  if (target === null) return { change: { ...change, probe: null } };
  const sequence = context.sequence + 1;
  const probe = { target, sequence, dueAt: now + protocolPeriod(context), acked: false, asked: [], nacks: [] };
  const { send, change: told } = withPiggyback(context, [target], { type: 'Ping', cluster: context.cluster, sequence });
  return { change: { probe, sequence, ...change, ...told }, send };
}

/** Returns the suspicion to raise when a protocol period ends without an Ack from the probe's target (§3.1, §4.2). */
export function suspectProbeTarget(context: SwimContext, now: number): readonly Update[] {
  const { probe, members, node } = context;
  const held = probe && members.get(probe.target);
  return held && isUp(held) && !wasPaused(context, probe.dueAt, now) ? [suspicionOf(held, node)] : [];
}

export const detectorDelays = {
  /** Members do not begin their periods together. */
  settling: delay(({ phase, settings }) => Math.ceil(phase * settings.periodMs)),
  pingTimeout: delay(pingTimeout),
  period: delay(protocolPeriod),
};

export const detectorGuards = {
  isAnswered: guard(({ probe }) => probe === null || probe.acked),
  isRelayed: guard('Ack', (_, { onBehalf }) => onBehalf !== undefined),
  /** Whether the Ack answers this period's probe, not an earlier one. */
  answersProbe: guard(
    'Ack',
    ({ probe }, { sequence, node, onBehalf }) =>
      probe !== null && !onBehalf && !probe.acked && probe.sequence === sequence && probe.target === node,
  ),
  /**
   * Whether the sender answers for another member that it was not asked to ping.
   * An Ack of an earlier period cannot be checked, and is ignored.
   */
  isForgedAck: guard('Ack', ({ probe }, { from, node, sequence, onBehalf }) => {
    const sender = nodeOf(from);
    if (sender === node) return false;
    return onBehalf !== undefined || (probe?.sequence === sequence && !probe.asked.includes(sender));
  }),
};

export const detectorActions = {
  startProbe: act((context, { at }) => startProbe(context, at)),
  /** §3.1: no answer within the timeout: ask k others to ping on our behalf. */
  askOthers: act((context) => {
    const { probe, settings, cluster } = context;
    if (!probe) return {};
    const { target, sequence } = probe;
    const { drawn, random } = drawMembers(context, settings.indirect, [target]);
    const { change, send } = withPiggyback(context, drawn, { type: 'PingReq', cluster, sequence, target });
    return { change: { random, probe: { ...probe, asked: drawn }, ...change }, send };
  }),
  suspectTarget: act((context, { at }) => {
    assert(at !== undefined, 'the host says when a timer ended');
    return processClaims(context, suspectProbeTarget(context, at), context.node, at);
  }),
  /** Lifeguard §IV-A: a probe failed; if the relays did not answer either, this member is likely to be the slow one. */
  worsenHealth: act(({ probe, health, settings }) => {
    if (!probe || !settings.lifeguard.health) return {};
    const missed = probe.asked.length > 0 ? probe.asked.length - probe.nacks.length : 1;
    return { change: { health: Math.min(MAX_HEALTH, health + missed) } };
  }),

  /** §3.1: answers a direct or relayed ping. */
  answerPing: act('Ping', (context, { from, sequence, onBehalf }) => {
    const { cluster, node } = context;
    return withPiggyback(context, [nodeOf(from)], {
      type: 'Ack',
      cluster,
      sequence,
      node,
      ...(onBehalf && { onBehalf }),
    });
  }),
  countAck: act('Ack', ({ probe, health }) =>
    probe ? { change: { probe: { ...probe, acked: true }, health: Math.max(0, health - 1) } } : {},
  ),

  /** §3.1: pings the target for the requester. Lifeguard §IV-A: sends a Nack if the target does not answer. */
  relayPing: act('PingReq', (context, { from, sequence, target }) => {
    const { cluster, node, settings } = context;
    const of = nodeOf(from);
    if (target === node) return withPiggyback(context, [of], { type: 'Ack', cluster, sequence, node });
    const ping = withPiggyback(context, [target], { type: 'Ping', cluster, sequence, onBehalf: { of, sequence } });
    if (!settings.lifeguard.health) return ping;
    const id = relayTimer(of, sequence);
    // Early enough to arrive before the asker's period is over; 80 % of the timeout, as in memberlist.
    const delayMs = Math.ceil(settings.pingTimeoutMs * 0.8);
    return { cancel: id, set: { id, delayMs, event: { type: 'relay.elapsed', of, sequence } }, ...ping };
  }),
  /** Forwards the target's Ack to the requester. */
  passOn: act('Ack', (context, { node, onBehalf }) => {
    if (!onBehalf) return {};
    const { of, sequence } = onBehalf;
    const ack = withPiggyback(context, [of], { type: 'Ack', cluster: context.cluster, sequence, node });
    return { cancel: relayTimer(of, sequence), ...ack };
  }),
  /** Lifeguard §IV-A: reports that this member got the request, but no answer from the target. */
  sendNack: act('relay.elapsed', (context, { of, sequence }) =>
    withPiggyback(context, [of], { type: 'Nack', cluster: context.cluster, sequence }),
  ),
  /** Counts one Nack per relay, ignoring duplicates. */
  countNack: act('Nack', ({ probe }, { sequence, from }) => {
    if (probe?.sequence !== sequence) return {};
    const { asked, nacks } = probe;
    const heard = asked.filter((name) => name === nodeOf(from) || nacks.includes(name));
    return { change: { probe: { ...probe, nacks: heard } } };
  }),
};
