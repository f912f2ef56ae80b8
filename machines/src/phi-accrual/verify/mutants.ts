import { forgetting, type Received, replacing } from '@synod/protocol';
import type { Mutant } from '@synod/protocol/internal/verify';
import type { PhiContext } from '../context.ts';
import type { Heartbeat } from '../messages.ts';
import { estimateOf } from '../phi.ts';
import { act, guard, recordInterval } from '../rules.ts';
import { ALL_TRUST_GOAL } from './simulation.ts';

// Mutants that change one action, one guard or one delay each.

const sampling = (rule: (context: PhiContext, event: Received<Heartbeat>) => Partial<PhiContext>) =>
  replacing({
    sample: act('Heartbeat', (context, event) => ({ change: { passed: null, ...rule(context, event) } })),
  });

const next = ({ intervals, lastAt, settings }: PhiContext, at: number, maxIntervalMs = settings.maxIntervalMs) =>
  lastAt === null || at - lastAt > maxIntervalMs ? intervals : [...intervals, Math.max(0, at - lastAt)];

const troubled = { simulation: 'watch', nodes: 3, faults: ['crash', 'drop', 'delay', 'pause'], seeds: 20, seconds: 60 };

export const phiMutants: readonly Mutant[] = [
  {
    name: 'keeps-all',
    mistake:
      'Every heartbeat adds an interval to the window, which starts with two guesses. Until the time settledAt, it should add none, and then it should replace the oldest.',
    source: 'Hayashibara et al.: a window of fixed size',
    role: 'detector',
    mutate: sampling((context, { at, life }) => {
      const intervals = next(context, at);
      return { lastAt: at, life, intervals, estimate: estimateOf(intervals, context.settings.minDeviationMs) };
    }),
    violates: ['Bounded Window'],
    check: { model: 'crash', nodes: 1 },
  },
  {
    name: 'no-least-deviation',
    mistake: 'The standard deviation has no lower limit, so it can reach 0 for a very regular process.',
    source: 'Akka, min-std-deviation: else the first small delay is a certainty',
    role: 'detector',
    mutate: sampling((context, { at, life }) => {
      const intervals = next(context, at).slice(-context.settings.windowSize);
      return { lastAt: at, life, intervals, estimate: estimateOf(intervals, 1e-9) };
    }),
    violates: ['Sound Estimate'],
    check: { model: 'crash', nodes: 1 },
    simulate: troubled,
  },
  {
    name: 'learns-from-outages',
    mistake:
      'A network outage is counted as a heartbeat interval. One such sample blinds the detector for a whole window.',
    source: 'Cassandra, fd_max_interval_ms; Akka samples no interval that ended a suspicion',
    role: 'detector',
    mutate: sampling((context, { at, life }) => {
      const { windowSize, minDeviationMs } = context.settings;
      const intervals = next(context, at, Number.POSITIVE_INFINITY).slice(-windowSize);
      return { lastAt: at, life, intervals, estimate: estimateOf(intervals, minDeviationMs) };
    }),
    violates: ['No Outage in the Window', ALL_TRUST_GOAL],
    simulate: { ...troubled, faults: ['partition:high', 'drop:high'], seeds: 40 },
  },
  {
    name: 'learns-from-backlogs',
    mistake:
      'Heartbeats that queued up while the detector was paused are counted as samples. They arrive all at once, so the next one seems late.',
    source: 'a pause of the detector must not make it suspect a live process',
    role: 'detector',
    mutate: sampling((context, event) => recordInterval({ ...context, settledAt: Number.NEGATIVE_INFINITY }, event)),
    violates: ['No Backlog in the Window'],
    simulate: { ...troubled, faults: ['pause'] },
  },
  {
    name: 'forgets-what-it-suspects',
    mistake: 'φ is reported as 0 for a process that never sent a heartbeat, even if it is suspected.',
    source: 'the reported φ must agree with the state of the detector',
    role: 'detector',
    mutate: replacing({ suspect: act(({ watched }) => ({ emit: { type: 'suspected', process: watched } })) }),
    violates: ['Answers Agree'],
    check: { model: 'completeness', nodes: 1 },
  },
  {
    name: 'heeds-old-lives',
    mistake: 'A heartbeat from before a restart of the process is counted.',
    source: 'a late message of a process that has started again',
    role: 'detector',
    mutate: replacing({ isFresh: guard(() => true) }),
    violates: ['Lives Only Grow'],
    check: { model: 'crash', nodes: 1 },
  },
  {
    name: 'forgets-its-life',
    mistake: 'The process loses its incarnation in a crash, so its heartbeats after a restart look like old ones.',
    source: 'Hayashibara et al.: the time that it was down is no interval',
    role: 'heart',
    mutate: forgetting('life'),
    violates: ['It is trusted again in a later life'],
    check: { model: 'crash', nodes: 1 },
  },
];
