import { formatExactTime } from '../../../src/model/time-text.ts';
import { recordTime } from '../../state/app-runs.ts';
import { recording, selectRecord } from '../../state/store.ts';

/** A button that goes to a record. Its text defaults to the record's time. */
export function RecordLink({ index, text }: { index: number; text?: string }) {
  const shown = text ?? formatExactTime(recordTime(index), recording.value?.unit);
  return (
    <button type="button" aria-label={`${shown}: go to record ${index + 1}`} onClick={() => selectRecord(index)}>
      {shown}
    </button>
  );
}
