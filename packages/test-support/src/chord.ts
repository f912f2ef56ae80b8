import { specification } from '@synod/machines/chord';
import { type ChordContext, type ChordEmitted, identifierOf } from '@synod/machines/internal/chord';
import { address, type NodeView, type TraceRecord, upTo } from '@synod/protocol';
import { type Schedule, simulate } from '@synod/simulator';
import { expect } from 'vitest';
import { hasIdealFingers, idealRing, ringMembers } from '../../../machines/src/chord/verify/properties.ts';
import { churn } from '../../../machines/src/chord/verify/simulation.ts';

/** The ring of the paper's figures. */
export const PAPER_RING = [1, 8, 14, 21, 32, 38, 42, 48, 51, 56];

export const n = (id: number) => address('chord', `n${id}`);

/** A key with this identifier of 6 bits. */
export const keyAt = (id: number) =>
  `key-${upTo(999).find((index) => Number.parseInt(identifierOf(`key-${index}`, 6), 16) === id)}`;

export const RING_INPUT = {
  founders: PAPER_RING.map(n),
  ids: Object.fromEntries(upTo(63).map((id) => [`n${id}`, id])),
  bits: 6,
  listLength: 3,
};

interface Run {
  readonly nodes?: readonly number[];
  readonly input?: object;
  readonly requests?: readonly (readonly [atMs: number, node: number, type: string, fields?: object])[];
  readonly schedule?: Schedule;
  readonly seconds?: number;
  readonly trace?: (record: TraceRecord) => void;
}

/** Simulates a ring, and continues until all pointers and keys are right. */
export function simulateRing({ nodes = PAPER_RING, input, requests = [], schedule = [], seconds = 2, trace }: Run) {
  const told: ChordEmitted[] = [];
  const members = new Map<string, Pick<ChordContext, 'fingers' | 'entries'>>();
  const holds = (now: readonly NodeView[]) => {
    if (!idealRing.holds(now) || !hasIdealFingers(now)) return false;
    for (const [self, { fingers, entries }] of ringMembers(now)) members.set(self, { fingers, entries });
    return true;
  };
  const configure = () => ({
    members: nodes.map((id) => ({ address: n(id), role: 'node', input: { ...RING_INPUT, ...input } })),
    requests: requests.map(([atMs, id, type, fields]) => ({ atMs, to: n(id), event: { type, ...fields } })),
    properties: [],
    progress: { about: 'the ring is ideal', withinMs: 120_000, holds },
  });
  const { violations } = simulate(
    { ...specification, simulations: [{ ...churn, configure }] },
    {
      seconds,
      schedule,
      trace: trace ?? false,
      coverage: false,
      onEmit: (_, event) => told.push(event as ChordEmitted),
    },
  );
  expect(violations).toEqual([]);
  return { answers: told.filter(({ type }) => type !== 'range'), members };
}
