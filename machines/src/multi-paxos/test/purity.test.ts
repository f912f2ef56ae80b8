/** @module-tag slow */

import { createEngine, step } from '@synod/statechart';
import { describe, expect, it } from 'vitest';
import type { StateMachine } from '../../_shared/replicated/index.ts';
import { replicaMachine } from '../machine.ts';
import { play } from './random-schedules.ts';
import { journal, type Outcome, protocol, type Snapshot } from './support.ts';

// A machine is a pure function, so that a host can fork, replay and compare states.

const text = ({ value, context }: Snapshot) => JSON.stringify([value, context]);

/** Freezes a value and all that it holds. */
function freeze(value: unknown): void {
  if (typeof value !== 'object' || value === null || Object.isFrozen(value)) return;
  Object.freeze(value);
  for (const inner of Object.values(value)) freeze(inner);
}

type Recorded = Required<Pick<Outcome, 'stepped' | 'effects'>> & { readonly before: string; readonly after: string };

/** Records random schedules, and deep-freezes all their states and events. */
function record(): Recorded[] {
  const recorded: Recorded[] = [];
  for (const seed of [1, 2, 3, 4, 5, 6, 7, 8]) {
    play(seed, 150, {
      maxEntries: 2,
      watch: ({ snapshot }, { stepped, effects }) => {
        freeze(snapshot.context);
        freeze(effects);
        if (stepped) recorded.push({ stepped, effects, before: text(stepped.snapshot), after: text(snapshot) });
      },
    });
  }
  return recorded;
}

describe('a replica is a pure function of its state and an event', () => {
  const recorded = record();

  it('does not mutate its frozen inputs', () => {
    expect(recorded.length).toBeGreaterThan(400);
    for (const { stepped, before } of recorded) expect(text(stepped.snapshot)).toBe(before);
  });

  it.each([
    ['the same chart', createEngine(protocol.machine)],
    ['another one', createEngine(replicaMachine(journal as unknown as StateMachine))],
  ] as const)('produces the same state and effects again, in %s, in whatever order', (_, again) => {
    for (const { stepped, effects, after } of recorded.toReversed()) {
      const result = step(again, stepped.snapshot as never, stepped.event);
      expect(text(result.snapshot)).toBe(after);
      expect(result.effects).toEqual(effects);
    }
  });
});
