import { matrixFloor, type VectorClock, vectorMerge, vectorTick } from '@synod/clocks';
import type { Address } from '@synod/protocol';
import { act, type BroadcastEntry, type CausalContext, delay, stabilityRules } from './context.ts';

const countOf = (clock: VectorClock, member: Address): number => clock[member] ?? 0;
const known = ({ delivered }: CausalContext, member: Address): VectorClock => delivered[member] ?? {};

/** Whether all causal predecessors of the message were delivered here. */
export const isDeliverable = ({ sender, clock }: BroadcastEntry, here: VectorClock): boolean =>
  Object.keys(clock).every((member) =>
    member === sender
      ? countOf(clock, sender) === countOf(here, sender) + 1
      : (clock[member] ?? 0) <= (here[member] ?? 0),
  );

/** Records the messages that `member` is known to have. */
const heard = (context: CausalContext, member: Address, clock: VectorClock) => ({
  ...context,
  delivered: { ...context.delivered, [member]: vectorMerge(known(context, member), clock) },
});

/** Delivers all ready messages, including those that these deliveries unblock. */
function deliver(context: CausalContext, ready = isDeliverable) {
  let here = known(context, context.self);
  let { waiting, log } = context;
  const emit = [];
  for (
    let next = waiting.find((entry) => ready(entry, here));
    next;
    next = waiting.find((entry) => ready(entry, here))
  ) {
    const { sender } = next;
    here = vectorTick(here, sender);
    log = [...log, next];
    emit.push({ type: 'delivered' as const, ...next });
    waiting = waiting.filter((entry) => countOf(entry.clock, entry.sender) > countOf(here, entry.sender));
  }
  return {
    change: {
      ...discardStableMessages({ ...context, log, delivered: { ...context.delivered, [context.self]: here } }),
      waiting,
    },
    emit,
  };
}

/** Discards the messages that all members have. */
export function discardStableMessages({ self, peers, delivered, log }: CausalContext) {
  const everywhere = matrixFloor(delivered, [self, ...peers]);
  return { delivered, log: log.filter(({ sender, clock }) => countOf(clock, sender) > countOf(everywhere, sender)) };
}

/** Maximum number of messages retransmitted for one answer. */
const MAX_REPEATED = 32;

/** After this many probes, silent members are probed again, in case a message was lost. */
const PATIENCE = 8;

/** The earliest messages of the log that `member` lacks. */
const missing = (context: CausalContext, member: Address) =>
  context.log
    .filter(({ sender, clock }) => countOf(clock, sender) > countOf(known(context, member), sender))
    .slice(0, MAX_REPEATED)
    .map((entry) => ({ to: member, message: { type: 'Broadcast' as const, ...entry } }));

export const guards = {
  isPending: stabilityRules.guard(({ log }) => log.length !== 0),
  isStable: stabilityRules.guard(({ log }) => log.length === 0),
};

export const delays = { probeInterval: delay(({ probeMs }) => probeMs) };

/** The effects of receiving a broadcast. */
export function receiveEffects(
  context: CausalContext,
  { from, sender, clock, value }: BroadcastEntry & { readonly from: Address },
  ready: typeof isDeliverable,
) {
  const informed = heard(context, from, clock);
  const here = known(context, context.self);
  const isNews =
    countOf(clock, sender) > countOf(here, sender) &&
    !context.waiting.some((entry) => entry.sender === sender && entry.clock[sender] === clock[sender]);
  return deliver(isNews ? { ...informed, waiting: [...context.waiting, { sender, clock, value }] } : informed, ready);
}

/** The effects of sending a broadcast. */
export function broadcastEffects(context: CausalContext, value: unknown) {
  const { self, peers } = context;
  const clock = vectorTick(known(context, self), self);
  const entry = { sender: self, clock, value };
  const { change, emit } = deliver({ ...context, waiting: [...context.waiting, entry] });
  return { change, emit, send: { to: peers, message: { type: 'Broadcast' as const, ...entry } } };
}

export const createReceiveAction = (ready: typeof isDeliverable) =>
  act('Broadcast', (context, message) => receiveEffects(context, message, ready));

/** Actions that retransmit missing messages and discard those that all members have. */
export const stabilityActions = {
  /** Probes the members that may lack a logged message, without flooding those that are slow to answer. */
  probe: stabilityRules.act((context) => {
    const asked = context.probes === 0 ? [] : context.asked;
    const to = context.peers.filter((peer) => !asked.includes(peer) && missing(context, peer).length > 0);
    return {
      change: { asked: [...asked, ...to], probes: (context.probes + 1) % PATIENCE },
      send: { to, message: { type: 'Probe', clock: known(context, context.self) } },
    };
  }),
  answer: stabilityRules.act('Probe', (context, { from, clock }) => ({
    change: discardStableMessages(heard(context, from, clock)),
    reply: { type: 'Known', clock: known(context, context.self) },
  })),
  repeat: stabilityRules.act('Known', (context, { from, clock }) => {
    const informed = heard(context, from, clock);
    return {
      change: { ...discardStableMessages(informed), asked: context.asked.filter((member) => member !== from) },
      send: missing(informed, from),
    };
  }),
};

export const actions = {
  broadcast: act('causal.broadcast', (context, { value }) => broadcastEffects(context, value)),
  receive: createReceiveAction(isDeliverable),
  ...stabilityActions,
};
