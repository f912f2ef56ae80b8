// Assembles a node's host.

import { nodeOf } from '@synod/protocol';
import { describeError } from '@synod/protocol/internal';
import type { System } from '@synod/runtime';
import { internalsOf, wallTime } from '@synod/runtime/internal/hosting';
import type { HostContext } from './context.ts';
import { Directory, sendProfile } from './directory.ts';
import { Endpoint } from './endpoint.ts';
import { optionInvalidError, stoppedError } from './errors.ts';
import { readRunRequest, type Settings } from './input.ts';
import { Journal } from './journal.ts';
import { Leftovers } from './leftovers.ts';
import type { Item } from './messages.ts';
import { listInDoubt, resolve } from './operator.ts';
import { Parts } from './parts.ts';
import { Runs } from './runs.ts';
import { Scheduler } from './scheduler.ts';
import { stopWith } from './shutdown.ts';
import { type Row, Store } from './store.ts';
import { sweepForever } from './sweep.ts';
import { traceInDoubt } from './tracing.ts';
import type { Transactions } from './types.ts';

export interface StartedHost {
  readonly host: HostContext;
  readonly api: Transactions;
}

export async function startHost(system: System, settings: Settings): Promise<StartedHost> {
  const { host: runtime, isStopping } = internalsOf(system);
  const table = runtime.storage.table?.('#transactions');
  if (!table) throw optionInvalidError('system', 'give it a storage with tables, such as createLmdbStorage');
  const endpoint = new Endpoint(system);
  const scheduler = new Scheduler(runtime, () => endpoint.hasEnded);
  void system.closed.then(() => scheduler.stop());
  try {
    const journal = new Journal(table, runtime, scheduler);
    await table.read(() => {});
    const unique = [wallTime(runtime.clock), runtime.random() * 2 ** 32];
    const store = new Store(journal, unique.map((each) => Math.floor(Math.abs(each)).toString(36)).join(''));
    await journal.settled();
    if (journal.failure) throw journal.failure.error;
    const rows = await store.openRows();
    await endpoint.listen();
    if (isStopping()) throw stoppedError();
    if ('crash' in runtime.storage)
      runtime.warn(
        'TRANSACTION_STORAGE_VOLATILE',
        'Transactions are stored in memory, so a restart can leave resources locked; pass a storage on disk to createSystem.',
      );
    const host = { node: system.node, runtime, scheduler, journal, store, endpoint, settings };
    const api = serve(system, host, rows);
    traceInDoubt(system, api.inDoubt);
    return { host, api };
  } catch (error) {
    scheduler.stop();
    throw error;
  }
}

function serve(system: System, host: HostContext, rows: readonly Row[]): Transactions {
  const parts = new Parts(host);
  const directory = new Directory(host);
  const runs = new Runs(host, parts, directory);
  const leftovers = new Leftovers(host, parts);
  const route = (item: Item, node: string) => {
    if (item.kind === 'profileRequest') return sendProfile(host, node);
    if (item.kind === 'profile') return directory.receive(item, node);
    if (nodeOf(item.from) !== node || nodeOf(item.to) !== host.node) return;
    if (item.kind === 'chart' && item.message.type === 'Vote') runs.noteVote(item);
    if (item.kind === 'chart') parts.receive(item);
    else if (item.kind === 'inquiry') parts.answer(item);
    else runs.receive(item);
  };
  host.endpoint.receive = (item, node) => {
    try {
      if (!host.scheduler.isStopped) route(item, node);
    } catch (error) {
      const text = `A message from ${node} about a transaction was dropped: ${describeError(error)}`;
      host.runtime.warn('MESSAGE_UNDELIVERED', text, error);
    }
  };
  stopWith(system, host, parts, runs);
  for (const row of rows) {
    if (row.self === row.header.coordinator) runs.follow(row);
    parts.create(row).resume();
  }
  leftovers.watch();
  void sweepForever(host, parts);
  const checkRunning = () => {
    if (parts.isClosing || host.scheduler.isStopped) throw stoppedError();
  };
  return {
    async run(operations, options = {}) {
      checkRunning();
      return runs.run(readRunRequest(operations, options, host.settings));
    },
    inDoubt: () => listInDoubt({ host, parts, leftovers }),
    async resolve(id, decision) {
      checkRunning();
      return resolve({ host, parts, leftovers }, id, decision);
    },
  };
}
