// Assembles a host whose records are on the node's storage.

import { nodeOf } from '@synod/protocol';
import type { System } from '@synod/runtime';
import { requireStorage } from '@synod/runtime/internal/hosting';
import { describeError } from '@synod/statechart/internal';
import { optionInvalidError } from '../errors.ts';
import { Leftovers } from '../leftovers.ts';
import type { Item } from '../messages.ts';
import type { Host, NodeContext } from '../node.ts';
import { Resources } from '../resources.ts';
import type { HostContext } from './context.ts';
import { Directory, sendProfile } from './directory.ts';
import { Journal } from './journal.ts';
import { listInDoubt, resolve } from './operator.ts';
import { Parts } from './parts.ts';
import { Runs } from './runs.ts';
import { stopWith } from './shutdown.ts';
import { Status } from './status.ts';
import { type Row, Store, TABLE } from './store.ts';
import { sweepForever } from './sweep.ts';

/** Reads the node's storage. The returned function starts the host. */
export async function openHost(system: System, context: NodeContext): Promise<() => Host> {
  const { runtime, scheduler, token } = context;
  requireStorage(system, 'the open transactions', 'decisions');
  const table = runtime.storage.table?.(TABLE);
  if (!table) throw optionInvalidError('system', 'give it a storage with tables, such as createLmdbStorage');
  const journal = new Journal(table, runtime, scheduler);
  await table.read(() => {});
  const store = new Store(journal, token);
  await journal.settled();
  if (journal.failure) throw journal.failure.error;
  const rows = await store.openRows();
  const resources = new Resources(context, store.identity);
  return () => serve(system, Object.assign(context, { journal, store, resources }), rows);
}

function serve(system: System, host: HostContext, rows: readonly Row[]): Host {
  const parts = new Parts(host);
  const directory = new Directory(host);
  const runs = new Runs(host, parts, directory);
  const leftovers = new Leftovers(host, parts);
  const status = new Status(host, parts);
  const operated = { host, parts, leftovers, status };
  const inDoubt = () => listInDoubt(operated);
  const route = (item: Item, node: string) => {
    if (item.kind === 'profileRequest') return item.about ? status.answer(item.about, node) : sendProfile(host, node);
    if (item.kind === 'profile') return (item.about ? status : directory).receive(item, node);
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
  stopWith(system, host, parts, runs, inDoubt);
  for (const row of rows) {
    if (row.self === row.header.coordinator) runs.follow(row);
    parts.create(row).resume();
  }
  leftovers.watch();
  void sweepForever(host, parts);
  return {
    isClosing: () => parts.isClosing,
    run: (request) => runs.run(request),
    inDoubt,
    status: (id) => status.of(id),
    resolve: (id, decision) => resolve(operated, id, decision),
  };
}
