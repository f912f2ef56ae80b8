import type { TOOLS } from './compare.ts';
import { type Plan, type Rule, STATUSES } from './plan.ts';

const RULE: Rule = {
  name: 'Never s1',
  kind: 'always',
  when: { states: ['s0', 's1'] },
  goal: { states: ['s1'] },
  event: 'ASK',
  bound: 0,
};

const NEVER_S1: Plan = {
  seed: 1,
  data: 'number',
  features: [],
  root: {},
  states: { s0: {}, s1: {} },
  rules: [RULE],
  options: {},
};

/** Small machines for faults that CHECK.md lists under "Limits". */
export const KNOWN_MISSES: readonly (readonly [tool: keyof typeof TOOLS, title: string, plan: Plan])[] = [
  [
    'check',
    'finds a value for each guard of an event without cases',
    {
      ...NEVER_S1,
      infersStatuses: true,
      root: { REPORT: STATUSES.map((status) => ({ status, target: status === 'disputed' ? '.s1' : '.s0' })) },
    },
  ],
];

/** Whether a random machine has an ingredient of `KNOWN_MISSES`. `sim` shares the state key of `check`. */
export const isKnownMiss = (tool: string, { data }: Plan): boolean =>
  tool !== 'property' && data === 'function from a factory';

export const isKnownFalseAlarm = (fault: string, { features }: Plan): boolean =>
  fault.startsWith('false alarm') && features.includes('helper');
