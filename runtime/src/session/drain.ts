import { type Clock, type Timer, VIRTUAL } from '../clock.ts';
import { isAwaited, isForActor, type OutgoingSession } from './outgoing.ts';

/** A shutdown gives up on a node that confirms nothing for this long, and on any node after the second time. */
const PATIENCE_MS = 2_000;
const LONGEST_MS = 10_000;

/**
 * Resolves when the messages of a session are confirmed, or the time of a shutdown is over. The node's own messages,
 * such as watches, are not worth waiting for a connection. `later` calls back after pending promises and I/O.
 */
export function drain(
  session: OutgoingSession,
  isConnected: boolean,
  clock: Clock,
  later: (turn: () => void) => void,
): Promise<void> | undefined {
  const isDone = () => !session.unconfirmed.some((each) => isAwaited(each) && (isConnected || isForActor(each)));
  session.flush();
  if (isDone()) return undefined;
  return new Promise((resolve) => {
    const deadline = clock.now() + LONGEST_MS;
    let timer: Timer | undefined;
    let left = Number.POSITIVE_INFINITY;
    let wasOpen = false;
    const finish = () => {
      timer?.cancel();
      session.observers.delete(check);
      resolve();
    };
    const check = () => {
      if (isDone()) return finish();
      if (session.unconfirmed.length >= left && session.isOpen === wasOpen) return;
      left = session.unconfirmed.length;
      wasOpen = session.isOpen;
      timer?.cancel();
      timer = clock.setTimer(finish, Math.min(PATIENCE_MS, deadline - clock.now()));
      session.probe();
    };
    session.observers.add(check);
    check();
    // A virtual clock may never advance, and a network in memory needs no time.
    if (VIRTUAL in clock) later(finish);
  });
}
