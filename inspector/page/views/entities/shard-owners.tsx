import { byName } from '../../../src/model/system/by-name.ts';
import { useEntityQuery } from '../../state/entities.ts';
import { type EntitiesProps, entitySelection } from './selection.ts';

/** The theme's hues, ordered so that the first ones differ most. */
const HUES = [3, 1, 4, 7, 2, 0, 6, 5];

/** A bar with a stripe for each shard in its owner's colour, and a legend of the instances. */
export function ShardOwners({ name, overview: { members, owners } }: EntitiesProps) {
  // Deduplicate by node: a restarted node is listed twice until its old lease expires.
  const instances = [...new Map(members.map((each) => [each.node, each])).values()].sort((a, b) =>
    byName(a.node, b.node),
  );
  const hues = new Map<string | null, string>(instances.map(({ node }, at) => [node, `hue-${HUES[at % HUES.length]}`]));
  const shardsOf = (node: string | null) => {
    const { length } = owners.filter((owner) => owner === node);
    return length === 1 ? '1 shard' : `${length} shards`;
  };
  const hasVersions = new Set(members.map(({ version }) => version)).size > 1;
  return (
    <section class="shard-owners" aria-label="Shard owners">
      <div>
        {owners.map((owner, shard) => (
          <i key={shard} class={hues.get(owner) ?? 'hue-doubted'} title={`shard ${shard}: ${owner ?? 'no owner'}`} />
        ))}
      </div>
      <ul>
        {instances.map(({ node, version, isLeaving }) => (
          <li key={node} class={hues.get(node)}>
            <span class="dot" /> <strong>{node}</strong> {shardsOf(node)}
            <InstanceLoad {...{ name, node }} />
            {hasVersions && `, version ${version}`}
            {isLeaving && ', leaving'}
          </li>
        ))}
        {owners.includes(null) && (
          <li class="hue-doubted">
            <span class="dot" /> {shardsOf(null)} without an owner
          </li>
        )}
      </ul>
    </section>
  );
}

/**
 * Shows how many entities a node has in memory. The query also makes the node trace the selected entity, which may
 * move there at any time.
 */
function InstanceLoad({ name, node }: { name: string; node: string }) {
  const { answer, error } = useEntityQuery(name, { kind: 'load', follow: entitySelection.value.id }, node);
  return <span title={error}>, {(error ? undefined : answer?.active.toLocaleString('en')) ?? '?'} in memory</span>;
}
