import {
  type CheckConfiguration,
  defineSpecification,
  type Member,
  type NodeView,
  type Property,
  replacing,
} from '@synod/protocol';
import { describeFirstPair } from '../../_shared/evidence.ts';
import { general, guard } from '../machine.ts';
import { lessonWith } from './lesson.ts';

/** The protocol parameters that the generals agreed on beforehand. */
export interface AttackPlan {
  readonly messengers: number;
  /** How many messengers must reach each general for him to attack. Default: all that are meant for him. */
  readonly needs?: { readonly A: number; readonly B: number };
}

const bothAttack = (nodes: readonly NodeView[]) => nodes.every(({ value }) => value === 'attacking');

const properties: readonly Property[] = [
  {
    name: 'Agreement',
    about: 'Either both generals attack, or neither does.',
    source: 'the generals paradox: no general attacks alone',
    kind: 'always',
    holds: (nodes) => !['attacking', 'staying'].every((state) => nodes.some(({ value }) => value === state)),
    evidence: (nodes) =>
      describeFirstPair(
        nodes,
        (one, other) =>
          one.value === 'attacking' && `${one.node} attacks alone, while ${other.node} stays in the camp.`,
      ),
  },
  {
    name: 'Attack',
    about: 'In some run, both generals attack.',
    source: 'the generals paradox: together they win',
    kind: 'sometimes',
    holds: bothAttack,
  },
];

const generals = ({ messengers, needs }: AttackPlan): readonly Member[] =>
  (['A', 'B'] as const).map((node) => ({
    address: `general@${node}`,
    role: 'general',
    stable: true,
    input: { peer: node === 'A' ? 'B' : 'A', isFirst: node === 'A', messengers, ...(needs && { needs: needs[node] }) },
  }));

/** A night in which at most `captures` messengers are captured. All others arrive before dawn. */
export const attackConfiguration = (plan: AttackPlan, captures: number): CheckConfiguration => ({
  members: generals(plan),
  properties,
  faults: { drops: captures },
  timerMayFire: (_timer, _members, { inFlight }) => inFlight.length === 0,
});

const TWO = { default: 2, min: 2, max: 2 };
const PLAN = { messengers: 4 };

/** The protocol's roles, properties, models and mutants, for the checker and the simulator. */
export const specification = defineSpecification({
  name: 'two-generals',
  title: 'Two generals',
  roles: { general },
  properties,
  models: [
    {
      name: 'safe-valley',
      about: 'All four messengers arrive, and both generals attack.',
      nodes: TWO,
      configure: () => attackConfiguration(PLAN, 0),
      expected: [{ nodes: 2, distinct: 8, depth: 7 }],
    },
    {
      name: 'capture',
      about: 'One of four messengers may be captured. A general then attacks alone, which no protocol can prevent.',
      nodes: TWO,
      configure: () => attackConfiguration(PLAN, 1),
      expected: [{ nodes: 2, distinct: 24, depth: 7, violates: ['Agreement'] }],
    },
  ],
  simulations: [
    {
      name: 'night',
      about: 'The generals exchange four messengers and decide at dawn.',
      nodes: TWO,
      configure: () => ({
        members: generals(PLAN),
        progress: { about: 'both generals attack', withinMs: 2_000, holds: bothAttack },
      }),
    },
  ],
  lesson: lessonWith(generals(PLAN)),
  mutants: [
    {
      name: 'awaits-confirmation',
      mistake: 'A general attacks only if his own last messenger was confirmed, but nobody confirms the last of all.',
      source: 'the generals paradox',
      role: 'general',
      mutate: replacing({
        isConvinced: guard(({ isFirst, received, messengers }) => 2 * received - (isFirst ? 0 : 1) === messengers),
      }),
    },
  ],
});
