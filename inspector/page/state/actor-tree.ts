import type { TracedActor } from '../../src/model/system/state.ts';

/** An actor and its depth in the actor tree. */
export interface ActorTreeRow {
  readonly actor: TracedActor;
  readonly depth: number;
}

/** Lists actors, by default the running ones, depth-first: children after their parent, siblings in spawn order. */
export function actorTree(
  actors: readonly TracedActor[],
  isListed = ({ phase }: TracedActor) => phase === 'running',
): readonly ActorTreeRow[] {
  const listed = actors.filter(isListed);
  const known = new Set(listed.map(({ address }) => address));
  const children = new Map<string | undefined, TracedActor[]>();
  for (const actor of listed) {
    const parent = actor.parent !== undefined && known.has(actor.parent) ? actor.parent : undefined;
    const siblings = children.get(parent);
    if (siblings) siblings.push(actor);
    else children.set(parent, [actor]);
  }
  const rows: ActorTreeRow[] = [];
  const seen = new Set<TracedActor>();
  const visit = (actor: TracedActor, depth: number): void => {
    if (seen.has(actor)) return;
    seen.add(actor);
    rows.push({ actor, depth });
    for (const child of children.get(actor.address) ?? []) visit(child, depth + 1);
  };
  for (const actor of children.get(undefined) ?? []) visit(actor, 0);
  // Also show actors whose parent links form a cycle in a malformed trace.
  for (const actor of listed) visit(actor, 0);
  return rows;
}
