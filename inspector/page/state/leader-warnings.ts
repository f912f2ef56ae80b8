import { computed } from '@preact/signals';
import { topLevelStateText } from '../../src/model/chart/active.ts';
import { isRecordObject } from '../../src/model/lists.ts';
import type { SystemState, TracedActor } from '../../src/model/system/state.ts';
import { faults } from './faults.ts';
import { type QuorumProgress, quorumProgressOf } from './quorums.ts';
import { system } from './store.ts';

/** Why an actor's own state, such as `leader`, no longer reflects the cluster. */
export interface LeaderWarning {
  readonly short: 'no quorum' | 'outdated';
  readonly why: string;
}

/** The quorums that actors are waiting for, and whether each is reachable. */
export const quorums = computed(() => quorumProgressOf(system.value, faults.value));

let last: { readonly text: string; readonly found: ReadonlyMap<string, LeaderWarning> } = {
  text: '',
  found: new Map(),
};

/** Warnings by actor address. An unchanged map keeps its identity, to avoid rendering every actor again. */
const warnings = computed(() => {
  const found = findLeaderWarnings(system.value, quorums.value);
  const text = JSON.stringify([...found]);
  if (text !== last.text) last = { text, found };
  return last.found;
});

export const leaderWarningOf = ({ address }: TracedActor): LeaderWarning | undefined => warnings.value.get(address);

/** Finds the actors that cannot reach their quorum or have an outdated term. Checks only states that need a quorum. */
export function findLeaderWarnings(
  system: SystemState,
  tallies: readonly QuorumProgress[],
): ReadonlyMap<string, LeaderWarning> {
  const found = new Map<string, LeaderWarning>();
  const waiting = tallies.filter(({ isOfState }) => isOfState);
  for (const { address, reachable, needed } of waiting) {
    const why = `${needed} members are needed, ${reachable} can be reached`;
    if (reachable < needed) found.set(address, { short: 'no quorum', why });
  }
  const actors = waiting.flatMap(({ node, address }) => system[node]?.actors[address] ?? []);
  for (const actor of actors) {
    const later = actors.find((other) => isLater(other, actor));
    if (!later) continue;
    const why = `${later.address} is ${topLevelStateText(later.state)} in a later term (${termOf(later)})`;
    found.set(actor.address, { short: 'outdated', why });
  }
  return found;
}

/** Whether two replicas are in the same state and `one` has the later term. */
function isLater(one: TracedActor, other: TracedActor): boolean {
  const key = ({ protocol, address, state }: TracedActor) =>
    [protocol, address.split(/@(?!.*@)/)[0], topLevelStateText(state)].join(' ');
  return key(one) === key(other) && (termOf(one) ?? 0) > (termOf(other) ?? Number.POSITIVE_INFINITY);
}

/** An actor's term: the context field whose name ends with the log view's `group`, such as `currentTerm` for `term`. */
function termOf({ chart: { view }, context }: TracedActor): number | undefined {
  const group = isRecordObject(view) && isRecordObject(view.log) ? view.log.group : undefined;
  if (typeof group !== 'string') return undefined;
  const found = Object.entries(context).find(([name]) => name.toLowerCase().endsWith(group.toLowerCase()));
  return typeof found?.[1] === 'number' ? found[1] : undefined;
}
