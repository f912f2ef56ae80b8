/** @module-tag slow */

import { specification as gossip } from '@synod/machines/gossip';
import { specification as phi } from '@synod/machines/phi-accrual';
import { specification as swim } from '@synod/machines/swim';
import type { Specification, TraceRecord } from '@synod/protocol';
import { encodeTrace } from '@synod/protocol';
import { lessonOf, PlayedRun } from '@synod/simulator/internal';
import { expect, it } from 'vitest';
import { nodeCardFacts } from '../page/state/facts.ts';
import { topLevelStateText } from '../src/model/chart/active.ts';
import { applyRecord, emptySystem, type TracedActor } from '../src/model/system/state.ts';

/** Plays the first exercise, and returns the different values that `shown` has for a node, in their order. */
function seenAt(specification: Specification, node: string, shown: (actor: TracedActor) => string | undefined) {
  let system = emptySystem;
  const seen = new Set<string | undefined>();
  const record = (each: TraceRecord) => {
    system = applyRecord(system, JSON.parse(encodeTrace(each)));
    for (const actor of Object.values(system[node]?.actors ?? {})) seen.add(shown(actor));
  };
  new PlayedRun(specification, lessonOf(specification), { seed: 1, exercise: 0, record }).advance(5_000);
  return [...seen];
}

const factsOf = (actor: TracedActor) => Object.fromEntries(nodeCardFacts(actor));

it('a card says whom a member takes for suspect or dead', () => {
  const doubts = (actor: TracedActor) => `${factsOf(actor).suspect} ${factsOf(actor).dead}`;
  expect(seenAt(swim, 'n1', doubts)).toEqual(['– –', 'n4 –', '– n4']);
});

it("a card follows a rumor through the rumor's states", () => {
  expect(seenAt(gossip, 'n2', (actor) => `${topLevelStateText(actor.state)}: ${factsOf(actor).rumor}`)).toEqual([
    'susceptible: –',
    'infected: pizza',
    'removed: pizza',
  ]);
});

it('a card rounds a measured value', () => {
  const mean = (actor: TracedActor) => factsOf({ ...actor, context: { estimate: { meanMs: 1_000 / 3 } } })['mean ms'];
  expect(seenAt(phi, 'q1', mean)).toEqual(['333.33']);
});
