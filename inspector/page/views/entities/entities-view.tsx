import { useEffect, useRef } from 'preact/hooks';
import { nodesByEntityType } from '../../state/entities.ts';
import { entitySelection, shownEntityType } from '../../state/entity-selection.ts';
import { follow } from '../../state/store.ts';
import { Notice } from '../../ui/notice.tsx';
import { Attention, DashboardHeadline } from './attention.tsx';
import { ChartCard } from './counts-chart.tsx';
import { EntityDetails } from './entity-details.tsx';
import { EntityList } from './entity-list.tsx';
import { entitySummaries } from './summaries.ts';
import { TroubleFigures } from './trouble-figures.tsx';

export const hasEntities = (): boolean => nodesByEntityType.value.size > 0;

/** The dashboard of one entity type: its chart with counts, a list, and the selected entity. */
export function EntitiesView() {
  const name = shownEntityType.value;
  const { id, filter } = entitySelection.value;
  const { overview, counts, error } = entitySummaries.value.get(name) ?? {};
  useEffect(() => follow(true), []);
  const side = useRef<HTMLDivElement>(null);
  // In a narrow window, the entity is below the list.
  useEffect(() => void (id && side.current?.scrollIntoView({ block: 'nearest' })), [id]);
  const problem = nodesByEntityType.value.has(name)
    ? error
    : `No connected instance has opened the entities "${name}".`;
  return (
    <main class="entities" key={name}>
      <div class="dashboard-headline">
        <div class="headline-text">
          {overview && <DashboardHeadline {...{ name, overview, counts, problem }} />}
          {problem && <p role="alert">{problem}</p>}
          <Notice />
        </div>
        {counts?.summary && !problem && <TroubleFigures summary={counts.summary} />}
      </div>
      {overview && (
        <div class={id === undefined ? 'dashboard-cards' : 'dashboard-cards with-entity'}>
          <ChartCard {...{ name, overview, counts }} />
          <EntityList {...{ name, overview, counts, filter }} />
          <div class="dashboard-card dashboard-side" ref={side}>
            {id === undefined ? (
              <Attention {...{ name, overview, counts }} />
            ) : (
              <EntityDetails key={id} {...{ name, overview, id }} />
            )}
          </div>
        </div>
      )}
    </main>
  );
}
