import { memo } from 'preact/compat';
import { useMemo } from 'preact/hooks';
import { statePaths } from '../../src/model/chart/active.ts';
import type { TracedActor, TracedNode } from '../../src/model/system/state.ts';
import { actorHue, actorStatusText } from '../state/actor-status.ts';
import { type ActorTreeRow, actorTree } from '../state/actor-tree.ts';
import { shortAddress } from '../state/single-node.ts';
import { selectActor, selectedActor } from '../state/store.ts';
import { Name, Wrapped } from './name.tsx';

/** Maximum indentation level in the actor tree. */
const MAX_STEPS = 5;

/** The actors of a node, each below the one that spawned it. */
export function ActorList({ view: { actors, up } }: { view: TracedNode }) {
  const all = Object.values(actors);
  if (all.length < 2) return null;
  const rows = up ? actorTree(all) : [];
  const ended = all.length - rows.length;
  return (
    <>
      <ActorTree rows={rows} selected={selectedActor.value} />
      {ended > 0 && <p class="empty">{ended === 1 ? '1 actor has stopped.' : `${ended} actors have stopped.`}</p>}
    </>
  );
}

export function ActorTree({ rows, selected }: { rows: readonly ActorTreeRow[]; selected: string | undefined }) {
  const latest = rows.map(({ actor }) => shortAddress(actor.address));
  // The same array keeps unchanged rows from rendering.
  const names = useMemo(() => latest, [latest.join()]);
  return (
    <>
      <h2>Actors</h2>
      <ul class="actors" aria-label="Actors">
        {rows.map((row) => (
          <Actor key={row.actor.address} {...row} names={names} selected={selected === row.actor.address} />
        ))}
      </ul>
    </>
  );
}

const stateText = (value: unknown): string => statePaths(value).join(', ');

function statusText(actor: TracedActor, regions: number): string {
  return regions > 1 && actor.replacedBy === undefined ? `${regions} regions` : actorStatusText(actor, true, stateText);
}

const Actor = memo(
  ({ actor, depth, selected, names }: ActorTreeRow & { selected: boolean; names: readonly string[] }) => {
    const regions =
      actor.phase === 'running' && actor.chart.root.kind === 'parallel' ? Object.entries(Object(actor.state)) : [];
    return (
      <li class={actorHue(actor, true)} style={{ '--depth': Math.min(depth, MAX_STEPS) }} data-actor={actor.address}>
        <button
          type="button"
          class="actor-name"
          aria-pressed={selected}
          title={actorStatusText(actor, true)}
          onClick={() => selectActor(actor.address)}
        >
          <span class="dot" aria-hidden="true" />
          <strong>
            <Name text={shortAddress(actor.address)} among={names} />
          </strong>
          <span class="words">
            <Wrapped text={statusText(actor, regions.length)} />
          </span>
          {selected &&
            regions.map(([key, value]) => (
              <span key={key} class="actor-region">
                {key}{' '}
                <span class="words">
                  <Wrapped text={stateText(value)} />
                </span>
              </span>
            ))}
        </button>
      </li>
    );
  },
);
