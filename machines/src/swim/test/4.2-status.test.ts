import { describe, expect, it } from 'vitest';
import { claim, type Member, member, ping } from './support.ts';

const hearing = (status: 'alive' | 'suspect' | 'left') => () => member().receive('n3', ping([claim(status, 'n2', 1)]));

/** Observers that see n2 in each state. All but the first know its incarnation 1. */
const OBSERVERS = {
  unknown: () => member().findDead('n2').fire('retention/n2'),
  alive: hearing('alive'),
  suspect: hearing('suspect'),
  dead: () => member().findDead('n2', 1),
  left: hearing('left'),
};

const TIMERS: Record<string, string[]> = { suspect: ['suspicion/n2'], dead: ['retention/n2'], left: ['retention/n2'] };

function stateOf(observer: Member): string {
  const state = observer.status('n2') ?? 'unknown';
  expect([...observer.timers.keys()].filter((id) => id.endsWith('/n2'))).toEqual(TIMERS[state] ?? []);
  expect(observer.context.suspicions.has('n2')).toBe(state === 'suspect');
  expect(observer.context.size).toBe(state === 'alive' || state === 'suspect' ? 4 : 3);
  return state;
}

describe('§4.2 the status chart', () => {
  it.each([
    ['unknown', 'alive', 'alive alive alive'],
    ['unknown', 'suspect', 'suspect suspect suspect'],
    ['unknown', 'dead', 'unknown unknown unknown'],
    ['unknown', 'left', 'unknown unknown unknown'],
    ['alive', 'alive', 'alive alive alive'],
    ['alive', 'suspect', 'alive suspect suspect'],
    ['alive', 'dead', 'alive suspect suspect'],
    ['alive', 'left', 'alive left left'],
    ['suspect', 'alive', 'suspect suspect alive'],
    ['suspect', 'suspect', 'suspect suspect suspect'],
    ['suspect', 'dead', 'suspect suspect suspect'],
    ['suspect', 'left', 'suspect left left'],
    ['dead', 'alive', 'dead dead alive'],
    ['dead', 'suspect', 'dead dead suspect'],
    ['dead', 'dead', 'dead dead suspect'],
    ['dead', 'left', 'dead left left'],
    ['left', 'alive', 'left left alive'],
    ['left', 'suspect', 'left left suspect'],
    ['left', 'dead', 'left left suspect'],
    ['left', 'left', 'left left left'],
  ] as const)('in %s, a claim "%s" of a lower, equal and higher incarnation leads to: %s', (state, said, expected) => {
    const after = [0, 1, 2].map((incarnation) =>
      OBSERVERS[state]().receive('n3', ping([claim(said, 'n2', incarnation)])),
    );
    expect(after.map(stateOf).join(' ')).toBe(expected);
  });

  it.each(['dead', 'left'] as const)('goes from %s to unknown when the retention ends', (state) => {
    expect(stateOf(OBSERVERS[state]().fire('retention/n2'))).toBe('unknown');
  });
});
