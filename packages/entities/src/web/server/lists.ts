import { type EntityPage, MAX_PAGE_ITEMS } from '../wire.ts';
import { cursorsOf } from './list-cursors.ts';
import { chooseList, queryOf } from './list-query.ts';
import { ListReader } from './list-reader.ts';
import { ListStore } from './list-store.ts';
import { invalidField } from './problems.ts';
import { checkNesting } from './request.ts';
import type { EntityService } from './service.ts';

function paramsOf(text: string | null): unknown {
  try {
    const params: unknown = text === null ? undefined : JSON.parse(text);
    checkNesting(params, 0);
    return params;
  } catch (error) {
    throw error instanceof SyntaxError ? invalidField('params', 'It is not JSON.') : error;
  }
}

/** Answers `GET BASE/-?list=NAME`. */
export async function readPage(service: EntityService, search: URLSearchParams, caller: unknown): Promise<EntityPage> {
  const name = search.get('list') ?? '';
  const after = search.get('after');
  const limit = Number(search.get('limit') ?? 20);
  if (!Number.isInteger(limit) || limit < 1 || limit > MAX_PAGE_ITEMS)
    throw invalidField('limit', `Use a whole number from 1 to ${MAX_PAGE_ITEMS}.`);
  const list = await chooseList(service, name, paramsOf(search.get('params')));
  const whole = await queryOf(service, list, caller);
  const store = new ListStore(service);
  const cursors = cursorsOf(service, store, whole.order, caller);
  const query = after === null ? whole : { ...whole, query: { ...whole.query, after: await cursors.resolve(after) } };
  const { view, count } = list.options;
  // Without `rows`, the list's own view only decides which items there are.
  const mainView: typeof view = (snapshot, _, id) =>
    service.viewOf(id, snapshot, caller, view) && service.viewOf(id, snapshot, caller);
  const reader = new ListReader(service, {
    ...(view && { view: search.get('rows') === 'true' ? view : mainView }),
    count: !!count && after === null,
  });
  const { items, hasMore, ...facts } = await reader.read({ store, query, caller, limit });
  const last = hasMore && items.at(-1);
  return {
    items: items.map(({ tag: _, ...item }) => item),
    ...(last && { next: await cursors.issue(last, reader.cursorOf(last.id)) }),
    ...facts,
  };
}
