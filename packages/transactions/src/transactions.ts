import { SynodError } from '@synod/protocol';
import { processWide } from '@synod/protocol/internal';
import type { System } from '@synod/runtime';
import { internalsOf } from '@synod/runtime/internal/hosting';
import { stoppedError } from './errors.ts';
import { type StartedHost, startHost } from './host.ts';
import { readSettings } from './input.ts';
import type { Transactions, TransactionsOptions } from './types.ts';

const hosts = processWide('transactionHosts', () => new WeakMap<System, Promise<StartedHost>>());

/**
 * Starts this node's host of transactions, and resumes those that were open. Call it on every node that takes part.
 * On a system with `reuse`, a further call replaces the resources and the options.
 * @throws SynodError `OPTION_INVALID`, `NAME_TAKEN`, `SYSTEM_STOPPED`, or an error of the storage.
 */
export async function transactions(options: TransactionsOptions): Promise<Transactions> {
  const settings = readSettings(options);
  const { system } = options;
  const { reuse, isStopping } = internalsOf(system);
  if (isStopping()) throw stoppedError();
  if (hosts.has(system) && !reuse)
    throw new SynodError(
      'NAME_TAKEN',
      `Transactions already run on ${system.node}; pass all resources in one call. If this same process reloads the code, pass reuse: 'app' to createSystem.`,
    );
  const starting = hosts.get(system) ?? startHost(system, settings);
  hosts.set(system, starting);
  starting.catch(() => hosts.delete(system));
  const { host, api } = await starting;
  host.settings = settings;
  return api;
}
