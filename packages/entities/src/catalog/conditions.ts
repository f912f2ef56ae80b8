import { millisecondsOf } from '@synod/statechart/internal';
import type { EntityListQuery } from '../api/list-types.ts';
import type { EntityFields, RowFilter, RowOrder } from '../contract/store.ts';
import { entityInvalidError } from '../shared/errors.ts';
import { storedFieldOf } from '../values/fields.ts';
import { storableText } from '../values/values.ts';

export const CONDITIONS = 'state status where version updatedBefore updatedAfter enteredBefore orderBy descending';

/** The store is asked once for each combination of a query's values. */
const MAX_COMBINATIONS = 100;

/** Stored times are whole numbers, so `round` can keep the meaning of a strict comparison. */
function timeOf(name: string, value: unknown, round: (time: number) => number): number | undefined {
  if (value === undefined) return undefined;
  const time = millisecondsOf(value);
  if (typeof time !== 'number' || Number.isNaN(time))
    throw entityInvalidError(`condition ${name}`, 'use a valid Date, or milliseconds since 1970');
  return Math.min(Math.max(round(time), -Number.MAX_SAFE_INTEGER), Number.MAX_SAFE_INTEGER);
}

function fieldOf([name, value]: [string, unknown]): [string, unknown] {
  const stored = storedFieldOf(value);
  // Undefined, NaN and an invalid Date are stored as null, but in a condition they are likely mistakes.
  if (value === null || stored != null) return [storableText(name), stored];
  throw entityInvalidError(
    `condition on the field ${JSON.stringify(name)}`,
    value === undefined
      ? 'it is undefined, so leave it out to select all entities, or use null for those without a value'
      : 'use the text, finite number, boolean, Date or null that the field must equal',
  );
}

function conditionsIn(where: unknown): [string, unknown][] {
  if (Object.prototype.toString.call(where) !== '[object Object]')
    throw entityInvalidError('condition where', "use an object such as { country: 'UK' }");
  return Object.entries(where as object);
}

interface Chart {
  readonly states?: Readonly<Record<string, Chart>> | undefined;
}

/** Whether a path names a state. The key of a state may contain dots. */
export const hasStatePath = ({ states = {} }: Chart, path: string): boolean =>
  Object.entries(states).some(
    ([key, child]) =>
      `${key}.`.startsWith(`${path}.`) ||
      (path.startsWith(`${key}.`) && hasStatePath(child, path.slice(key.length + 1))),
  );

function statePathOf(state: unknown): string {
  if (typeof state === 'string' && !state.includes('\0')) return state;
  throw entityInvalidError('state', 'use a path such as "paying.card"');
}

/** Checks a user's conditions, of which each has one value. @throws SynodError `ENTITY_INVALID`. */
export function filterOfQuery(query: EntityListQuery): RowFilter {
  const { state, status, version, where, trouble } = query;
  if (trouble !== undefined) throw entityInvalidError('condition trouble', 'use it only in list(), or call summary()');
  if (![undefined, 'active', 'done', 'parked'].includes(status))
    throw entityInvalidError('status', 'use "active", "done" or "parked"');
  if (version !== undefined && !(Number.isSafeInteger(version) && version >= 1))
    throw entityInvalidError('condition version', 'use a whole number from 1');
  return {
    state: state === undefined ? state : statePathOf(state),
    status,
    version,
    where: where === undefined ? where : (Object.fromEntries(conditionsIn(where).map(fieldOf)) as EntityFields),
    updatedBefore: timeOf('updatedBefore', query.updatedBefore, Math.ceil),
    updatedAfter: timeOf('updatedAfter', query.updatedAfter, Math.floor),
    enteredBefore: timeOf('enteredBefore', query.enteredBefore, Math.ceil),
  };
}

/** The distinct values of a condition, which has one value or an array. */
const valuesOf = <T>(condition: unknown, check: (value: unknown) => T): T[] => [
  ...new Set(Array.from(Array.isArray(condition) ? condition : [condition], check)),
];

/** One filter for each combination of the values in `state` and `where`. @throws SynodError `ENTITY_INVALID`. */
export function filtersOfQuery(query: EntityListQuery): RowFilter[] {
  const common = filterOfQuery({ ...query, state: undefined, where: undefined });
  const states = query.state === undefined ? [undefined] : valuesOf(query.state, statePathOf);
  const fields = (query.where === undefined ? [] : conditionsIn(query.where)).map(
    ([name, condition]) => [storableText(name), valuesOf(condition, (value) => fieldOf([name, value])[1])] as const,
  );
  const combinations = fields.reduce((product, [, values]) => product * values.length, states.length);
  if (combinations > MAX_COMBINATIONS)
    throw entityInvalidError(
      `query with ${combinations} combinations of the values in state and where`,
      `use at most ${MAX_COMBINATIONS}, or store a field that the wanted entities share`,
    );
  if (combinations === 0) return [];
  let filters: RowFilter[] = states.map((state) => ({ ...common, state }));
  for (const [name, values] of fields)
    filters = filters.flatMap((filter) =>
      values.map((value) => ({ ...filter, where: { ...filter.where, [name]: value } as EntityFields })),
    );
  return filters;
}

/** Returns undefined for a list in the order of the ids. @throws SynodError `ENTITY_INVALID`. */
export function orderOfQuery({ orderBy, descending: isDescending = false }: EntityListQuery): RowOrder | undefined {
  if (typeof isDescending !== 'boolean') throw entityInvalidError('option descending', 'use true or false');
  if (orderBy === undefined) {
    if (isDescending) throw entityInvalidError('option descending', "add an order, such as orderBy: 'createdAt'");
    return undefined;
  }
  if (orderBy === 'createdAt' || orderBy === 'updatedAt') return { by: orderBy, isDescending };
  if (typeof orderBy?.field !== 'string' || Object.keys(orderBy).length > 1)
    throw entityInvalidError('option orderBy', "use 'createdAt', 'updatedAt', or a field as in { field: 'total' }");
  return { by: { field: storableText(orderBy.field) }, isDescending };
}
