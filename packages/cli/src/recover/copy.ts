import { isSharedReplica, otherSources, REPLICA_FIELDS } from '@synod/replicated/internal/replica';
import { type BackupContent, backUpDirectory, checkLags, describeLags } from '@synod/runtime/internal/backup';
import { forTerminal } from '@synod/terminal/escape';
import { type Output, paint } from '@synod/terminal/output';
import { whileWaiting } from '@synod/terminal/waiting';
import { checkHasStorage } from '../data-directory.ts';

/** Why nothing is known of a stored replica. */
const UNKNOWN = {
  stopped: 'the node is stopped, so the command cannot tell whether it is behind',
  silent: 'the node is too busy to say whether it is behind',
  unopened:
    'the node has not opened the group, or wraps its storage, so it cannot tell whether it is behind. If the app no longer uses the group, erase it with system.storage.erase',
};

/** The reason for each stored replica of which the node has said nothing. */
function unknownLags({ node, actors, lags }: BackupContent): Record<string, string> {
  const [reason, told] = typeof lags === 'string' ? [UNKNOWN[lags], {}] : [UNKNOWN.unopened, lags];
  const unknown = [...actors].filter(([name, fields]) => !Object.hasOwn(told, name) && isSharedReplica(node, fields));
  return Object.fromEntries(unknown.map(([name, fields]) => [name, `${reason} (${otherSources(node, fields)})`]));
}

/** Backs up a data directory. If its node runs, each replica in it must be up to date. Otherwise the command warns. */
export async function copyNode(data: string, to: string, output: Output, signal: AbortSignal): Promise<void> {
  checkHasStorage(data);
  const check = (content: BackupContent) => content.lags === 'stopped' || checkLags(unknownLags(content));
  const source = { directory: data, signal, files: ['node.json'], fields: REPLICA_FIELDS, check };
  const causes = describeLags(
    unknownLags(await whileWaiting(output, `backing up ${data}`, backUpDirectory(source, to))),
  );
  const warning = causes && {
    code: 'BACKUP_MAY_LAG',
    message: `The backup ${to} may lack acknowledged writes ${causes}.`,
  };
  output.result(`Backed up ${data} to ${to}.`, { backup: to, ...(warning && { warning }) });
  if (warning) output.remark(`${paint('yellow', 'warning')} ${warning.code}: ${forTerminal(warning.message)}`);
}
