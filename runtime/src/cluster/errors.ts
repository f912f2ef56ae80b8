import { type Address, SynodError } from '@synod/protocol';
import { isName } from '@synod/protocol/internal/define';

/**
 * Validates the name of a service or topic.
 * @throws SynodError with `code`.
 */
export function checkRegistryName(name: string, what: string, code: string): void {
  if (isName(name)) return;
  const text = `Invalid name "${name.slice(0, 100)}" of a ${what}; use 1 to 128 letters, digits, ".", "-" and "_".`;
  throw new SynodError(code, text);
}

/** The error for an operation that needs a running local actor. `does` is its verb, such as `registers`. */
export const notLocalActorError = (actor: Address, node: string, does: string) =>
  new SynodError(
    'ACTOR_UNKNOWN',
    `No actor ${actor} is running on ${node}; a node ${does} only its own running actors.`,
  );

export const seedsUnreachableError = (node: string, timeoutMs: number | undefined) =>
  new SynodError(
    'SEEDS_UNREACHABLE',
    `${node} could not join through any seed within ${timeoutMs} ms; start the seeds, or check their addresses. The node keeps trying.`,
    { definite: false },
  );

export const clusterLeftError = (node: string) =>
  new SynodError('CLUSTER_LEFT', `${node} has left its cluster; create a new system to join again.`);

export const leaveTimeoutError = (node: string) =>
  new SynodError(
    'LEAVE_TIMEOUT',
    `${node} left before another member confirmed it; the others will detect it as dead.`,
  );

export const clusterDownedError = (node: string, why: string) =>
  new SynodError(
    'CLUSTER_DOWNED',
    `${node} was cut off by a partition, and ${why}; restart it after the partition has healed.`,
  );

export const clusterStoppedError = () =>
  new SynodError('SYSTEM_STOPPED', 'The actor system stopped before it had joined its cluster; create a new one.');
