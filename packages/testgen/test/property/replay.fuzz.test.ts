import { damagedText, damagedValue, fuzzRuns } from '@synod/test-support/fuzz';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { describeStimulus } from '../../src/play/play.ts';
import type { PropertyRun } from '../../src/random/replay.ts';
import { parseSavedRun } from '../../src/saved/file.ts';
import { encodeReplayValue } from '../../src/values/encode.ts';

const input = [1n, new Map([[1, 2]]), new Set([1]), /a/, new URL('https://example.com'), new Error('no'), new Date(0)];
const file = {
  format: 'synod-property-replay',
  version: 1,
  module: './door.ts',
  machine: 'door',
  seed: 1,
  path: '0',
  real: false,
  broken: { property: 'shut', kind: 'always', message: 'it is open' },
  input: encodeReplayValue(input),
  steps: [{ send: { type: 'OPEN' } }, { wait: 5 }, { done: 'motor' }, { relay: 'sensor', event: { type: 'BLOCKED' } }],
};

it('a damaged property replay is either parsed or rejected with an error code', () => {
  const sound = JSON.stringify(file);
  expect(parseSavedRun(sound).input).toEqual(input);
  const damaged = fc.oneof(
    damagedText(sound),
    damagedValue(file).map((value) => JSON.stringify(value)),
  );
  const property = fc.property(damaged, (text) => {
    try {
      (parseSavedRun(text) as PropertyRun).steps.map(describeStimulus);
    } catch (error) {
      expect(error, String(error)).toHaveProperty(
        'code',
        expect.stringMatching(/^(PROPERTY_REPLAY_INVALID|REPLAY_VERSION)$/),
      );
    }
  });
  fc.assert(property, fuzzRuns(1_000));
});
