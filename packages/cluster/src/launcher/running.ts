import { isSynodError } from '@synod/protocol';
import { askControl } from './control-client.ts';
import { errnoCodeOf } from './json-file.ts';
import { type ClusterState, readState } from './state-file.ts';

/** Timeout for the launcher, in milliseconds. A launcher that does not answer in time counts as running. */
const ANSWER_MS = 3_000;

/**
 * Finds the running cluster of a data directory.
 * Undefined if there is none, or only the state file of a killed launcher.
 * The process id alone is not enough, because the system reuses ids; the launcher has to answer.
 * @throws SynodError `DATA_DIRECTORY_CORRUPT`, `DATA_DIRECTORY_UNUSABLE`.
 */
export async function findRunning(directory: string): Promise<ClusterState | undefined> {
  const known = await readState(directory);
  if (!known || !isAlive(known.pid)) return undefined;
  try {
    await askControl(known.control, 'GET', '/nodes', { timeoutMs: ANSWER_MS });
  } catch (error) {
    if (isSynodError(error, 'CLUSTER_NOT_RUNNING')) return undefined;
  }
  return known;
}

function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch (error) {
    return errnoCodeOf(error) === 'EPERM';
  }
}
