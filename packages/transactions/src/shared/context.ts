import { describeError } from '@synod/statechart/internal';
import type { DecisionStore } from '../decisions.ts';
import type { NodeContext } from '../node.ts';
import type { Resources } from '../resources.ts';

/** The services of a host that keeps its records in a store which all instances share. */
export interface SharedContext extends NodeContext {
  readonly resources: Resources;
  /** The identity of the store. */
  readonly identity: string;
}

/**
 * The time after which other instances take a silent one's transaction.
 * Those that wait for its locks can then still commit.
 */
export const leaseMsOf = ({ settings }: NodeContext): number =>
  Math.min(Math.max(settings.prepareTimeoutMs / 2, 500), 10_000);

/** Calls the store, and logs a failure before it passes it on. */
export async function withStore<T>(host: NodeContext, call: (store: DecisionStore) => Promise<T>): Promise<T> {
  try {
    return await call(host.settings.decisions as DecisionStore);
  } catch (error) {
    const text = `Transactions wait until the database of the decisions works again: ${describeError(error)}`;
    if (!host.scheduler.isStopped) host.runtime.warn('TRANSACTION_STORAGE_FAILED', text, error);
    throw error;
  }
}
