import { address, type Lesson, upTo } from '@synod/protocol';
import type { ExerciseStep, PlayedCluster } from '@synod/protocol/internal/verify';
import { areIn, inState } from '../../_shared/lesson.ts';
import { rumorStageOrder } from './properties.ts';

const NODES = upTo(6).map((index) => `n${index}`);
/** A cycle is long enough for a rumor and its feedback. */
const input = { peers: NODES, k: 3, cycleMs: 250 };
const rumor = { type: 'rumor.start', update: 'pizza' };

const start = {
  text: 'Press Start a rumor at n1.',
  act: ({ request }) => request('Start a rumor', 'n1'),
} satisfies ExerciseStep;

const hasDiedOut = (cluster: PlayedCluster): boolean =>
  inState(cluster, 'infected').length === 0 && inState(cluster, 'removed').length > NODES.length / 2;

/** One rumor, with push, feedback and a counter: Demers et al. §1.4. */
export const lesson: Lesson = {
  about:
    'In each cycle, an infected node tells the rumor to a random other node. After three in a row that knew it already, it loses interest.',
  members: NODES.map((node) => ({ address: address('gossip', node), role: 'rumor', input })),
  properties: [rumorStageOrder],
  latencyMs: 100,
  requests: [
    {
      to: 'gossip@n1',
      label: 'Start a rumor',
      event: rumor,
      editable: 'update',
      times: 'always',
    },
  ],
  exercises: [
    {
      title: 'Start a rumor',
      steps: [start],
      outcome: {
        text: 'Each node that hears it tells others, so the number of infected nodes can double in a cycle. Once most know it, the contacts are in vain and the nodes become removed. The rumor dies out by itself.',
        when: hasDiedOut,
      },
    },
    {
      title: 'Kill the source',
      steps: [
        start,
        {
          text: 'Kill n1 as soon as a second node is infected.',
          when: (cluster) => inState(cluster, 'infected').length > 1,
          act: ({ kill }) => kill('n1'),
        },
      ],
      outcome: {
        text: 'The rumor still reaches most nodes. No node is special: whoever has heard it passes it on.',
        when: ({ emitted }) => emitted.filter(({ event }) => event.type === 'rumorHeard').length > NODES.length / 2,
      },
    },
    {
      title: 'Let a node miss the rumor',
      steps: [
        { text: 'Press Isolate at n6.', act: ({ partition }) => partition([['n6']]) },
        { ...start, afterMs: 100 },
        { text: 'Press Heal when no node is infected any more.', when: hasDiedOut, act: ({ heal }) => heal() },
      ],
      outcome: {
        text: 'n6 stays susceptible, because nobody spreads the rumor any more. This is why real systems also compare their data from time to time (anti-entropy).',
        afterMs: 500,
        when: (cluster) => hasDiedOut(cluster) && areIn(cluster, 'susceptible', ['n6']),
      },
    },
  ],
};
