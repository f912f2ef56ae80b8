import type { Chart } from '@synod/protocol';
import { ENTITY_STATUSES, MAX_ENTITY_QUERY_TEXT } from '../../../src/pure/system/one-entity.ts';
import { nodesByEntityType, useEntityQuery } from '../../state/entities.ts';
import { EntityDetails } from './entity-details.tsx';
import { EntityList } from './entity-list.tsx';
import { changeEntitySelection, entitySelection } from './selection.ts';
import { ShardOwners } from './shard-owners.tsx';

export const hasEntities = (): boolean => nodesByEntityType.value.size > 0;

/** The Entities view: the shard owners, the stored entities, and the selected entity's chart. */
export function EntitiesView() {
  const names = [...nodesByEntityType.value.keys()];
  const { id, name: chosen } = entitySelection.value;
  const name = names.find((each) => each === chosen) ?? names[0] ?? '';
  const { answer: overview, error } = useEntityQuery(name, { kind: 'overview' });
  return (
    <div class="entities">
      <div class="entity-tools">
        <select
          aria-label="Entities"
          value={name}
          onChange={({ currentTarget }) => {
            entitySelection.value = { name: currentTarget.value, pages: [] };
          }}
        >
          {names.map((each) => (
            <option key={each}>{each}</option>
          ))}
        </select>
        {overview && <Filters chart={overview.chart} />}
      </div>
      {error && <p role="alert">{error}</p>}
      {overview && <ShardOwners {...{ name, overview }} />}
      {overview && (
        <div class="entity-columns">
          <EntityList {...{ name, overview }} />
          {id === undefined ? (
            <p class="empty">Select an entity to see its chart.</p>
          ) : (
            <EntityDetails {...{ name, overview, id }} />
          )}
        </div>
      )}
    </div>
  );
}

const statePaths = ({ states }: Chart['root']): string[] =>
  states
    .filter(({ kind }) => kind !== 'history')
    .flatMap((state) => [state.key, ...statePaths(state).map((path) => `${state.key}.${path}`)]);

function Filters({ chart }: { chart: Chart }) {
  const { state = '', status = '' } = entitySelection.value;
  const filter = (field: 'state' | 'status', value: string, options: readonly string[]) => (
    <select
      aria-label={`Filter by ${field}`}
      value={value}
      onChange={({ currentTarget }) => changeEntitySelection({ [field]: currentTarget.value || undefined, pages: [] })}
    >
      <option value="">any {field}</option>
      {options.map((each) => (
        <option key={each} value={each}>
          {each}
        </option>
      ))}
    </select>
  );
  return (
    <>
      {filter('state', state, statePaths(chart.root))}
      {filter('status', status, ENTITY_STATUSES)}
      <input
        aria-label="Look up an id"
        placeholder="Look up an id ↵"
        maxLength={MAX_ENTITY_QUERY_TEXT}
        spellcheck={false}
        onKeyDown={({ key, currentTarget }) => {
          if (key === 'Enter') changeEntitySelection({ id: currentTarget.value || undefined });
        }}
      />
    </>
  );
}
