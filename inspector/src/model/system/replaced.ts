/** The fields of a traced actor that tell whether it was replaced. */
interface Replaceable {
  readonly address: string;
  readonly protocol: string;
  readonly phase: string;
  readonly parent?: string | undefined;
  readonly load?: { readonly module: string; readonly number: number } | undefined;
  readonly replacedBy?: string;
}

/**
 * Adds an actor. If a hot update has rerun the module that creates it, marks the actor of the same machine from the
 * earlier load as replaced, with its descendants.
 */
export function withStartedActor<T extends Replaceable>(
  actors: Readonly<Record<string, T>>,
  actor: T,
): Record<string, T> {
  const { address, protocol, load } = actor;
  const all = { ...actors, [address]: actor };
  if (!load) return all;
  const known = actors[address];
  // An actor is reported again after a gap.
  if (known?.load?.module === load.module && known.load.number === load.number)
    return known.replacedBy === undefined ? all : { ...all, [address]: { ...actor, replacedBy: known.replacedBy } };
  const numberOf = (each: T) => each.load?.number ?? 0;
  const [old] = Object.values(actors)
    .filter((each) => each.load?.module === load.module && numberOf(each) < load.number)
    .filter((each) => each.protocol === protocol && each.replacedBy === undefined)
    .sort((a, b) => numberOf(b) - numberOf(a));
  const replaced = new Set(old && old.address !== address ? [old] : []);
  for (const each of replaced) {
    all[each.address] = { ...each, replacedBy: address };
    for (const child of Object.values(actors))
      if (child.parent === each.address && child.address !== address) replaced.add(child);
  }
  return all;
}

/** Returns the actor that the app now uses in place of this one, or else the actor itself. */
export function successorOf<T extends Replaceable>(actor: T, all: readonly T[]): T {
  const others = all.filter((each) => each !== actor);
  const next = others.find(({ address }) => address === actor.replacedBy);
  if (next) return successorOf(next, others);
  if (actor.phase === 'running' || actor.parent !== undefined) return actor;
  // A framework stops the actor of an updated component, and starts another.
  const isRestart = ({ phase, parent, protocol }: T) =>
    phase === 'running' && parent === undefined && protocol === actor.protocol;
  return others.findLast(isRestart) ?? actor;
}
