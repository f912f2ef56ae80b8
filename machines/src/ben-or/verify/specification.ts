import { defineSpecification, replacing, upTo } from '@synod/protocol';
import type { Simulation } from '@synod/protocol/internal/verify';
import { benOr } from '../machine.ts';
import { act, guard, guards, withProposal } from '../rules.ts';
import { consensusCluster, splitInitialValues } from './cluster.ts';
import { lesson } from './lesson.ts';
import { models } from './model.ts';
import { processesOf, safety } from './properties.ts';

/** A single consensus ends too quickly to be hit by faults, so the simulation runs a series. */
const series: Simulation = {
  name: 'series',
  about: 'Ten times, three seconds apart, the processes start with different values and agree on one.',
  nodes: { default: 3, min: 1, max: 9 },
  clients: { default: 0, min: 0, max: 0 },
  configure: ({ nodes }) => {
    const all = upTo(10).map((number) => consensusCluster(splitInitialValues(nodes), 'random', `consensus${number}`));
    return {
      members: all.flatMap(({ members }) => members),
      requests: all.flatMap(({ requests }, index) => requests.map((each) => ({ ...each, atMs: index * 3_000 }))),
      properties: safety,
      progress: {
        about: 'every process that has begun a round decides',
        withinMs: 30_000,
        holds: (now) => processesOf(now).every(({ context }) => context.round === 0 || context.decision !== null),
      },
    };
  },
};

const common = { role: 'process', violates: ['Agreement'] };

/** The protocol's roles, properties, models and mutants, for the checker and the simulator. */
export const specification = defineSpecification({
  name: 'ben-or',
  title: "Ben-Or's randomised consensus",
  roles: { process: benOr },
  models,
  simulations: [series],
  lesson,
  mutants: [
    {
      ...common,
      name: 'proposes-without-majority',
      mistake:
        'A process proposes its own value, even if no majority reports it. It should then propose “?”, which means no value.',
      source: 'step 2',
      mutate: replacing({ propose: act((process) => ({ change: withProposal(process, process.x) })) }),
    },
    {
      ...common,
      name: 'ignores-proposal',
      mistake: 'A process that cannot decide tosses its coin, although it has seen a proposal of a value.',
      source: 'step 3 (a)',
      mutate: replacing({ oneProposes: guard(() => false) }),
    },
    {
      ...common,
      name: 'decides-on-one',
      mistake: 'A process decides on one proposal of a value, which the others may not see.',
      source: 'step 3 (b)',
      mutate: replacing({ moreThanTPropose: guards.oneProposes }),
    },
  ],
});
