import { sendToActor } from '@synod/protocol';
import { expect, it } from 'vitest';
import { createMachine } from 'xstate';
import { replayRun } from '../../src/findings/replay.ts';

it('a repeated run shows and judges the message in flight, not the one that its step names', () => {
  const sender = createMachine({ entry: sendToActor('r@b', { type: 'N', n: 1 }) as never });
  const run = { property: 'Never', steps: [{ on: 'r@b', from: 's@a', deliver: { type: 'N', n: 2 } }] };
  const forbidding = (n: number) =>
    replayRun(sender, run, {
      deploy: [{ address: 's@a' }, { address: 'r@b', machine: createMachine({}) }],
      properties: [{ name: 'Never', kind: 'step', holds: (_, __, step) => Object(step).send?.n !== n }],
    });
  expect(forbidding(2)).toBeUndefined();
  expect(forbidding(1)?.steps).toMatchObject([{ deliver: { n: 1 } }]);
});
