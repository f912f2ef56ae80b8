import { type CheckConfiguration, upTo } from '@synod/protocol';
import { expect, it } from 'vitest';
import { createMachine } from 'xstate';
import { check } from '../src/index.ts';
import { toyProtocol } from './toy-protocol.ts';

const waiting = { initial: 'armed', states: { armed: { after: { 1: 'fired' } }, fired: {} } };
const states = Object.fromEntries(upTo(10).map((index) => [`t${index}`, waiting]));
const clock = toyProtocol({ name: 'clock', machine: createMachine({ type: 'parallel', states }), messages: {} });

/** Each combination of the two actors' states occurs before, during and after a partition. */
const countStates = (timerMayFire: NonNullable<CheckConfiguration['timerMayFire']>): number =>
  check(
    {
      members: [
        { address: 'clock@a', role: 'clock' },
        { address: 'clock@b', role: 'clock' },
      ],
      faults: { partitions: 1 },
      properties: [],
      timerMayFire,
    },
    { clock },
  ).distinct;

it('timerMayFire decides separately for each of many timers', () => {
  expect(countStates(({ id }) => /t[19]\./.test(id))).toBe(3 * 2 ** 4);
});

it('timerMayFire is asked again when only the network has changed', () => {
  expect(countStates(({ id }, _, network) => id.includes('t1.') && !network.connected('a', 'b'))).toBe(1 + 4 + 4);
});
