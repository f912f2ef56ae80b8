import type { StateMachine } from '@synod/machines/raft';
import { keepingDates, unpackText } from '@synod/runtime/internal';
import { Packr } from 'msgpackr';
import * as v from 'valibot';

/** Size of a snapshot part in bytes. */
const PART_BYTES = 262_144;

// With `useRecords`, plain objects and Maps keep their types when decoded, as in the runtime's storage.
const packr = keepingDates(
  new Packr({ useRecords: true, moreTypes: true, useBigIntExtension: true, copyBuffers: true }),
);

/** Snapshots of plain data, Maps, Sets, Dates, bigints and bytes. `received` is applied to each restored state. */
export const packedSnapshots = <State>(
  received: (state: State) => State,
): NonNullable<StateMachine<State>['snapshots']> => ({
  save(state) {
    const bytes = packr.pack(state);
    const parts: Uint8Array[] = [];
    for (let at = 0; at < bytes.length; at += PART_BYTES)
      parts.push(new Uint8Array(bytes.subarray(at, at + PART_BYTES)));
    return parts;
  },
  restore: (parts) => received(unpackText(packr, Buffer.concat(parts as Uint8Array[])) as State),
  part: v.instance(Uint8Array),
});
