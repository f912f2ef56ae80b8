import { createInterface } from 'node:readline';
import { storageClusterOf, successorNodeFile, writeNodeFile } from '@synod/cluster/standalone/node-file';
import { isSynodError, SynodError } from '@synod/protocol';
import { type RecoveryPlan, recoverGroups } from '@synod/replicated';
import type { System } from '@synod/runtime';
import { acceptCopy, type CopyDraft, isIncompleteBackup } from '@synod/runtime/internal/backup';
import { usageError } from '@synod/terminal/options';
import { formatTable, Output } from '@synod/terminal/output';
import { whileWaiting } from '@synod/terminal/waiting';
import { checkHasStorage, hasStorage, openAs, openAsOwner } from '../data-directory.ts';

export interface RecoverFlags {
  readonly data: string;
  readonly peers?: readonly string[];
  readonly cluster?: string;
  readonly tokensAbove?: number | 'clock';
  readonly empty?: readonly string[];
  readonly node?: string;
  readonly yes?: boolean;
  readonly json?: boolean;
}

const LACKS_WRITES =
  'These files lack their latest writes, as when they were copied from a running node. The earlier data is whole.';

const INCOMPLETE =
  'This backup is incomplete: its file redo.log or witness is cut off or missing, so it may lack writes. Transfer it again.';

export async function runRecovery(flags: RecoverFlags): Promise<void> {
  const output = new Output(flags.json === true);
  try {
    if (hasStorage(flags.data) || !(flags.node && flags.cluster && flags.empty)) checkHasStorage(flags.data);
    const checking = async () => (hasStorage(flags.data) ? acceptCopy(flags.data) : undefined);
    const draft = await whileWaiting(output, `checking ${flags.data}`, checking());
    await recover(flags, output, draft).finally(() => draft?.close());
  } catch (error) {
    if (!isSynodError(error, 'STORAGE_CORRUPT') || !error.details?.reason) throw error;
    // The storage's own advice is for a node whose peers still have the data.
    const text = `${error.details.file} is damaged (${error.details.reason}). Keep it, and recover from another backup or another node's disk. To back up a running node, use "synod copy".`;
    throw new SynodError('STORAGE_CORRUPT', text, { details: error.details });
  }
}

async function recover(flags: RecoverFlags, output: Output, draft: CopyDraft | undefined): Promise<void> {
  const { data, peers = [], empty } = flags;
  const loss = isIncompleteBackup(data, draft !== undefined) ? INCOMPLETE : draft && LACKS_WRITES;
  const system = await whileWaiting(
    output,
    `opening ${data}`,
    openSystem({ ...flags, data: draft?.directory ?? data }),
  );
  const { node } = system;
  let needsChange = peers.length === 0;
  try {
    if ((flags.node ?? node) !== node) throw usageError(`${data} belongs to ${node}, and a node keeps its name.`);
    const nodeFile = await successorNodeFile(data, flags.cluster);
    // The store adds the nodes that join.
    if (nodeFile) needsChange = false;
    const tokensAbove = flags.tokensAbove ?? (nodeFile && 'clock');
    if (tokensAbove === undefined)
      throw usageError(
        'Give --tokens-above clock. If the app stores fencing tokens in 32 bits, give a number above all tokens so far instead.',
      );
    const confirm = async (found: RecoveryPlan) => {
      const plan = loss ? { ...found, warnings: [loss, ...found.warnings] } : found;
      output.result(describePlan(plan), { plan });
      if (!flags.yes && !(await askOperator(output))) return false;
      // From here on, the node cannot start until the last step has renamed its storage to match this file.
      if (nodeFile) await writeNodeFile(data, nodeFile);
      return true;
    };
    const cluster = nodeFile ? storageClusterOf(nodeFile) : flags.cluster;
    await recoverGroups({ system, peers, tokensAbove, cluster, empty, confirm });
  } finally {
    await system.shutdown();
  }
  await draft?.commit();
  const where = flags.cluster ? ` in the cluster ${flags.cluster}` : '';
  const more = needsChange ? ' Add them with changeMembers, because --peers names none.' : '';
  output.result(`Recovered. Start ${node}${where}, then let the other nodes join with empty directories.${more}`, {
    recovered: node,
  });
}

const openSystem = ({ data, node, cluster }: RecoverFlags): Promise<System> =>
  !hasStorage(data) && node && cluster ? openAs(data, node, cluster, false) : openAsOwner(data, false);

function describePlan({ groups, warnings }: RecoveryPlan): string {
  const rows = groups.map((group) => [group.name, group.lastLogTerm, group.lastLogIndex, group.members].map(String));
  const table = formatTable([['GROUP', 'TERM', 'INDEX', 'FORMER MEMBERS'], ...rows], () => undefined);
  return [table, '', ...warnings, ''].join('\n');
}

async function askOperator(output: Output): Promise<boolean> {
  if (output.isJson || !process.stdin.isTTY) {
    output.remark('Add --yes to confirm.');
    return false;
  }
  const terminal = createInterface({ input: process.stdin, output: process.stderr, prompt: 'Type "yes" to go on: ' });
  terminal.prompt();
  const answer = await terminal[Symbol.asyncIterator]().next();
  terminal.close();
  return answer.value?.trim() === 'yes';
}
