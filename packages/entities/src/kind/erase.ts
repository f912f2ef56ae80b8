import { checkOptions } from '@synod/statechart/internal';
import type { EntitiesApi } from '../api/types.ts';
import type { EntityStore } from '../contract/store.ts';
import { type ErasureHooks, eraseStored } from '../operator/erase/erasure.ts';
import type { EditedKind } from '../operator/row-editor.ts';
import type { EntityServer } from '../owner/shards/server.ts';
import { computedFieldsOf } from '../row/details.ts';
import { versionOf } from '../row/state.ts';
import { silentView } from '../row/view.ts';
import { entitiesClosedError, entityLabel } from '../shared/errors.ts';
import { storesOf } from '../stores/open-stores.ts';

/** The method `erase` of an instance. */
export function eraseMethodOf(kind: EditedKind, server: EntityServer): EntitiesApi['erase'] {
  const { context } = server;
  const checkOpen = ({ name, table }: Pick<EditedKind, 'name' | 'table'>) => {
    if (context.peers.get(name)?.table !== table) throw entitiesClosedError();
  };
  const revalidate = (shard: number) => {
    if (server.serves(shard)) server.revalidate();
    return server.serves(shard);
  };
  const fieldsOf: ErasureHooks['fieldsOf'] = (rowId, state) =>
    context.fields && computedFieldsOf(context, rowId, state);
  return async (id, options) => {
    checkOptions('erase', options, 'fields copies by');
    checkOpen(kind);
    const hostVersion = context.isHost ? context.version : undefined;
    const migrate: ErasureHooks['migrate'] = (actor) => {
      const view = versionOf(actor) < context.version && silentView(context, id, actor, undefined);
      return view && view.mismatch === undefined ? view.actor : undefined;
    };
    const openKinds = Array.from(context.peers, ([name, { table, shards, revalidate }]) => {
      const access = { system: context.system, store: storesOf(context.system).get(name) as EntityStore };
      return { name, access, table, opened: { shards }, revalidate };
    });
    const onProgress = () => openKinds.forEach(checkOpen);
    const hooks = { hostVersion, onProgress, revalidate, fieldsOf, migrate, openKinds };
    const result = await eraseStored(kind, id, options, hooks);
    for (const field of result.missing)
      context.warn(
        'ENTITY_INVALID',
        `The entity ${entityLabel(kind.name, id)} has no field ${JSON.stringify(field)} to erase.`,
      );
    return result;
  };
}
