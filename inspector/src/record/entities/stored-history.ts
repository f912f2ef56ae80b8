import { ENTITY_HISTORY_PAGE, type EntityRecord, type EntityRow } from '../../model/system/one-entity.ts';
import { explainStoredRefusal } from './refusal.ts';
import { recordOf, rowOf } from './rows.ts';
import type { EntitySource, StoredStep } from './source.ts';

/** The factor on the limits for the values of a selected record. */
const RECORD_SCALE = 3;

/** Reads the page of records before the number `end`, or the newest page. One more record gives the state before it. */
export async function historyPage(source: EntitySource, id: string, end = Infinity) {
  const rows: EntityRow[] = [];
  let before: StoredStep | undefined;
  const count = ENTITY_HISTORY_PAGE + 1;
  await source.read(id, end === Infinity ? { last: count } : rangeFrom(end - count), (step) => {
    if (step.sequence < end) rows.push(rowOf(source, step, before));
    before = step;
    return step.sequence < end - 1 && rows.length < count;
  });
  return { rows: rows.slice(-ENTITY_HISTORY_PAGE), hasOlder: rows.length === count };
}

export const rangeFrom = (sequence: number) => (sequence > 0 ? { after: sequence - 1 } : {});

/** Null if the record has expired. */
export async function historyRecord(source: EntitySource, id: string, sequence: number): Promise<EntityRecord | null> {
  const steps = new Map<number, StoredStep>();
  await source.read(id, rangeFrom(sequence - 1), (step) => {
    steps.set(step.sequence, step);
    return step.sequence < sequence;
  });
  const before = steps.get(sequence - 1);
  const step = steps.get(sequence);
  return step ? recordOf(source, step, before, explainStoredRefusal(source, step, before), RECORD_SCALE) : null;
}
