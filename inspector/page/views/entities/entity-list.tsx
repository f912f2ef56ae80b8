import { useEntityQuery } from '../../state/entities.ts';
import { Name } from '../../ui/name.tsx';
import { changeEntitySelection, type EntitiesProps, entitySelection } from './selection.ts';

const PAGE_ROWS = 50;

const leavesOf = (paths: readonly string[]): string =>
  paths.filter((path) => !paths.some((other) => other.startsWith(`${path}.`))).join(', ');

/** One page of the stored entities that match the filters. */
export function EntityList({ name, overview: { owners } }: EntitiesProps) {
  const { id: selected, state, status, pages } = entitySelection.value;
  // The extra row shows whether there is a next page.
  const { answer: rows, error } = useEntityQuery(name, {
    kind: 'list',
    state,
    status,
    after: pages.at(-1),
    limit: PAGE_ROWS + 1,
  });
  const last = rows?.[PAGE_ROWS] && rows[PAGE_ROWS - 1];
  return (
    <section class="entity-list" aria-label="Stored entities">
      {error && <p role="alert">{error}</p>}
      {rows?.length === 0 && <p class="empty">No entities found.</p>}
      <ul>
        {rows?.slice(0, PAGE_ROWS).map(({ id, status, states, shard }) => (
          <li key={id}>
            <button
              type="button"
              aria-pressed={id === selected}
              title={`${id}\n${leavesOf(states)} (${status})\nshard ${shard}: ${owners[shard] ?? 'no owner'}`}
              onClick={() => changeEntitySelection({ name, id })}
            >
              <bdi>
                <Name text={id} among={rows.map((row) => row.id)} />
              </bdi>{' '}
              <span data-status={status}>{status === 'parked' ? status : leavesOf(states)}</span>
            </button>
          </li>
        ))}
      </ul>
      <div class="entity-tools">
        <button
          type="button"
          aria-label="Previous page"
          disabled={pages.length === 0}
          onClick={() => changeEntitySelection({ pages: pages.slice(0, -1) })}
        >
          ‹
        </button>
        <span class="hint">Page {pages.length + 1}</span>
        <button
          type="button"
          aria-label="Next page"
          disabled={!last}
          onClick={() => last && changeEntitySelection({ pages: [...pages, last.id] })}
        >
          ›
        </button>
      </div>
    </section>
  );
}
