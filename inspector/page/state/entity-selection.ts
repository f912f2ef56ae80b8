import { computed, signal } from '@preact/signals';
import { type EntityFilter, MAX_SEARCHED_FIELDS, TROUBLES } from '../../src/model/system/entity-scans.ts';
import { ENTITY_STATUSES, MAX_ENTITY_QUERY_TEXT } from '../../src/model/system/one-entity.ts';
import { nodesByEntityType } from './entities.ts';

interface EntitySelection {
  readonly name?: string | undefined;
  readonly id?: string | undefined;
  readonly filter: EntityFilter;
}

/** The user's choices on the dashboard, which outlast a switch to another view. */
export const entitySelection = signal<EntitySelection>({ filter: {} });

export const shownEntityType = computed(
  () => entitySelection.value.name ?? [...nodesByEntityType.value.keys()][0] ?? '',
);

/** A change of the entity type also clears the other choices. */
export function changeEntitySelection(change: Partial<EntitySelection>): void {
  const { name = shownEntityType.value } = change;
  entitySelection.value = {
    ...(name === shownEntityType.value ? entitySelection.value : { filter: {} }),
    ...change,
    name,
  };
}

export const changeEntityFilter = (change: EntityFilter): void =>
  changeEntitySelection({ filter: { ...entitySelection.value.filter, ...change } });

/** Splits `country:UK` at its first colon. */
export function parseFieldCondition(text: string): [string, string] | undefined {
  const [, name, value = ''] = /^([^:\0]+):([^\0]*)$/.exec(text.slice(0, MAX_ENTITY_QUERY_TEXT)) ?? [];
  return name === undefined ? undefined : [name.trim(), value.trim()];
}

export function readEntitySelection(parameters: URLSearchParams): void {
  const text = (name: string) => parameters.get(name)?.slice(0, MAX_ENTITY_QUERY_TEXT) || undefined;
  const conditions = parameters.getAll('where').slice(0, MAX_SEARCHED_FIELDS).map(parseFieldCondition);
  const filter = {
    state: text('state')?.replaceAll('\0', ''),
    status: ENTITY_STATUSES.find((status) => status === text('status')),
    version: /^\d{1,9}$/.test(text('version') ?? '') ? Number(text('version')) : undefined,
    trouble: TROUBLES.find((trouble) => trouble === text('trouble')),
    cause: text('cause'),
    where: conditions.filter((each) => each !== undefined),
  };
  entitySelection.value = { name: text('entities'), id: text('id'), filter };
}

export function writeEntitySelection(parameters: URLSearchParams): void {
  const { name, id, filter } = entitySelection.value;
  const { where = [], ...others } = filter;
  for (const [key, value] of Object.entries({ entities: name, ...others, id }))
    if (value !== undefined) parameters.set(key, String(value));
  for (const condition of where) parameters.append('where', condition.join(':'));
}
