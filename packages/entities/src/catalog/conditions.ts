import type { UnknownOption } from '@synod/statechart/internal';
import { isDate } from '@synod/statechart/internal';
import type { EntityListQuery } from '../api/list-types.ts';
import type { EntityFields, RowFilter, RowOrder } from '../contract/store.ts';
import { entityInvalidError } from '../shared/errors.ts';
import { storedFieldOf } from '../values/fields.ts';
import { storableText } from '../values/values.ts';

export const CONDITIONS = 'state status where version updatedBefore updatedAfter enteredBefore orderBy descending';

/** Stored times are whole numbers, so `round` can keep the meaning of a strict comparison. */
function timeOf(name: string, value: unknown, round: (time: number) => number): number | undefined {
  if (value === undefined) return undefined;
  const time = isDate(value) ? value.getTime() : value;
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

function whereOf(where: unknown): EntityFields | undefined {
  if (where === undefined) return undefined;
  if (Object.prototype.toString.call(where) !== '[object Object]')
    throw entityInvalidError('condition where', "use an object such as { country: 'UK' }");
  return Object.fromEntries(Object.entries(where as object).map(fieldOf)) as EntityFields;
}

export function refuseCondition({ key, advice }: UnknownOption): never {
  throw entityInvalidError(`condition ${JSON.stringify(key)}`, advice);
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

/** Checks the values of a user's conditions. @throws SynodError `ENTITY_INVALID`. */
export function filterOfQuery(query: EntityListQuery): RowFilter {
  const { state, status, version } = query;
  if (state !== undefined && (typeof state !== 'string' || state.includes('\0')))
    throw entityInvalidError('state', 'use a path such as "paying.card"');
  if (![undefined, 'active', 'done', 'parked'].includes(status))
    throw entityInvalidError('status', 'use "active", "done" or "parked"');
  if (version !== undefined && !(Number.isSafeInteger(version) && version >= 1))
    throw entityInvalidError('condition version', 'use a whole number from 1');
  return {
    state,
    status,
    version,
    where: whereOf(query.where),
    updatedBefore: timeOf('updatedBefore', query.updatedBefore, Math.ceil),
    updatedAfter: timeOf('updatedAfter', query.updatedAfter, Math.floor),
    enteredBefore: timeOf('enteredBefore', query.enteredBefore, Math.ceil),
  };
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
