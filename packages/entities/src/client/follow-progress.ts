import type { Clock } from '@synod/runtime';
import type { Subscriber } from 'rxjs';
import type { EntityProgress } from '../api/progress.ts';
import { cursorOf, progressAfter } from '../progress/cursor.ts';
import { attemptOf, type ProgressLog, progressByName } from '../progress/logs.ts';
import type { EntityOperation, StoredSnapshots } from '../requests/requests.ts';

/** Reports within this many milliseconds after an update are joined. */
const JOIN_MS = 50;

const updateOf = (before: readonly ProgressLog[], logs: readonly ProgressLog[]): EntityProgress =>
  progressByName(logs, (log) => {
    const old = before.find(({ attempt }) => attempt === log.attempt);
    const added = { text: log.text.slice(old?.text.length), items: log.items.slice(old?.items.length) };
    return { ...attemptOf(log), added };
  });

/** Feeds a subscriber of `progress$`, for an entity that was read at `revision`. */
export async function followProgress(
  subscriber: Subscriber<EntityProgress>,
  revision: number,
  poll: (operation: EntityOperation) => Promise<StoredSnapshots>,
  clock: Clock,
): Promise<void> {
  let logs: readonly ProgressLog[] = [];
  // The owner answers at once if it is asked for the known revision.
  let after = revision - 1;
  for (let isFirst = true; !subscriber.closed; isFirst = false) {
    const answer = await poll({ type: 'poll', after, cursor: cursorOf(logs, !isFirst) });
    const before: readonly ProgressLog[] = logs;
    const last = answer.at(-1);
    logs = progressAfter(before, answer);
    if (isFirst || logs !== before) subscriber.next(updateOf(before, logs));
    if (last === null || last?.status === 'done') break;
    if (last) after = last.revision;
    else if (logs !== before && !subscriber.closed)
      await new Promise<void>((resolve) => clock.setTimer(resolve, JOIN_MS));
  }
  if (logs.length > 0) subscriber.next({});
  subscriber.complete();
}
