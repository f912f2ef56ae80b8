import { type Headline, headlineOf, strandedVersions, troubleHeadline } from '../../../src/model/dashboard/headline.ts';
import { leafPaths, unchartedStates } from '../../../src/model/dashboard/states.ts';
import { asOf, countOf, formatCount, pluralOf, shortError } from '../../../src/model/dashboard/words.ts';
import type { EntityCounts, EntityFilter } from '../../../src/model/system/entity-scans.ts';
import { formatAge } from '../../../src/model/time-text.ts';
import { whyForbidden } from '../../state/entities.ts';
import { changeEntitySelection, entitySelection } from '../../state/entity-selection.ts';
import { type DashboardProps, scanTime } from './summaries.ts';

const MAX_STAYS = 8;

export function DashboardHeadline({
  name,
  overview,
  counts,
  problem,
}: DashboardProps & { problem: string | undefined }) {
  // After a failed query, the page still has the last summary, whose age no longer grows.
  const summary = counts?.summary && { ...counts.summary, failure: problem };
  const counted: Headline = counts?.result
    ? headlineOf(name, overview, counts.result, scanTime(counts), counts.ageMs, summary)
    : { title: `Counting ${pluralOf(name)} …`, detail: 'A large store takes some seconds.' };
  const { title, detail, filter } = (summary && troubleHeadline(name, summary, counted)) ?? counted;
  return (
    <>
      <h2>{title}</h2>
      <p>
        {detail}{' '}
        {filter && (
          <button type="button" onClick={() => changeEntitySelection({ filter, id: undefined })}>
            List them
          </button>
        )}{' '}
        {entitySelection.value.id !== undefined && (
          <button type="button" onClick={() => changeEntitySelection({ id: undefined })}>
            Back to the summary
          </button>
        )}
      </p>
    </>
  );
}

interface Group {
  readonly count: number;
  readonly text: string;
  readonly note?: string | false;
  readonly filter: EntityFilter;
}

function groupsOf(
  overview: DashboardProps['overview'],
  counts: EntityCounts,
  at: number,
  now = at,
): Record<string, Group[]> {
  const { causes, parked, states } = counts;
  const others = causes.reduce((rest, { count }) => rest - count, parked);
  const leaves = leafPaths(states.map(({ path }) => path));
  const ofState = ({ path, count, since }: EntityCounts['states'][number]): Group => ({
    count,
    text: path,
    note: since !== undefined && `longest ${formatAge(at - since)}`,
    filter: { state: path },
  });
  return {
    'Parked, by error': [
      ...causes.map(({ key, count, error = 'errors that only the list shows', isVaried, firstAt }) => ({
        count,
        text: `${shortError(error)}${isVaried ? ' (and similar)' : ''}`,
        note: firstAt !== undefined && `first ${formatAge(now - firstAt)} ago`,
        filter: { cause: key },
      })),
      ...(others > 0
        ? [{ count: others, text: 'other errors', note: 'list all parked', filter: { status: 'parked' } } as const]
        : []),
    ],
    'Stored by a version that no instance runs': strandedVersions(overview, counts).map(({ version, count }) => ({
      count,
      text: `version ${version}`,
      filter: { version },
    })),
    'Stored in states that the chart lacks': unchartedStates(overview.chart, counts).map(ofState),
    'Longest stays': states
      .filter(({ path, since }) => since !== undefined && leaves.includes(path))
      .sort((a, b) => (a.since ?? 0) - (b.since ?? 0))
      .slice(0, MAX_STAYS)
      .map(ofState),
  };
}

/** The groups of entities that may be stuck, and the features that are off. */
export function Attention({ name, overview, counts }: DashboardProps) {
  const { result } = counts ?? {};
  const groups = Object.entries(result ? groupsOf(overview, result, scanTime(counts), counts?.now) : {});
  const bare = result?.versions.unknown;
  const notes = [
    bare &&
      `The store has no fields or times for ${countOf(bare, name)}. Call migrateAll() to add them. A custom store must keep the "details" of its rows.`,
    whyForbidden(overview, 'history'),
    whyForbidden(overview, 'actions'),
  ].filter(Boolean);
  return (
    <section class="attention" aria-label="Summary">
      <div class="dashboard-tools">
        <strong>Summary{result && asOf(counts?.ageMs)}</strong>
        <span class="hint">Click a line to list its {pluralOf(name)}, and then an id to open one.</span>
      </div>
      {groups.map(
        ([title, lines]) =>
          lines.length > 0 && (
            <section key={title} aria-label={title}>
              <h3>{title}</h3>
              {lines.map(({ count, text, note, filter }) => (
                <button key={JSON.stringify(filter)} type="button" onClick={() => changeEntitySelection({ filter })}>
                  <strong class={filter.state === undefined ? 'bad' : undefined}>{formatCount(count)}</strong>{' '}
                  <bdi>{text}</bdi> <span class="hint">{note}</span>
                </button>
              ))}
            </section>
          ),
      )}
      {notes.length > 0 && <h3>Not available</h3>}
      {notes.map((note) => (
        <p key={note}>{note}</p>
      ))}
    </section>
  );
}
