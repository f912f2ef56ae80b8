import { checkOptions } from '@synod/statechart/internal';
import type { EntitiesApi } from '../api/types.ts';
import { type ErasureHooks, eraseStored } from '../operator/erase/erasure.ts';
import type { EditedKind } from '../operator/row-editor.ts';
import type { EntityServer } from '../owner/shards/server.ts';
import { computedFieldsOf } from '../row/details.ts';
import { versionOf } from '../row/state.ts';
import { silentView } from '../row/view.ts';
import { entitiesClosedError, entityLabel } from '../shared/errors.ts';

/** The method `erase` of an instance. */
export function eraseMethodOf(kind: EditedKind, server: EntityServer): EntitiesApi['erase'] {
  const { context } = server;
  const checkOpen = () => {
    if (context.peers.get(kind.name)?.table !== kind.table) throw entitiesClosedError();
  };
  const revalidate = (shard: number) => {
    if (server.serves(shard)) server.revalidate();
    return server.serves(shard);
  };
  const fieldsOf: ErasureHooks['fieldsOf'] = (rowId, state) =>
    context.fields && computedFieldsOf(context, rowId, state);
  return async (id, options) => {
    checkOptions('erase', options, 'fields copies by');
    checkOpen();
    const hostVersion = context.isHost ? context.version : undefined;
    const migrate: ErasureHooks['migrate'] = (actor) => {
      const view = versionOf(actor) < context.version && silentView(context, id, actor, undefined);
      return view && view.mismatch === undefined ? view.actor : undefined;
    };
    const hooks = { hostVersion, onProgress: checkOpen, revalidate, fieldsOf, migrate };
    const result = await eraseStored(kind, id, options, hooks);
    for (const field of result.missing)
      context.warn(
        'ENTITY_INVALID',
        `The entity ${entityLabel(kind.name, id)} has no field ${JSON.stringify(field)} to erase.`,
      );
    return result;
  };
}
