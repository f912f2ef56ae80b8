import { activeStatesInText } from '../../../src/model/chart/active.ts';
import type { ChartOutline } from '../../../src/model/chart/outline.ts';
import { partitionPoint } from '../../../src/model/partition-point.ts';
import { stateHistory } from '../../state/state-history.ts';
import { cursor, cursorTime, recording, trace } from '../../state/store.ts';
import type { RoleMember } from './roles.ts';

/** A change of an actor's top-level state, including starts, crashes and stops. */
interface Change {
  readonly index: number;
  readonly at: number;
  /** `from` and `to` are state texts; undefined while the actor is down. */
  readonly from: string | undefined;
  readonly to: string | undefined;
}

/** How long a state change stays highlighted, in run time. */
const HIGHLIGHT_MS = 10_000;

/** An actor's latest change before the cursor, if its record is still stored. */
export function latestChangeOf({ actor }: RoleMember): Change | undefined {
  const { names, states, first } = trace.value;
  const own = stateHistory.value.history.of(names.known(actor.address) ?? 0);
  if (!own) return undefined;
  const before = cursor.value;
  const last = partitionPoint(0, own.index.length, (place) => (own.index[place] as number) < before) - 1;
  const index = own.index[last];
  if (index === undefined || index < first) return undefined;
  const text = (state = -1) => (state < 0 ? undefined : states.text(state));
  return { index, at: own.at[last] as number, from: text(own.state[last - 1]), to: text(own.state[last]) };
}

/** The members' latest move between two states of an outline, if it is recent. `from` and `to` are their ids. */
export function latestStateChange(
  members: readonly RoleMember[],
  { states }: ChartOutline,
): (Change & { readonly taken: readonly string[] }) | undefined {
  const moves = members
    .flatMap((member) => {
      const idIn = (words = '') =>
        activeStatesInText(member.actor.chart, words).find((id) => states.some((state) => state.id === id));
      const change = latestChangeOf(member);
      return change ? { ...change, from: idIn(change.from), to: idIn(change.to) } : [];
    })
    .filter(({ from, to }) => from && to && from !== to);
  const [move] = moves.sort((a, b) => b.index - a.index);
  const isOld = move && recording.value?.unit !== 'step' && (cursorTime.value ?? 0) - move.at > HIGHLIGHT_MS;
  return move && !isOld ? { ...move, taken: trace.value.taken(move.index) } : undefined;
}
