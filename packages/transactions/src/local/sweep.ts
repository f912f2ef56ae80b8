// Asks the charts of expired transactions to forget them.

import { wallTime } from '@synod/runtime/internal/hosting';
import { describeError } from '@synod/statechart/internal';
import { processesOf, storageOf } from '../messages.ts';
import type { HostContext } from './context.ts';
import type { Part } from './part.ts';
import type { Parts } from './parts.ts';
import type { Row } from './store.ts';

/** The number of parts that forget at once, and the shortest pause after them. */
const PAGE = 500;
const PAUSE_MS = 10;

type Storages = Set<string | undefined>;

const intervalOf = ({ settings }: HostContext) => Math.min(Math.max(settings.keyTtlMs / 4, 100), 60_000);

const peerStorages = ({ id, header, self }: Row) =>
  processesOf(header).flatMap((each) => (each === self ? [] : [storageOf(id, header, each) || each]));

/**
 * The first sweep is at the start, because a script may end before the second. If a resource's node has lost its
 * storage, the records of its transactions may stay for good. Each start of a coordinator also leaves up to two small
 * records on a node.
 */
export async function sweepForever(host: HostContext, parts: Parts): Promise<never> {
  for (;;) {
    await sweep(host, parts).catch((error: unknown) => {
      parts.forgetting.clear();
      const text = `Finished transactions could not be erased: ${describeError(error)}`;
      if (!host.scheduler.isStopped) host.runtime.warn('TRANSACTION_STORAGE_FAILED', text, error);
    });
    await host.scheduler.sleep(intervalOf(host));
  }
}

async function sweep(host: HostContext, parts: Parts): Promise<void> {
  // The extra interval lets the transaction expire on the other nodes too.
  const time = wallTime(host.runtime.clock) - host.settings.keyTtlMs - intervalOf(host);
  /** This sweep skips the transactions of storages that do not answer, so that they do not delay the rest. */
  const silent: Storages = new Set();
  let from: string | undefined;
  do {
    const { names, next } = await host.store.finishedBefore(time, PAGE, from);
    const asking = names
      .flatMap((name) => host.store.finishedRow(name) ?? [])
      .filter((row) => !parts.mustKeep(row) && !peerStorages(row).some((each) => silent.has(each)))
      .map((row) => parts.create(row).restore());
    if (names.length > 0) await forget(host, parts, asking);
    addSilent(silent, asking);
    from = next;
  } while (from !== undefined);
}

async function forget({ scheduler, settings }: HostContext, { forgetting }: Parts, asking: Part[]): Promise<void> {
  for (const part of asking) {
    forgetting.set(part.name, part);
    part.deliver({ type: 'transaction.forget' });
  }
  let waitedMs = 0;
  do {
    const pauseMs = Math.max(PAUSE_MS, waitedMs / 2);
    await scheduler.sleep(pauseMs);
    waitedMs += pauseMs;
  } while (forgetting.size > 0 && waitedMs < settings.prepareTimeoutMs);
  forgetting.clear();
}

function addSilent(silent: Storages, asking: readonly Part[]): void {
  for (const { row } of asking) for (const storage of peerStorages(row)) silent.add(storage);
  for (const { row, heard } of asking)
    for (const each of heard.keys()) silent.delete(storageOf(row.id, row.header, each) || each);
}
