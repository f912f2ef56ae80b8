import { assert } from '@synod/protocol';
import type { LeaseAcquirer } from './acquirer.ts';
import { lockTimeoutError, notMemberError } from './errors.ts';
import { Lease } from './lease.ts';
import type { CoordinationDeps } from './parts.ts';
import { anySignal, onAbort } from './waiting.ts';

/** The options of `lock`. */
export interface LockOptions {
  /**
   * Milliseconds until the call fails with `LOCK_TIMEOUT`. `Infinity`: never.
   * 0: asks the cluster, but waits for no holder. Default 30,000.
   */
  readonly timeoutMs?: number;
  /** Cancels the wait. */
  readonly signal?: AbortSignal;
}

/** A lock that this node holds until `release`, or until `signal` is aborted. */
export interface Lock extends AsyncDisposable {
  readonly name: string;
  /** Fencing token, higher than that of every earlier holder. The protected resource can reject lower tokens. */
  readonly token: number;
  /** Aborted when the lock is lost or released, and when its node begins to stop. */
  readonly signal: AbortSignal;
  /** Releases the lock. Does nothing if it is already lost or released. */
  release(): Promise<void>;
}

interface LockParts extends Pick<CoordinationDeps, 'clock' | 'node' | 'isRemoved$' | 'obstacle'> {
  readonly acquirer: LeaseAcquirer;
  /** Aborted when the node stops. */
  readonly stop: AbortSignal;
}

/** How long a call with `timeoutMs: 0` waits for the cluster's answer, in milliseconds. */
const ANSWER_MS = 5_000;

/** Waits for a lock. */
export async function acquireLock(
  parts: LockParts,
  name: string,
  options: { readonly timeoutMs: number; readonly signal: AbortSignal | undefined },
): Promise<Lock> {
  const { acquirer, clock, stop, node, isRemoved$ } = parts;
  const { timeoutMs } = options;
  const key = `lock/${name}`;
  const late = new AbortController();
  const giveUp = (afterMs: number) =>
    late.abort(lockTimeoutError(name, afterMs, acquirer.holderOf(key), parts.obstacle?.()));
  const [waitMs, onHeld] = timeoutMs === 0 ? [ANSWER_MS, () => giveUp(0)] : [timeoutMs];
  const timer = clock.setTimer(() => giveUp(waitMs), waitMs);
  const removal = isRemoved$?.subscribe((isRemoved) => isRemoved && late.abort(notMemberError(node)));
  const { signal, done } = anySignal([stop, options.signal, late.signal]);
  try {
    const lease = await acquirer.enter({ name: key, since: null, signal, onHeld });
    assert(lease instanceof Lease, 'a lock has no runs that could make a turn needless');
    return held(lease, name, stop);
  } finally {
    timer.cancel();
    removal?.unsubscribe();
    done();
  }
}

function held(lease: Lease, name: string, stop: AbortSignal): Lock {
  const release = async () => void (await lease.release());
  const quit = () => lease.quit(stop.reason);
  if (stop.aborted) quit();
  void lease.ended.then(onAbort(stop, quit));
  return { name, token: lease.token, signal: lease.signal, release, [Symbol.asyncDispose]: release };
}
