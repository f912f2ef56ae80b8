import { fakeNote, fakeSpawn, fakeStep } from '@synod/test-support/inspector';
import { beforeEach, describe, expect, it } from 'vitest';
import { goToFirstViolation, openAtFirstViolation } from '../page/state/first-violation.ts';
import {
  beginTrace,
  cursor,
  following,
  loading,
  notifyTraceChanged,
  recording,
  seek,
  selectedRecord,
  trace,
} from '../page/state/store.ts';
import { verdicts } from '../page/state/verdicts.ts';
import type { JudgedProperty } from '../src/model/system/verdicts.ts';

const RECORDS = 10;
/** The indexes of the transition records. */
const TRANSITIONS = new Set([2, 6, 7]);

const property = (verdict: JudgedProperty['verdict'], at?: JudgedProperty['at']): JudgedProperty => ({
  name: 'a promise',
  kind: 'always',
  verdict,
  ...(at && { at }),
});

/** Loads a whole recording, without marking it as finished. */
function opened(...properties: readonly JudgedProperty[]): void {
  recording.value = { about: {}, unit: 'ms' };
  loading.value = true;
  beginTrace({});
  const records = [
    fakeSpawn('n1'),
    ...Array.from({ length: RECORDS - 1 }, (_, at) =>
      TRANSITIONS.has(at + 1) ? fakeStep('n1', 'red', at) : fakeNote('n1', ''),
    ),
  ];
  trace.value.append(records.map((record) => JSON.stringify(record)));
  notifyTraceChanged();
  verdicts.value = { properties };
}

/** Waits until the effect that opens the run has disposed of itself. */
const settled = () => new Promise<void>((resolve) => queueMicrotask(resolve));

beforeEach(() => {
  recording.value = undefined;
  loading.value = false;
  verdicts.value = undefined;
  beginTrace();
});

describe('the first violation', () => {
  it.each<[string, readonly JudgedProperty[], readonly [cursor: number, record: number] | undefined]>([
    ['the only one', [property('holds'), property('violated', [4, 6])], [6, 4]],
    ['the earliest of several', [property('violated', [7, 8]), property('violated', [2, 5])], [5, 2]],
    ['the last record', [property('violated', [9, 10])], [10, 9]],
    ['absent if all properties hold', [property('holds', [3, 4]), property('open')], undefined],
    ['absent if it has no record', [property('violated')], undefined],
    ['absent if its records have not arrived', [property('violated', [10, 12])], undefined],
    ['the transition of a step that begins with something else', [property('violated', [4, 8])], [8, 6]],
  ])('is %s', (_, properties, place) => {
    opened(...properties);
    expect(goToFirstViolation()).toBe(place !== undefined);
    expect([cursor.value, selectedRecord.value]).toEqual(place ?? [RECORDS, undefined]);
  });

  it('is selected as soon as the run has loaded', async () => {
    openAtFirstViolation();
    opened(property('violated', [4, 6]));
    expect(selectedRecord.value).toBeUndefined();
    loading.value = false;
    await settled();
    expect([cursor.value, selectedRecord.value, following.value]).toEqual([6, 4, false]);
  });

  it('is not selected if the URL or the user has already moved the cursor', async () => {
    openAtFirstViolation();
    opened(property('violated', [4, 6]));
    seek(2);
    loading.value = false;
    await settled();
    expect([cursor.value, selectedRecord.value]).toEqual([2, undefined]);
  });

  it('is selected even if the verdicts arrive after the records', async () => {
    openAtFirstViolation();
    opened();
    verdicts.value = undefined;
    loading.value = false;
    await settled();
    expect(selectedRecord.value).toBeUndefined();
    verdicts.value = { properties: [property('violated', [4, 6])] };
    await settled();
    expect([cursor.value, selectedRecord.value]).toEqual([6, 4]);
  });

  it.each([
    ['had no verdicts', undefined],
    ['had no violation', property('holds')],
  ])('is not selected in a second recording if the first one %s', async (_, first) => {
    openAtFirstViolation();
    opened(...(first ? [first] : []));
    if (!first) verdicts.value = undefined;
    loading.value = false;
    await settled();
    opened(property('violated', [4, 6]));
    loading.value = false;
    await settled();
    expect([cursor.value, selectedRecord.value]).toEqual([RECORDS, undefined]);
  });

  it('is not selected in a live run', async () => {
    openAtFirstViolation();
    beginTrace();
    trace.value.append([JSON.stringify(fakeSpawn('n1'))]);
    notifyTraceChanged();
    await settled();
    expect([cursor.value, following.value]).toEqual([1, true]);
  });
});
