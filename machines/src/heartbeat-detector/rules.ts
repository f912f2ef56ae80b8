import { type Address, rulesFor } from '@synod/protocol';
import type { DetectorContext, DetectorInput } from './context.ts';
import type { DetectorEvent, DetectorMessage } from './messages.ts';
import { LATE_MS } from './standstill.ts';

/** The events that a detector emits about the monitored process. */
export interface DetectorEmitted {
  readonly type: 'suspected' | 'trusted' | 'failed';
  readonly process: Address;
}

export const { types, guard, act, delay } = rulesFor<{
  context: DetectorContext;
  event: DetectorEvent;
  input: DetectorInput;
  message: DetectorMessage;
  emitted: DetectorEmitted;
}>();

/** This detector and enough of the others suspect the process. */
export const hasQuorum = ({ sources, quorum }: DetectorContext): boolean => sources.length + 1 >= quorum;

/** Suspicions about an earlier incarnation do not count for this one. */
const sourcesIn = (context: DetectorContext, life: number): readonly Address[] =>
  life > context.life ? [] : context.sources;

export const delays = {
  timeout: delay(({ timeoutMs }) => timeoutMs),
  /** The interval at which a Suspicion is repeated, to make up for a lost Suspicion or Withdrawal. */
  suspicionInterval: delay(({ timeoutMs }) => timeoutMs),
};

export const guards = {
  /** A heartbeat of the monitored process that is not from an earlier incarnation. */
  isFresh: guard('Heartbeat', ({ watched, life }, event) => event.from === watched && event.life >= life),
  /**
   * A heartbeat of the suspected incarnation proves the suspicion wrong.
   * One of a later incarnation shows that it was right.
   */
  isFreshMistake: guard(
    'Heartbeat',
    ({ watched, life, suspectedLife }, event) =>
      event.from === watched && event.life >= life && (suspectedLife === 0 || event.life === suspectedLife),
  ),
  /**
   * Whether the heartbeat is from the monitored process, in any incarnation. A lower incarnation number after the
   * higher one timed out means that the process lost its disk.
   */
  isBack: guard('Heartbeat', ({ watched }, event) => event.from === watched),
  /** Whether the timer fired more than `LATE_MS` late, which means that the detector itself was paused. */
  stoodStill: guard(({ lastAt, timeoutMs }, { at }) => lastAt !== null && at > lastAt + timeoutMs + LATE_MS),
  /**
   * Whether the message is from a peer detector and about the current or a later incarnation.
   * Excludes an incarnation that was suspected before the process came back with a lower number.
   */
  concerns: guard(
    ['Suspicion', 'Withdrawal'],
    ({ others, life, suspectedLife }, event) =>
      others.includes(event.from) && (event.life === life || event.life > Math.max(life, suspectedLife)),
  ),
  /** Whether a peer detector suspects an earlier incarnation because it has not seen the current one. */
  isOutdated: guard('Suspicion', ({ others, life }, event) => others.includes(event.from) && event.life < life),
  hasQuorum: guard(hasQuorum),
  lacksQuorum: guard((context) => !hasQuorum(context)),
};

export const actions = {
  /**
   * Clears the peers' suspicions, whose withdrawals may have been lost.
   * A peer that still suspects the process repeats its message.
   */
  hear: act('Heartbeat', (_, { life, at }) => ({ change: { life, sources: [], lastAt: at } })),
  /** Restarts the timeout after a stall, but only once, so that crashes are detected even if timers are always late. */
  countAnew: act(() => ({ change: { lastAt: null } })),

  /** Suspects the process after a timeout. */
  suspect: act(({ life, others, watched }) => ({
    change: { suspectedLife: life },
    send: { to: others, message: { type: 'Suspicion', life } },
    emit: { type: 'suspected', process: watched },
  })),
  suspectAgain: act(({ life, others }) => ({ send: { to: others, message: { type: 'Suspicion', life } } })),
  /** The suspicion was wrong, so the timeout grows. */
  learnFromMistake: act(({ timeoutMs, incrementMs, maxTimeoutMs, mistakes }) => ({
    change: { timeoutMs: Math.min(maxTimeoutMs, timeoutMs + incrementMs), mistakes: mistakes + 1 },
  })),
  trust: act(({ life, others, watched }) => ({
    send: { to: others, message: { type: 'Withdrawal', life } },
    emit: { type: 'trusted', process: watched },
  })),

  /** Counts a peer's suspicion, once per peer. */
  count: act('Suspicion', (context, { life, from }) => {
    const others = sourcesIn(context, life).filter((source) => source !== from);
    return { change: { life, sources: [...others, from].sort() } };
  }),
  discount: act('Withdrawal', (context, { life, from }) => ({
    change: { life, sources: sourcesIn(context, life).filter((source) => source !== from) },
  })),
  answerWithdrawal: act('Suspicion', ({ life }) => ({ reply: { type: 'Withdrawal', life } })),

  announceSuspected: act(({ watched }) => ({ emit: { type: 'suspected', process: watched } })),
  announceFailed: act(({ watched }) => ({ emit: { type: 'failed', process: watched } })),
};
