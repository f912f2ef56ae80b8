import { fakeSpawn, fakeStep } from '@synod/test-support/inspector';
import { expect, it } from 'vitest';
import { packSystem, unpackSystem } from '../src/model/system/packed.ts';
import { applyRecords, emptySystem, type SystemState } from '../src/model/system/state.ts';

const system = applyRecords(emptySystem, [
  fakeSpawn('n1'),
  fakeSpawn('__proto__'),
  fakeSpawn('n2'),
  fakeStep('n2', 'green', 7),
]);
const sent = <T>(value: T): T => JSON.parse(JSON.stringify(value)) as T;

it('a system state survives packing, even with names of built-in object properties', () => {
  expect(unpackSystem(sent(packSystem(system)), new Map())).toEqual(system);
  expect(Object.keys(system)).toContain('__proto__');
});

it('equal charts are shared between actors and between successive states', () => {
  const chartCache = new Map();
  const [first, second] = [0, 1].map(() => unpackSystem(sent(packSystem(system)), chartCache)) as [
    SystemState,
    SystemState,
  ];
  expect(packSystem(system).charts).toHaveLength(1);
  expect(second.n1?.actors['light@n1']?.chart).toBe(first.n2?.actors['light@n2']?.chart);
});
