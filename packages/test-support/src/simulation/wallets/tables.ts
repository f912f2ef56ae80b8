import type { LedgerRow } from '@synod/torture/wallets/records';
import { LEDGER_SQL } from '@synod/torture/wallets/wallet';
import type { InboxRow } from '../../../../entities/src/contract/store.ts';
import type { Fleet } from '../entities/fleet.ts';

/** A lost connection or a conflict, after which a new transaction may succeed. */
export class TransientError extends Error {}

export interface SimulatedTransaction {
  /** Runs a statement of the wallets' app or of `sqlSender`. */
  execute(text: string, values?: unknown[]): void;
  /** Throws if the transaction has ended, or the database has restarted. */
  checkOpen(): void;
  commit(): void;
  rollBack(): void;
}

type SentMessage = Record<'id' | 'data', unknown> & { readonly message: object };

const creationOf = ([, id, key, version, data]: unknown[]): SentMessage => ({
  id,
  data,
  message: { key: key ?? undefined, version: Number(version) },
});

const eventOf = ([, id, event, key, version, optional, data]: unknown[]): SentMessage => ({
  id,
  data,
  message: {
    event: JSON.parse(String(event)),
    key: key ?? undefined,
    version: Number(version),
    optional: optional === 'true',
  },
});

/** The app's table and the inbox. A failover loses their commits together with those of the entities. */
export class SimulatedTables {
  ledger: readonly LedgerRow[] = [];
  inbox: readonly InboxRow[] = [];
  readonly watchers = new Set<(ids?: readonly string[]) => void>();
  readonly #fleet: Fleet;
  #sequence = 0;
  #keys = 0;

  constructor(fleet: Fleet) {
    this.#fleet = fleet;
    fleet.database.otherBackUps.push(() => {
      const { ledger, inbox } = this;
      const sequence = this.#sequence;
      return () => {
        Object.assign(this, { ledger, inbox });
        this.#sequence = sequence;
        for (const watcher of this.watchers) watcher();
      };
    });
  }

  begin(): SimulatedTransaction {
    const { database } = this.#fleet;
    const { epoch } = database;
    const ledger: LedgerRow[] = [];
    const inbox: InboxRow[] = [];
    let isOpen = true;
    const checkOpen = () => {
      if (!isOpen || epoch !== database.epoch) throw new TransientError('simulated loss of a connection');
    };
    return {
      checkOpen,
      execute: (text, values = []) => {
        checkOpen();
        if (text === LEDGER_SQL.conflict) throw new TransientError('simulated serialization failure');
        if (text === LEDGER_SQL.insert) ledger.push(ledgerRowOf(values as [number, number, number]));
        else if (text.includes('.entity_create(')) inbox.push(this.#inboxRowOf(creationOf(values)));
        else if (text.includes('.entity_send(')) inbox.push(this.#inboxRowOf(eventOf(values)));
        else this.#fleet.world.fail('no unexpected error', `the database does not know the statement ${text}`);
      },
      commit: () => {
        checkOpen();
        isOpen = false;
        const isNew = ({ id, amount }: LedgerRow) => amount > 0 || !this.ledger.some((row) => row.id === id);
        this.ledger = [...this.ledger, ...ledger.filter(isNew)];
        this.inbox = [...this.inbox, ...inbox].sort((a, b) => a.sequence - b.sequence);
        for (const watcher of this.watchers) watcher([...new Set(inbox.map(({ id }) => id))]);
      },
      rollBack() {
        isOpen = false;
      },
    };
  }

  /** A row gets its number before its commit, as in PostgreSQL. */
  #inboxRowOf({ id, message, data }: SentMessage): InboxRow {
    return {
      id: String(id),
      sequence: ++this.#sequence,
      key: `00000000-0000-4000-8000-${String(++this.#keys).padStart(12, '0')}`,
      at: Math.round(this.#fleet.now),
      message: JSON.stringify(message),
      data: new Uint8Array(Buffer.from(String(data), 'base64')),
    };
  }
}

const ledgerRowOf = ([id, transaction, amount]: [number, number, number]): LedgerRow => ({ id, transaction, amount });
