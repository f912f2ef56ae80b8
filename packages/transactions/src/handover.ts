// Moves a node from its own storage to shared decisions.

import { actorOf } from '@synod/protocol';
import { wallTime } from '@synod/runtime/internal/hosting';
import { pack, packOperation } from './codec.ts';
import type { DecisionStore } from './decisions.ts';
import { optionInvalidError } from './errors.ts';
import { Journal } from './local/journal.ts';
import { type Row, Store, TABLE } from './local/store.ts';
import type { NodeContext } from './node.ts';

const PAGE = 1_000;

/** Copies the keys of the commits on the node's storage to the shared store, which would otherwise apply them again. */
export async function handOver(context: NodeContext, decisions: DecisionStore): Promise<void> {
  const { runtime, scheduler, settings, token } = context;
  const table = runtime.storage.table?.(TABLE);
  if (!table || !(await table.read((reader) => reader.get('identity')))) return;
  const journal = new Journal(table, runtime, scheduler);
  const store = new Store(journal, token);
  if ((await store.openRows()).length > 0)
    throw optionInvalidError(
      'decisions',
      `the node's storage has open transactions, so run without it until inDoubt() is empty`,
    );
  const progress = `copied/${await decisions.open(token, settings.prepareTimeoutMs)}`;
  let from = journal.get<string>(progress);
  do {
    journal.set(progress, from);
    const { names, next } = await store.finishedBefore(Number.MAX_SAFE_INTEGER, PAGE, from);
    await Promise.all(
      names.flatMap((name) => store.finishedRow(name) ?? []).map((row) => copy(context, decisions, row)),
    );
    from = next;
  } while (from !== undefined);
  await journal.settled();
}

async function copy({ runtime, settings }: NodeContext, decisions: DecisionStore, row: Row): Promise<void> {
  const { id, header, decision, finishedAt = 0 } = row;
  const keepMs = finishedAt + settings.keyTtlMs - wallTime(runtime.clock);
  if (header.key === undefined || decision !== 'commit' || keepMs <= 0) return;
  const resources = header.participants.map(actorOf).sort();
  const operations = pack([...resources.map((name) => packOperation(name, undefined)), header.fingerprint]);
  // If the node crashes between these calls, the long lease keeps other instances from aborting the record.
  const record = { id, key: header.key, resources, operations, leaseMs: keepMs + 60_000 };
  let first = await decisions.begin(record);
  if (first.id !== id && first.decision === 'abort') {
    // An instance got the key before this node moved.
    await decisions.update({ id: first.id, freesKey: true });
    first = await decisions.begin(record);
  }
  if (first.id !== id)
    runtime.warn(
      'TRANSACTION_KEY_TAKEN',
      `Transaction ${first.id} has the key of the commit ${id}; check whether both were applied.`,
    );
  await decisions.update({ id, decision, keepMs });
}
