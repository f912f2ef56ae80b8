import { expect, onTestFinished, test, vi } from 'vitest';
import { TEMPORAL_TYPES, temporalFrom, temporalOn, temporalTypeOf } from '../src/base/temporal.ts';
import { isSame } from '../src/values/context-parts.ts';
import { StorageDecoder } from '../src/values/decoder.ts';
import { StorageEncoder } from '../src/values/encoder.ts';

const encode = (value: unknown) => new StorageEncoder('m', () => undefined).value(value, 'context');

test('each type of Temporal is known', () => {
  expect(Object.getOwnPropertyNames(Temporal).sort()).toEqual([...TEMPORAL_TYPES, 'Now'].sort());
  expect(TEMPORAL_TYPES.map((type) => temporalTypeOf(temporalOn(type, '2030-01-01', 1)))).toEqual(TEMPORAL_TYPES);
});

test('a value passes through a platform without Temporal', () => {
  const stored = encode([Temporal.PlainDate.from('2030-01-01')]);
  vi.stubGlobal('Temporal', undefined);
  onTestFinished(() => void vi.unstubAllGlobals());
  const decoded = new StorageDecoder().value(stored, []);
  expect([JSON.stringify(decoded), encode(decoded)]).toEqual(['["2030-01-01"]', stored]);
});

test('a ZonedDateTime keeps its instant if the rules of its zone have changed', () => {
  const restored = temporalFrom('ZonedDateTime', '2030-07-01T10:00:00+05:00[Europe/Berlin]');
  expect(String(restored)).toBe('2030-07-01T07:00:00+02:00[Europe/Berlin]');
});

test.each([
  ['Now', ''],
  ['constructor', ''],
  ['Instant', 'soon'],
  ['Duration', { hours: 1 }],
])('the damaged value %s %j is refused', (type, text) => {
  expect(() => temporalFrom(type, text)).toThrow();
});

test('a migration can tell values apart', () => {
  const [a, again, b] = ['2030-01-01', '2030-01-01', '2030-01-02'].map((text) => Temporal.PlainDate.from(text));
  expect([isSame(a, again), isSame(a, b), isSame({}, a)]).toEqual([true, false, false]);
});
