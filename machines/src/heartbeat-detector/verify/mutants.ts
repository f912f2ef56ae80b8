import { forgetting, replacing } from '@synod/protocol';
import type { Mutant } from '@synod/protocol/internal/verify';
import { act, guard } from '../rules.ts';
import { ALL_DETECT_FAILURE_GOAL, ALL_TRUST_GOAL } from './simulation.ts';

// Mutants that change one action or one guard each.

export const detectorMutants: readonly Mutant[] = [
  {
    name: 'never-waits-longer',
    mistake: 'A mistake does not increase the timeout.',
    source: 'Chandra and Toueg: without it the detector is not eventually accurate',
    role: 'detector',
    mutate: replacing({ learnFromMistake: act(({ mistakes }) => ({ change: { mistakes: mistakes + 1 } })) }),
    violates: ['Eventual Strong Accuracy', 'Mistakes Teach'],
    check: { model: 'accuracy' },
  },
  {
    name: 'counts-twice',
    mistake: 'A detector that reports its suspicion twice counts as two sources.',
    source: 'several sources are several different ones',
    role: 'detector',
    mutate: replacing({
      count: act('Suspicion', ({ sources }, { life, from }) => ({ change: { life, sources: [...sources, from] } })),
    }),
    violates: ['Different Sources'],
    check: { model: 'accuracy' },
  },
  {
    name: 'fails-alone',
    mistake: 'The suspicion of a single detector is enough to consider the process failed.',
    source: 'failed is what several sources confirm',
    role: 'detector',
    mutate: replacing({ hasQuorum: guard(() => true), lacksQuorum: guard(() => false) }),
    violates: ['Confirmed'],
    check: { model: 'accuracy' },
  },
  {
    name: 'keeps-suspicion-to-itself',
    mistake: 'A detector does not report its suspicion to the others.',
    source: 'otherwise no detector reports the process as failed',
    role: 'detector',
    mutate: replacing({
      suspect: act(({ life }) => ({ change: { suspectedLife: life } })),
      suspectAgain: act(() => ({})),
    }),
    violates: ['Strong Completeness'],
    check: { model: 'completeness' },
  },
  {
    name: 'says-it-once',
    mistake: 'A detector reports its suspicion only once. If the message is lost, the others wait for it forever.',
    source: 'Chandra and Toueg, strong completeness, where channels lose messages',
    role: 'detector',
    mutate: replacing({ suspectAgain: act(() => ({})) }),
    violates: ['Eventually Perfect', ALL_DETECT_FAILURE_GOAL],
    check: { model: 'eventually-perfect' },
    simulate: { simulation: 'gone', nodes: 3, faults: ['drop:high'], seeds: 20, seconds: 30 },
  },
  {
    name: 'stays-failed',
    mistake: 'A process stays failed although the other detectors have withdrawn their suspicions.',
    source: 'failed is what several sources confirm',
    role: 'detector',
    mutate: replacing({ lacksQuorum: guard(() => false) }),
    violates: ['Confirmed'],
    check: { model: 'accuracy' },
  },
  {
    name: 'heeds-the-dead',
    mistake: 'The process loses its incarnation in a crash, so its heartbeats after a restart look like old ones.',
    source: 'Aguilera, Chen and Toueg (1998): crash-recovery detectors distinguish the incarnations of a process',
    role: 'heart',
    mutate: forgetting('life'),
    violates: ['A later life is heard of', 'Eventual Strong Accuracy'],
    check: { model: 'crash' },
  },
  {
    name: 'trusts-no-more',
    mistake: 'A heartbeat does not clear a suspicion: a suspected process stays suspected until it restarts.',
    source: 'Chandra and Toueg: ◇P may be wrong for a finite time, and must eventually be right',
    role: 'detector',
    mutate: replacing({
      isFreshMistake: guard(() => false),
      isBack: guard(
        'Heartbeat',
        ({ watched, suspectedLife }, { from, life }) => from === watched && life > suspectedLife,
      ),
    }),
    violates: [ALL_TRUST_GOAL, 'Eventually Perfect'],
    check: { model: 'eventually-perfect' },
    simulate: { simulation: 'watch', nodes: 3, faults: ['crash', 'pause', 'partition:high'], seeds: 40, seconds: 60 },
  },
];
