import { streamOf } from '@synod/protocol';
import { DATA } from './data.ts';
import { randomFlow } from './flows.ts';
import { PAYLOADS, type PayloadKind } from './payloads.ts';
import { cycle, handledIn, keysOf, optionsFor, type Plan, sourceOf } from './plan.ts';
import type { Random, Rule } from './rules.ts';

const WRITES = { A: [{ action: 'a' }], B: [{ action: 'b' }] } as const;
const s0 = { ...WRITES, C: [{ target: 's2' }] };

export const READERS = {
  guard: { s0: { ...WRITES, C: [{ test: true, target: 's1' }] } },
  property: { s0: { ...WRITES, C: [{ target: 's1' }] } },
  delay: { s0, s2: { after: [{ target: 's1' }] }, group: { after: [{ target: 's0' }] } },
  input: { s0, s2: { onDone: [{ output: true, target: 's1' }], onError: [{}] } },
} satisfies Record<string, Plan['states']>;

function statesNeeding({ guards, store }: PayloadKind, random: Random): Plan['states'] {
  const needed = random.integer(0, guards.length - 1);
  const REPORT = guards.map((_, index) => ({ payload: index, target: index === needed ? 's1' : 's0' }));
  return { s0: { REPORT, ...(store !== undefined && { SET: [{ action: 'store' }] }) } };
}

/**
 * Returns a machine whose only way to `s1` needs certain data, or a certain payload.
 * So each wrong reduction changes a verdict.
 */
export function narrowPlan(seed: number): Plan {
  const random = streamOf(seed, 'narrow');
  const payload = cycle(keysOf(PAYLOADS), seed / 8);
  const hasPayload = seed % 8 === 0;
  const data = hasPayload ? 'number' : seed % 8 === 1 ? cycle(keysOf(DATA), seed / 8) : randomFlow(random);
  const readers = keysOf(READERS).filter((each) => each !== 'delay' || sourceOf({ data }) !== 'clock');
  const reader = hasPayload || random.chance(0.4) ? 'guard' : random.pick(readers);
  const states = hasPayload ? statesNeeding(PAYLOADS[payload], random) : READERS[reader];
  const rules = ['s1', 's3'].map((state): Rule => {
    const goal = { states: [state], ...(reader === 'property' && { test: true }) };
    return { name: `Never ${state}`, kind: 'always', when: goal, goal, event: 'C', bound: 0 };
  });
  const options = { maxStates: 80, outside: handledIn(states), ...optionsFor(random, data) };
  return {
    seed,
    data,
    features: reader === 'input' ? ['fake'] : [],
    payload,
    hasCases: false,
    states,
    reader,
    rules,
    options,
  };
}
