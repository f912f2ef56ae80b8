import type { StateMachine } from '@synod/machines/raft';
import { packShared, unpackValue } from '@synod/runtime/internal';
import * as v from 'valibot';

/** Size of a snapshot part in bytes. */
const PART_BYTES = 262_144;

/**
 * Snapshots of plain data, Maps, Sets, Dates, bigints and bytes, which keep shared objects.
 * `received` is applied to each restored state.
 */
export const packedSnapshots = <State>(
  received: (state: State) => State,
): NonNullable<StateMachine<State>['snapshots']> => ({
  save(state) {
    const bytes = packShared(state);
    const parts: Uint8Array[] = [];
    for (let at = 0; at < bytes.length; at += PART_BYTES)
      parts.push(new Uint8Array(bytes.subarray(at, at + PART_BYTES)));
    return parts;
  },
  restore: (parts) => received(unpackValue(Buffer.concat(parts as Uint8Array[])) as State),
  part: v.instance(Uint8Array),
});
