import { setTimeout } from 'node:timers/promises';
import type { KvClient } from '@synod/kv/client';
import type { KvBackup } from '@synod/kv/internal';
import { isSynodError } from '@synod/protocol';
import { describeError } from '@synod/statechart/internal';
import { ACCOUNT_COUNT, OPENING_BALANCE } from './bank-judge.ts';
import {
  type ClientPlacement,
  longTimeoutClient,
  newClient,
  type OperationRecorder,
  THINK_MS,
  type TortureClientOptions,
} from './clients.ts';
import { SeededRandom } from './draw.ts';
import type { HistoryRecordOf } from './history.ts';

const ACCOUNT = 'account/';
/** Each transfer also writes a receipt, which shows the judge whether the transfer took effect. */
const RECEIPT = 'receipt/';

/** Uses longer operation and attempt timeouts, because a transaction takes several times as long as a write. */
const connect = (endpoints: readonly string[]) => newClient(endpoints, 8_000, 4_000);

const KEYS = Array.from({ length: ACCOUNT_COUNT }, (_, account) => `${ACCOUNT}${account}`);

type Audit = HistoryRecordOf<'audit'>;
type Entry = { readonly value: string; readonly revision: number };

const balancesOf = (entries: readonly ({ readonly value?: string } | null | undefined)[]): Audit['balances'] =>
  entries.map((entry) => (entry?.value === undefined ? null : Number(entry.value)));

/** Clients that move money between accounts on different shards, and read all accounts at once. */
export class BankWorkload {
  readonly records: (HistoryRecordOf<'transfer'> | Audit)[] = [];
  readonly #recorder: OperationRecorder;

  constructor(recorder: OperationRecorder) {
    this.#recorder = recorder;
  }

  /** Opens the accounts, before any fault. */
  static async open(apis: Readonly<Record<string, string>>): Promise<void> {
    const success = KEYS.map((key) => ({ type: 'put', key, value: `${OPENING_BALANCE}` }) as const);
    await longTimeoutClient(Object.values(apis)).transact({ success });
  }

  /** Runs one client until the signal is aborted. */
  async run(place: ClientPlacement, { seed, signal }: Pick<TortureClientOptions, 'seed' | 'signal'>): Promise<void> {
    const draw = new SeededRandom(seed, `bank ${place.number}`);
    for (let number = 1; !signal.aborted; number++) {
      const { name, kv } = place.now(connect);
      const chance = draw.between(0, 1);
      const [from, to] = draw.shuffled(KEYS.map((_, account) => account)) as [number, number];
      const wanted = { client: name, receipt: `${name}.${number}`, from, to, amount: draw.whole(1, 30) };
      const work =
        chance < 0.7 ? this.#transfer(kv, wanted) : this.#audit(name, kv, chance < 0.85 ? 'transaction' : 'list');
      // A failed read has no result to judge.
      await work.catch((error: unknown) => {
        if (!isSynodError(error)) throw error;
      });
      await setTimeout(draw.between(0, THINK_MS));
    }
  }

  /**
   * Reads accounts and receipts through each node, when all transactions have ended. Returns a problem if that fails.
   */
  async close(apis: Readonly<Record<string, string>>): Promise<string | undefined> {
    for (const [node, api] of Object.entries(apis)) {
      const kv = longTimeoutClient([api]);
      try {
        const receipts: string[] = [];
        const invokedAt = this.#recorder.now;
        for await (const { key } of kv.scan({ prefix: RECEIPT, keysOnly: true }))
          receipts.push(key.slice(RECEIPT.length));
        const balances = balancesOf(await read(kv, KEYS));
        const times = { invokedAt, returnedAt: this.#recorder.now };
        this.records.push({ type: 'audit', client: `final@${node}`, by: 'transaction', ...times, balances, receipts });
      } catch (error) {
        return `After all faults had ended, ${node} did not show the accounts: ${describeError(error)}`;
      }
    }
    return undefined;
  }

  /** Records the accounts and receipts of a backup. */
  auditBackup({ state }: KvBackup, invokedAt: number, returnedAt: number): void {
    const receipts = [...state.keys()].flatMap((key) => (key.startsWith(RECEIPT) ? key.slice(RECEIPT.length) : []));
    const balances = balancesOf(KEYS.map((key) => state.get(key)));
    this.records.push({ type: 'audit', client: 'backup', by: 'backup', invokedAt, returnedAt, balances, receipts });
  }

  async #audit(client: string, kv: KvClient, by: 'transaction' | 'list'): Promise<void> {
    const invokedAt = this.#recorder.now;
    const listed = by === 'list' ? (await kv.list({ prefix: ACCOUNT })).entries : undefined;
    const entries = listed ? KEYS.map((key) => listed.find((each) => each.key === key)) : await read(kv, KEYS);
    this.records.push({
      type: 'audit',
      client,
      by,
      invokedAt,
      returnedAt: this.#recorder.now,
      balances: balancesOf(entries),
    });
  }

  /** Reads both accounts, and writes them if nobody else has since. */
  async #transfer(
    kv: KvClient,
    wanted: Pick<HistoryRecordOf<'transfer'>, 'client' | 'receipt' | 'from' | 'to' | 'amount'>,
  ) {
    const keys = [KEYS[wanted.from], KEYS[wanted.to]] as [string, string];
    const [from, to] = await Promise.all(keys.map((key) => kv.get(key)));
    // Skip the transfer if an account is missing. The audits report that as a violation.
    if (!from || !to) return;
    const amount = Math.min(wanted.amount, Number(from.value));
    const begun = { type: 'transfer', ...wanted, amount, invokedAt: this.#recorder.now } as const;
    const at = this.records.push({ ...begun, outcome: 'unknown' }) - 1;
    try {
      const { succeeded } = await kv.transact({
        compare: [
          { key: keys[0], revision: from.revision },
          { key: keys[1], revision: to.revision },
        ],
        success: [
          { type: 'put', key: keys[0], value: `${Number(from.value) - amount}` },
          { type: 'put', key: keys[1], value: `${Number(to.value) + amount}` },
          { type: 'put', key: `${RECEIPT}${wanted.receipt}`, value: `${amount}` },
        ],
      });
      this.records[at] = { ...begun, outcome: succeeded ? 'done' : 'mismatch', returnedAt: this.#recorder.now };
    } catch (error) {
      if (!isSynodError(error)) throw error;
      const ended = error.definite && ({ outcome: 'failed', returnedAt: this.#recorder.now } as const);
      this.records[at] = { ...begun, outcome: 'unknown', ...ended, error: error.code };
    }
  }
}

async function read(kv: KvClient, keys: readonly string[]): Promise<(Entry | null)[]> {
  const { results } = await kv.transact({ success: keys.map((key) => ({ type: 'get', key })) });
  return results.map((result) => (result.type === 'get' ? result.entry : null));
}
