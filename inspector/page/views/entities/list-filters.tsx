import { shortError } from '../../../src/model/dashboard/words.ts';
import { type EntityFilter, MAX_SEARCHED_FIELDS } from '../../../src/model/system/entity-scans.ts';
import { ENTITY_STATUSES, MAX_ENTITY_QUERY_TEXT } from '../../../src/model/system/one-entity.ts';
import { askEntities } from '../../state/entities.ts';
import { changeEntityFilter, changeEntitySelection, parseFieldCondition } from '../../state/entity-selection.ts';
import type { DashboardProps } from './summaries.ts';

/** The text of each condition of a filter, with the change that removes it. */
export function conditionsOf(filter: EntityFilter, counts: DashboardProps['counts']): [string, EntityFilter][] {
  const { state, status, version, trouble, cause, where = [] } = filter;
  const error = counts?.result?.causes.find(({ key }) => key === cause)?.error ?? 'one error';
  const texts = {
    state,
    status,
    trouble: trouble && `in trouble: ${trouble}`,
    version: version?.toString().replace(/^/, 'version '),
    cause: cause && shortError(error),
  };
  const conditions: [string, EntityFilter][] = [];
  for (const [key, text] of Object.entries(texts)) if (text) conditions.push([text, { [key]: undefined }]);
  for (const field of where) conditions.push([field.join(':'), { where: where.filter((other) => other !== field) }]);
  return conditions;
}

/** The chips of the list's conditions, and the search field. */
export function ListFilters({ name, counts, filter }: DashboardProps & { filter: EntityFilter }) {
  const conditions = conditionsOf(filter, counts);
  const search = async (input: HTMLInputElement) => {
    const typed = input.value;
    const field = parseFieldCondition(typed);
    // An id may contain a colon, or end with a space.
    const isId = (field || typed !== typed.trim()) && (await askEntities(name, { kind: 'entity', id: typed })).answer;
    if (isId || !field) return changeEntitySelection({ id: isId ? typed : typed.trim() || undefined });
    const others = filter.where?.filter(([other]) => other !== field[0]) ?? [];
    changeEntityFilter({ where: [...others, field].slice(-MAX_SEARCHED_FIELDS) });
    input.value = '';
  };
  return (
    <>
      {conditions.map(([text, removal]) => (
        <button
          key={text}
          type="button"
          class="condition"
          title={`Remove the condition ${text}`}
          onClick={({ currentTarget }) => {
            currentTarget.parentElement?.querySelector('input')?.focus();
            changeEntityFilter(removal);
          }}
        >
          <bdi>{text}</bdi> ×
        </button>
      ))}
      {!filter.status && !filter.cause && !filter.trouble && (
        <select
          aria-label="Filter by status"
          onChange={({ currentTarget }) =>
            changeEntityFilter({ status: ENTITY_STATUSES.find((each) => each === currentTarget.value) })
          }
        >
          <option>{conditions.length === 0 ? 'unfinished' : 'any status'}</option>
          {ENTITY_STATUSES.map((each) => (
            <option key={each}>{each}</option>
          ))}
        </select>
      )}
      <input
        aria-label="Look up an id or a field"
        placeholder="An id, or a field such as country:UK"
        maxLength={MAX_ENTITY_QUERY_TEXT}
        spellcheck={false}
        onKeyDown={({ key, currentTarget }) => key === 'Enter' && void search(currentTarget)}
      />
    </>
  );
}
