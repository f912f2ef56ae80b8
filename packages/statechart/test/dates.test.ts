import { runInNewContext } from 'node:vm';
import { afterEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { VirtualEnvironment } from '../src/ambient/environment.ts';
import { withWallClock } from '../src/ambient/wall-clock.ts';
import { withVirtualEnvironment } from '../src/ambient/within.ts';
import { isDate, isPlainDate } from '../src/base/dates.ts';
import { StorageEncoder } from '../src/values/encoder.ts';

const RealDate = Date;
class Birthday extends Date {}

afterEach(() => void vi.useRealTimers());

const descriptors = () => [
  Object.getOwnPropertyDescriptor(globalThis, 'Date'),
  Object.getOwnPropertyDescriptor(globalThis, 'Temporal'),
  ...[Temporal, Date, Date.prototype, RealDate, RealDate.prototype].map((each) =>
    Object.entries(Object.getOwnPropertyDescriptors(each)),
  ),
];

const virtually = (step: () => void) => withVirtualEnvironment(new VirtualEnvironment({ now: 0 }, 0), step);

const clocks: [string, (step: () => void) => void, number][] = [
  ["a host's clock", (step) => withWallClock(() => 7, step), 7],
  ['a virtual environment', virtually, 1_767_787_200_000],
];

test('the zone of Temporal.Now is UTC in a virtual environment', () => {
  vi.stubEnv('TZ', 'Asia/Tokyo');
  onTestFinished(() => void vi.unstubAllEnvs());
  virtually(() => expect(String(Temporal.Now.zonedDateTimeISO())).toBe('2026-01-07T12:00:00+00:00[UTC]'));
});

describe.each<[string, () => unknown]>([
  ['the real Date', () => {}],
  ['fake timers', () => vi.useFakeTimers()],
  ['setSystemTime', () => vi.setSystemTime(1_000)],
])('with %s', (_, replaceDate) => {
  test('dates are recognised, whenever and wherever they were made', () => {
    const earlier = new Date(5);
    const foreign = runInNewContext('new Date(5)');
    replaceDate();
    expect([earlier, foreign, new Date(5)].map(isPlainDate)).toEqual([true, true, true]);
    expect([isDate(new Birthday()), isPlainDate(new Birthday())]).toEqual([true, false]);
    expect([null, 5, { getTime() {} }, Object.create(null), runInNewContext('({})')].filter(isDate)).toEqual([]);
    expect(new StorageEncoder('bill', () => undefined).value([earlier], 'input')).toEqual([new Date(5)]);
  });

  test.each(clocks)('Date and Temporal.Now show the time of %s', (_, run, time) => {
    replaceDate();
    run(() => {
      const { Now } = Temporal;
      const points = [Now.instant(), Now.zonedDateTimeISO('Asia/Tokyo')].map((each) => each.epochMilliseconds);
      const date = new Date();
      expect([Date.now(), date.getTime(), ...points]).toEqual([time, time, time, time]);
      expect(Date()).toBe(String(new Date(time)));
      expect(String(Now.plainDateISO('UTC'))).toBe(new Date(time).toISOString().slice(0, 10));
    });
  });

  test.each(clocks)('a step under %s restores Date exactly, also if it throws', (_, run) => {
    replaceDate();
    const before = descriptors();
    const fail = () => {
      throw new Error(`at ${Date.now()}`);
    };
    expect(() => run(fail)).toThrow(/^at (7|1767787200000)$/);
    expect(descriptors()).toEqual(before);
  });
});
