import { type EntityStore, type EntityTable, entities } from '@synod/entities';
import { RESULT_MARK, WALLET, walletMachine } from '@synod/torture/wallets/wallet';
import type { EntityInbox } from '../../../../entities/src/contract/inbox.ts';
import type { SqlRuns, SqlTransaction } from '../../../../entities/src/contract/sql-runs.ts';
import { Fleet, type Instance } from '../entities/fleet.ts';
import { SimulatedTables, TransientError } from './tables.ts';

export const hasStoredResult = ({ data }: { data: Uint8Array | null }): boolean =>
  data !== null && Buffer.from(data).includes(RESULT_MARK);

/** The hosts of wallets. Their store also has an inbox and transactions, like the PostgreSQL store. */
export class WalletFleet extends Fleet {
  readonly tables: SimulatedTables = new SimulatedTables(this);
  /** The host of each transaction of `fromSql` that has not been ended. */
  readonly openTransactions = new Map<object, Instance>();
  readonly #random = this.world.random('wallets');

  protected override async open(instance: Instance): Promise<void> {
    const { system, process, kinds } = instance;
    const open: EntityStore['open'] = async (options) => {
      const table = await this.database.storeFor(process).open(options);
      const sqlRuns: SqlRuns = {
        begin: (limitMs) => this.#call(instance, () => {}).then(() => this.#begin(instance, table, limitMs)),
      };
      return { ...table, inbox: this.#inboxFor(instance), sqlRuns };
    };
    const store = this.storeCalls.wrap({ open }, instance);
    const machine = walletMachine({
      sleep: (ms) => process.sleep(ms),
      drawId: () => this.#random.integer(1, 2 ** 31 - 1),
    });
    kinds.set(WALLET, await entities({ ...this.plan.options, name: WALLET, system, store, machine }));
    if (instance.phase === 'starting') instance.phase = 'open';
  }

  #call<T>(instance: Instance, perform: () => T | Promise<T>, isCommit = false): Promise<T> {
    return this.storeCalls
      .call(instance, isCommit ? 'sql commit' : 'sql', async () => perform())
      .catch(({ message }: Error) => Promise.reject(new TransientError(message)));
  }

  #inboxFor(instance: Instance): Pick<EntityInbox, 'schema' | 'watch' | 'receivers' | 'load' | 'remove'> {
    const { tables, database } = this;
    const random = this.#random;
    const pageOf = (id: string) => {
      const waiting = tables.inbox.filter((row) => row.id === id);
      const rows = waiting.slice(0, random.pick([0, 2, 32, 32]));
      return { id, epoch: database.epoch, rows, hasMore: rows.length < waiting.length };
    };
    const receivers = () => [...new Set(tables.inbox.map(({ id }) => id))].sort();
    return {
      schema: 'synod',
      watch(onSent) {
        const watcher: typeof onSent = (ids) =>
          instance.process.clock.setTimer(() => onSent(ids), random.between(0, random.pick([10, 10, 500])));
        const unwatch = () => tables.watchers.delete(watcher);
        tables.watchers.add(watcher);
        instance.onEnd.add(unwatch);
        return unwatch;
      },
      receivers: (after, limit) =>
        this.#call(instance, () =>
          receivers()
            .filter((id) => id > after)
            .slice(0, limit),
        ),
      load: (ids) => this.#call(instance, () => ids.map(pageOf)),
      remove: (pages) =>
        this.#call(instance, () => {
          if (pages.some(({ epoch }) => epoch !== database.epoch)) throw new Error('simulated restart');
          const keys = new Set(pages.flatMap(({ rows }) => rows.map(({ key }) => key)));
          tables.inbox = tables.inbox.filter(({ key }) => !keys.has(key));
        }),
    };
  }

  #begin(instance: Instance, table: EntityTable, limitMs: number): SqlTransaction {
    const { world } = this;
    const transaction = this.tables.begin();
    let usedAt = world.time.now();
    let isCommitSent = false;
    let isCommitted = false;
    const send = (statement: () => unknown) => {
      const arrive = () => {
        if (world.time.now() > usedAt + limitMs) transaction.rollBack();
        usedAt = world.time.now();
        transaction.checkOpen();
        return statement();
      };
      return this.#call(instance, arrive, isCommitSent);
    };
    const client = { query: (text: string, values?: unknown[]) => send(() => transaction.execute(text, values)) };
    this.openTransactions.set(transaction, instance);
    return {
      run: async (work) => work(client),
      commit: async (write) => {
        world.check('the oracle sees stored results', !hasStoredResult(write) && `${write.id} has no mark`);
        isCommitSent = true;
        await send(async () => {
          if ((await table.commit([write])).length > 0) {
            world.count('refused commit of SQL');
            throw new Error('simulated refusal of a write');
          }
          transaction.commit();
          isCommitted = true;
          if (!this.openTransactions.has(transaction)) world.count('commit of SQL after its failure');
        }).catch((error) => {
          if (isCommitted) world.count('commit of SQL without an answer');
          throw error;
        });
      },
      isTransient: (error) => error instanceof TransientError,
      end: async () => {
        this.openTransactions.delete(transaction);
        // A commit that is on its way cannot be taken back.
        if (!isCommitSent) transaction.rollBack();
      },
    };
  }
}
