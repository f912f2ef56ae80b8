import type { Address } from '@synod/protocol';
import { fakeSpawn } from '@synod/test-support/inspector';
import { expect, it } from 'vitest';
import { applyConnection, applyRecord, emptySystem, isNodeRunning } from '../src/model/system/state.ts';

it('a node does not count as running after a crash, a stop or a disconnection', () => {
  const connected = applyConnection(emptySystem, 'n1', true);
  const started = applyRecord(connected, fakeSpawn('n1'));
  const crashed = applyRecord(started, { seq: 2, at: 2, node: 'n1', clock: {}, type: 'crash', reason: 'killed' });
  const restarted = applyRecord(crashed, fakeSpawn('n1'));
  const [actor] = Object.keys(started.n1?.actors ?? {}) as [Address];
  const stopped = applyRecord(started, { seq: 2, at: 2, node: 'n1', clock: {}, type: 'stop', actor });
  const states = [connected, started, crashed, restarted, applyConnection(restarted, 'n1', false), stopped];
  expect(states.flatMap(Object.values).map(isNodeRunning)).toEqual([true, true, false, true, false, false]);
});
