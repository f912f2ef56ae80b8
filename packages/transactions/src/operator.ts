// Lists and resolves the transactions in doubt.

import { actorOf, nodeOf } from '@synod/protocol';
import type { HostContext } from './context.ts';
import { notResolvedError, resolutionPendingError, transactionInvalidError, unwritableError } from './errors.ts';
import type { Leftovers } from './leftovers.ts';
import { isId, processesOf } from './messages.ts';
import type { Part } from './part.ts';
import type { Parts } from './parts.ts';
import type { Decision, TransactionInDoubt } from './types.ts';

interface Operated {
  readonly host: HostContext;
  readonly parts: Parts;
  readonly leftovers: Leftovers;
}

const describe = ({
  row,
  isCoordinator,
  state,
  isBlocked,
  waitingFor,
  error,
  durableDecision,
}: Part): TransactionInDoubt => ({
  id: row.id,
  protocol: row.header.protocol,
  ...(!isCoordinator && { resource: actorOf(row.self) }),
  state,
  ...(durableDecision && { decision: durableDecision }),
  blocked: isBlocked,
  waitingFor,
  since: row.since,
  ...(error !== undefined && { error }),
});

export function listInDoubt({ host, parts, leftovers }: Operated): TransactionInDoubt[] {
  const orphaned = { protocol: host.settings.protocol, state: 'orphaned', blocked: true, waitingFor: [] };
  const orphans = Array.from(leftovers.orphans.values(), (orphan) => ({ ...orphan, ...orphaned }));
  // A participant without an operation holds nothing. Its abort may only answer a late message about an erased commit.
  const open = [...parts.open.values()].filter(({ isCoordinator, row }) => isCoordinator || row.operation);
  return [...open.map(describe), ...orphans].sort((a, b) => a.since - b.since);
}

export async function resolve({ host, parts, leftovers }: Operated, id: string, decision: Decision): Promise<void> {
  const { journal, store, scheduler, node } = host;
  if (typeof id !== 'string') throw transactionInvalidError('id', 'pass an id from inDoubt()');
  if (decision !== 'commit' && decision !== 'abort')
    throw transactionInvalidError('decision', `use 'commit' or 'abort'`);
  await journal.settled();
  if (journal.failure) throw unwritableError(node, journal.failure.error);
  const stored = isId(id) ? await store.finishedRowsOf(id) : [];
  const open = [...parts.open.values()].filter(({ row }) => row.id === id);
  const header = (open[0]?.row ?? stored[0])?.header;
  const local = header ? processesOf(header).filter((each) => nodeOf(each) === node) : [];
  const known = local.map((self) => parts.rowOf({ id, self })?.decision).find((each) => each && each !== decision);
  const isOrphaned = [...leftovers.orphans.values()].some((orphan) => orphan.id === id);
  if (!header && !isOrphaned) throw notResolvedError(id, `${node} has no record of it`);
  if (known) throw notResolvedError(id, `its decision is ${known}`);
  if (open.some((part) => !part.row.decision && !part.isUncertain))
    throw notResolvedError(id, 'its votes are still being collected; it decides or times out by itself');
  for (const part of open) {
    if (part.isUncertain) {
      part.row.isImposed = true;
      part.deliver({ type: decision === 'commit' ? 'Commit' : 'Abort' });
    } else if (part.isCoordinator) {
      // The coordinator stops repeating its decision. Its record stays, in case the lost node returns and asks.
      part.finish();
    }
  }
  await journal.settled();
  if (journal.failure || scheduler.isStopped) throw resolutionPendingError(id);
  if (isOrphaned) await leftovers.resolve(id, decision);
}
