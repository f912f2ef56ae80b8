import { type CheckConfiguration, type NodeView, nodeOf } from '@synod/protocol';
import { stateName } from './properties.ts';

// The paper's timing assumptions, for the checker: a message between two processes that are up and connected is faster
// than any timeout, and each timeout is longer than what it waits for.

type MayFire = NonNullable<CheckConfiguration['timerMayFire']>;

/** States in which a process waits for answers, three message delays at most. */
const ASKING = ['collecting', 'preparing'];

const isAsking = (node: NodeView): boolean =>
  node.up &&
  (node.role.toLowerCase().endsWith('coordinator')
    ? ['wait', 'preCommit'].includes(stateName(node)) && !JSON.stringify(node.value).includes('recovering')
    : typeof node.value === 'object' && ASKING.includes(String(Object.values(node.value)[0])));

/** States in which a process waits for a decision, and will ask for it when its timeout expires. */
const isWaiting = (node: NodeView): boolean =>
  node.up && typeof node.value === 'object' && Object.values(node.value)[0] === 'following';

/** The names of the timeouts that wait for a single round trip. */
const SHORT = ['voteTimeout', 'ackTimeout', 'stateReportTimeout'];

/** A timeout expires only when no message can arrive any more. */
export const timeoutsWhenQuiet: MayFire = (_, __, { inFlight, connected }) =>
  !inFlight.some(({ from, to }) => connected(nodeOf(from), nodeOf(to)));

/**
 * Like `timeoutsWhenQuiet`, with two more conditions. A long timeout fires only when no process awaits replies. A
 * recovering process retries only after the waiting ones have timed out.
 */
export const synchronousTimeouts: MayFire = (timer, nodes, network) => {
  if (!timeoutsWhenQuiet(timer, nodes, network)) return false;
  if (SHORT.some((delay) => timer.id.includes(`.${delay}.`))) return true;
  return !nodes.some(isAsking) && !(timer.id.includes('.decisionRequestInterval.') && nodes.some(isWaiting));
};
