import { isSharedReplica, REPLICA_FIELDS } from '@synod/replicated/internal/replica';
import { backUpDirectory, lagWarning } from '@synod/runtime/internal/backup';
import { forTerminal } from '@synod/terminal/escape';
import { type Output, paint } from '@synod/terminal/output';
import { whileWaiting } from '@synod/terminal/waiting';
import { checkHasStorage } from '../data-directory.ts';

/** Why nothing is known of a stored replica. */
const UNKNOWN = {
  stopped: 'the node is stopped, so the command cannot tell whether it is behind',
  silent: 'the node does not say whether it is behind (it is busy)',
  unopened: 'the node does not say whether it is behind (it has not opened the group, or wraps its storage)',
};

/** Backs up a data directory, and warns of each replica in it that its group has not confirmed. */
export async function copyNode(data: string, to: string, output: Output, signal: AbortSignal): Promise<void> {
  checkHasStorage(data);
  const source = { directory: data, signal, files: ['node.json'], fields: REPLICA_FIELDS };
  const { node, actors, lags } = await whileWaiting(output, `backing up ${data}`, backUpDirectory(source, to));
  const [unknown, told] = typeof lags === 'string' ? [UNKNOWN[lags], {}] : [UNKNOWN.unopened, lags];
  const stored = [...actors].filter(([, fields]) => isSharedReplica(node, fields)).map(([name]) => [name, unknown]);
  const message = lagWarning(to, { ...Object.fromEntries(stored), ...told });
  const warning = message && { code: 'BACKUP_MAY_LAG', message };
  output.result(`Backed up ${data} to ${to}.`, { backup: to, ...(warning && { warning }) });
  if (warning) output.remark(`${paint('yellow', 'warning')} ${warning.code}: ${forTerminal(warning.message)}`);
}
