import { type Entities, fromSql, sqlSender } from '@synod/entities';
import { assign, createMachine, setup } from 'xstate';
import type { Payout, WalletContext, WalletEntry, WalletEvent, WalletHoldings } from './records.ts';

export const WALLET = 'wallet';

/** Only the result of a payout has this text, so a search of the rows' bytes finds the stored results. */
export const RESULT_MARK = 'result of a payout';

/** The app's table and its statements. Nothing in the table prevents a second row for a payout. */
export const LEDGER_SQL = {
  create: `CREATE TABLE ledger (id int, transaction int, amount int);
    CREATE UNIQUE INDEX ON ledger (id) WHERE amount < 0`,
  insert: 'INSERT INTO ledger VALUES ($1, $2, $3) ON CONFLICT DO NOTHING',
  conflict: 'DO $$ BEGIN RAISE serialization_failure; END $$',
} as const;

export const walletSender = sqlSender({
  name: WALLET,
  version: 1,
  machine: createMachine({ types: { events: {} as WalletEvent } }),
});

interface WalletSurroundings {
  sleep(ms: number): Promise<unknown>;
  /** Returns a random 31-bit number, which tells the attempts of a payout apart. */
  drawId(): number;
}

/** The logic ignores its `signal`, so only Synod can stop the commit. */
const payOut = ({ sleep, drawId }: WalletSurroundings) =>
  fromSql<{ transaction: number; mark: string }, Payout>(
    async ({ client, input: { id, wallet, amount, holdMs, ending } }) => {
      const transaction = drawId();
      await client.query(LEDGER_SQL.insert, [id, transaction, amount]);
      await walletSender.send(client, wallet, { type: 'RECEIPT', id });
      await sleep(holdMs);
      if (ending === 'throw') throw new Error('simulated failure of a payout');
      if (ending === 'conflict' && transaction % 2 === 0) await client.query(LEDGER_SQL.conflict);
      return { transaction, mark: RESULT_MARK };
    },
  );

const runningPayout = ({ queue }: WalletContext) => queue[0] as Payout;
const refundAs = (kind: WalletEntry['kind']) =>
  ({ target: 'idle', actions: { type: 'end', params: { kind } } }) as const;

/** A wallet refunds a payout whenever it leaves `paying` without a result. */
export const walletMachine = (surroundings: WalletSurroundings) =>
  setup({
    types: { context: {} as WalletContext, events: {} as WalletEvent },
    actors: { payOut: payOut(surroundings) },
    delays: { deadline: ({ context }) => runningPayout(context).deadlineMs },
    actions: {
      end: assign(({ context }, entry: Omit<WalletEntry, 'id'>) => ({
        balance: context.balance + (entry.kind === 'paid' ? 0 : runningPayout(context).amount),
        entries: [...context.entries, { ...entry, id: runningPayout(context).id }],
        queue: context.queue.slice(1),
      })),
    },
  }).createMachine({
    context: { balance: 0, entries: [], queue: [] },
    on: {
      DEPOSIT: {
        guard: ({ event }) => !event.deposit.isRejected,
        actions: assign(({ context, event: { deposit, transaction } }) => ({
          balance: context.balance + deposit.amount,
          entries: [...context.entries, { kind: 'deposited', id: deposit.id, transaction }],
        })),
      },
      WITHDRAW: {
        actions: assign(({ context, event: { payout } }) => ({
          balance: context.balance - payout.amount,
          queue: [...context.queue, payout],
        })),
      },
      RECEIPT: {
        actions: assign({ entries: ({ context, event }) => [...context.entries, { kind: 'receipt', id: event.id }] }),
      },
    },
    initial: 'idle',
    states: {
      idle: { always: { guard: ({ context }) => context.queue.length > 0, target: 'paying' } },
      paying: {
        invoke: {
          src: 'payOut',
          input: ({ context }) => runningPayout(context),
          onDone: {
            target: 'idle',
            actions: { type: 'end', params: ({ event }) => ({ kind: 'paid', transaction: event.output.transaction }) },
          },
          onError: refundAs('failed'),
        },
        after: { deadline: refundAs('expired') },
        on: {
          CANCEL: refundAs('cancelled'),
        },
      },
    },
  });

/** Reads all wallets and their kept messages. */
export async function readWallets(kind: Entities): Promise<WalletHoldings> {
  const wallets: WalletHoldings['wallets'][number][] = [];
  const kept: WalletEvent[] = [];
  for await (const { id } of kind.list()) wallets.push({ id, ...(await kind.get(id).getSnapshot())?.context });
  // A repeated deposit names its own transaction, so it is refused as another event. The first one has the money.
  for await (const { event, code } of kind.keptMessages.list())
    if (code !== 'KEY_REUSED') kept.push(event as WalletEvent);
  return { wallets, kept };
}
