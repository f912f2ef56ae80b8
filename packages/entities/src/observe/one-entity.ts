import { entityLabel } from '../errors.ts';
import { checkEntityId, entityActorName, rowIdOf, shardOfRow } from '../ids.ts';
import { stateOfRow, storedSnapshotOf } from '../owner/state.ts';
import { decodeStored } from '../values.ts';
import { type InspectedEntities, shownValue } from './inspected.ts';

/** Answers the inspector's queries about one entity. */
export const oneEntityReader = ({ settings, table, limited }: InspectedEntities) => ({
  async entity({ id }: { id: string }) {
    checkEntityId(id);
    const { name, shards } = settings;
    const [row] = await limited(() => table.load([rowIdOf(id)]));
    const snapshot = storedSnapshotOf(stateOfRow(row, entityLabel(name, id)));
    if (!snapshot) return null;
    return {
      actor: entityActorName(name, id),
      shard: shardOfRow(rowIdOf(id), shards),
      state: decodeStored(snapshot.value),
      context: shownValue(settings, decodeStored(snapshot.context)),
      status: snapshot.status,
      error: shownValue(settings, snapshot.error),
      revision: snapshot.revision,
    };
  },
});
