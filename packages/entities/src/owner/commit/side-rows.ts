import type { RowContent } from '../../row/state.ts';
import type { EntityWrite } from '../../store.ts';
import { packBytes } from '../../values.ts';
import type { EntityHost } from '../context.ts';

export type RowLocation = Pick<EntityWrite, 'id' | 'shard' | 'token'>;

/**
 * Creates a row for a receipt or a page in the shard of its entity, or deletes an unchanged one. If the write is
 * refused, either the row exists, or the token is outdated and the next write of the entity fails too.
 */
export async function writeSideRow(host: EntityHost, location: RowLocation, content: RowContent | null): Promise<void> {
  const wakeAt = content && Math.ceil(content.expiresAt);
  const columns = { ...location, status: null, states: [], wakeAt, revision: content ? 1 : 2 };
  const take = () => ({ ...columns, data: content && packBytes(content) });
  await new Promise((committed, failed) => host.context.table.write({ id: location.id, take, committed, failed }));
  host.wakeBy(wakeAt);
}
