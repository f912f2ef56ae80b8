import type { EntityListQuery } from '../../api/list-types.ts';
import { predicateOfAny } from '../../catalog/any-of.ts';
import { computedFieldsOf } from '../../catalog/computed-rows.ts';
import { CONDITIONS, filtersOfQuery, orderOfQuery } from '../../catalog/conditions.ts';
import { predicateOf } from '../../contract/filter.ts';
import type { EntityFields, EntitySummary } from '../../contract/store.ts';
import type { ListQuery } from './list-store.ts';
import { HttpRefusal, invalidField } from './problems.ts';
import { checkPayload } from './request.ts';
import { appError, callApp, type EntityService, isDenial } from './service.ts';
import type { ListOptions } from './types.ts';

const KEYS = CONDITIONS.split(' ');

/** One of the app's lists, with the checked parameters of a request. */
export interface ChosenList {
  readonly label: string;
  readonly options: ListOptions;
  readonly params: unknown;
  /** The parameters before their check. */
  readonly sent: unknown;
}

/** Gives a row the `fields` that it lacks. */
const filledWith = (row: EntitySummary, fields: EntityFields = {}): EntitySummary =>
  row.details ? { ...row, details: { ...row.details, fields: { ...fields, ...row.details.fields } } } : row;

/** Whether a JSON value is `part`, or contains it. */
const has = (value: unknown, part: object): boolean =>
  value === part || (typeof value === 'object' && !!value && Object.values(value).some((each) => has(each, part)));

export async function chooseList(service: EntityService, name: string, params: unknown): Promise<ChosenList> {
  const lists: Record<string, unknown> = service.options.lists ?? {};
  if (!Object.hasOwn(lists, name)) throw invalidField('list', 'The server offers no such list.');
  const list = lists[name];
  const options = (typeof list === 'function' ? { query: list } : list) as ListOptions;
  if (!options.params && params !== undefined) throw invalidField('params', 'This list takes no parameters.');
  const check = (value: unknown) => checkPayload(options.params ?? true, value);
  // A page may omit the parameters if all of them are optional.
  const checked = params === undefined ? check(undefined).catch(() => check({})) : check(params);
  return { label: `The list "${name}"`, options, params: await checked, sent: params };
}

/** Asks the app for the query of a caller. */
export async function queryOf(service: EntityService, list: ChosenList, caller: unknown): Promise<ListQuery> {
  const { label, options, params } = list;
  const query = (await callApp(label, () => options.query(caller, params))) as EntityListQuery;
  if (isDenial(query)) throw new HttpRefusal(403, 'ENTITY_FORBIDDEN', 'You may not read this list.');
  if (typeof query !== 'object' || Array.isArray(query))
    throw appError(label, 'it must return a query of list, such as { where: { owner: user.id } }.');
  // `list` would go on without such a condition.
  const [wrong] =
    Object.entries(query).find(([key, value]) => !KEYS.includes(key) || (key === 'where' && value === undefined)) ?? [];
  if (wrong !== undefined)
    throw appError(label, `its condition "${wrong}" is unknown or undefined; use ${KEYS.join(', ')}.`);
  const filters = await callApp(label, () => filtersOfQuery(query));
  // A page must not get to choose several values where the app expects one.
  if ([query.state, ...Object.values(query.where ?? {})].some((value) => Array.isArray(value) && has(list.sent, value)))
    throw appError(label, 'a condition is an array just as the page has sent it; check its values, and pass a copy.');
  const order = await callApp(label, () => orderOfQuery(query));
  const passes = predicateOfAny(filters);
  const { instance } = service;
  // A query sees a row of another version with other states, or with another status.
  const isOutdated = (row: EntitySummary) => row.details?.version !== instance.version;
  // A field that a row lacks may have the wanted value.
  const mayPass = filters.map((filter) => {
    const passesFilter = predicateOf(filter);
    return (row: EntitySummary) => passesFilter(filledWith(row, filter.where));
  });
  const mayMatch: ListQuery['mayMatch'] = (row) =>
    !!row?.status && (isOutdated(row) || mayPass.some((each) => each(row)));
  return {
    label,
    query,
    order,
    key: JSON.stringify([filters, order]),
    mayMatch,
    stillMatches(row) {
      if (!mayMatch(row)) return false;
      if (isOutdated(row) || passes(row)) return true;
      const fields = computedFieldsOf(instance, row);
      return !fields || passes(filledWith(row, fields));
    },
  };
}
