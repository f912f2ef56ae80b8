import { useEffect, useState } from 'preact/hooks';
import { presentTroubles } from '../../../src/model/dashboard/troubles.ts';
import { countOf, formatCount } from '../../../src/model/dashboard/words.ts';
import { nodesByEntityType, useEntityQuery } from '../../state/entities.ts';
import { changeEntitySelection, shownEntityType } from '../../state/entity-selection.ts';
import { chosenViews } from '../../state/panes.ts';
import { KeptMessagesDialog } from './kept-messages.tsx';
import type { EntitiesProps } from './selection.ts';
import { ShardOwners } from './shard-owners.tsx';
import { entitySummaries } from './summaries.ts';

/** The dashboard's part of the top bar. */
export function DashboardBar() {
  const name = shownEntityType.value;
  const { overview, counts, error } = entitySummaries.value.get(name) ?? {};
  const [showsKept, setShowsKept] = useState(false);
  return (
    <>
      <nav class="entity-types" aria-label="Entity types">
        {[...nodesByEntityType.value.keys()].map((each) => (
          <TypeButton key={each} name={each} />
        ))}
      </nav>
      {overview && !error && <InstanceCount {...overview} />}
      {!!counts?.result?.kept && (
        <button type="button" class="bad" onClick={() => setShowsKept(true)}>
          {countOf(counts.result.kept, 'kept message')}
        </button>
      )}
      {showsKept && overview && <KeptMessagesDialog {...{ name, overview }} onClose={() => setShowsKept(false)} />}
      <span class="space" />
      <button type="button" popovertarget="instances" disabled={!overview}>
        Instances
      </button>
      <div id="instances" class="dashboard-dialog" popover="auto">
        {overview && <ShardOwners {...{ name, overview }} />}
      </div>
      <button
        type="button"
        title="Nodes, actors and their events"
        onClick={() => (chosenViews.middle.value = 'charts')}
      >
        Trace
      </button>
    </>
  );
}

function TypeButton({ name }: { name: string }) {
  const { answer: overview, error: overviewError } = useEntityQuery(name, { kind: 'overview' });
  const { answer: counts, error: countsError } = useEntityQuery(name, overview && { kind: 'counts' });
  const error = overviewError ?? countsError ?? counts?.failure ?? counts?.summary?.failure;
  useEffect(() => {
    entitySummaries.value = new Map(entitySummaries.peek()).set(name, { overview, counts, error });
  }, [overview, counts, error]);
  const { total, parked = 0, kept = 0, isIncomplete } = counts?.result ?? {};
  const summary = counts?.summary?.result;
  const troubles = summary ? presentTroubles(summary) : parked > 0 ? [{ trouble: 'parked', count: parked }] : [];
  const facts = troubles.map(({ trouble, count }) => ` · ${formatCount(count)} ${trouble}`).join('');
  return (
    <button
      type="button"
      aria-pressed={name === shownEntityType.value}
      onClick={() => changeEntitySelection({ name, id: undefined, filter: {} })}
    >
      {name} {total !== undefined && formatCount(total)}
      {isIncomplete && (
        <span title="The numbers are those of the stored states. migrateAll() may change them."> · as stored</span>
      )}
      {facts && name !== shownEntityType.value && <span class="bad">{facts}</span>}
      {error && name !== shownEntityType.value && ' · trouble unknown'}
      {kept > 0 && name !== shownEntityType.value && <span class="bad"> · {formatCount(kept)} kept</span>}
    </button>
  );
}

function InstanceCount({ members, owners }: EntitiesProps['overview']) {
  const versions = [...new Set(members.map(({ version }) => version))].sort((a, b) => a - b);
  const unowned = owners.filter((owner) => owner === null).length;
  return (
    <span class={unowned > 0 ? 'liveness bad' : 'liveness good'}>
      {countOf(new Set(members.map(({ node }) => node)).size, 'instance')}
      {versions.length > 0 && `, ${versions.length > 1 ? 'versions' : 'version'} ${versions.join(' and ')}`}
      {unowned > 0 && `, ${countOf(unowned, 'shard')} without an owner`}
    </span>
  );
}
