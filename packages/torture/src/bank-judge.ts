import { type HistoryRecordOf, recordsOfType, type TortureHistory } from './history.ts';

export const ACCOUNT_COUNT = 10;
export const OPENING_BALANCE = 100;

type Transfer = HistoryRecordOf<'transfer'>;
type Audit = HistoryRecordOf<'audit'>;

const nameOf = ({ client, by, returnedAt }: Audit): string =>
  `The ${by}${by === 'backup' ? '' : ` of ${client}`} at ${(returnedAt / 1_000).toFixed(1)} s`;

/** Returns the first audit that shows wrong balances or receipts, as a message. */
export function bankProblem(history: TortureHistory): string | undefined {
  const transfers = new Map(recordsOfType(history, 'transfer').map((each) => [each.receipt, each]));
  for (const audit of recordsOfType(history, 'audit')) {
    const problem = sumProblem(audit) ?? receiptProblem(audit, transfers);
    if (problem) return `${nameOf(audit)} ${problem}.`;
  }
  return undefined;
}

function sumProblem({ balances }: Audit): string | undefined {
  if (balances.includes(null)) return `lacks account ${balances.indexOf(null)}`;
  const sum = balances.reduce((all: number, each) => all + Number(each), 0);
  const total = ACCOUNT_COUNT * OPENING_BALANCE;
  return sum === total ? undefined : `shows ${sum} in all accounts, not ${total}: ${balances.join(', ')}`;
}

/** The receipts must be those of the transfers that took effect, and explain each balance. */
function receiptProblem(audit: Audit, transfers: ReadonlyMap<string, Transfer>): string | undefined {
  if (!audit.receipts) return undefined;
  const receipts = new Set(audit.receipts);
  for (const { receipt, outcome, returnedAt = 0 } of transfers.values())
    if (outcome === 'done' && returnedAt < audit.invokedAt && !receipts.has(receipt))
      return `lacks transfer ${receipt}, which was acknowledged before`;
  const balances = Array.from({ length: ACCOUNT_COUNT }, () => OPENING_BALANCE);
  for (const receipt of receipts) {
    const transfer = transfers.get(receipt);
    if (!transfer) return `has transfer ${receipt}, which nobody asked for`;
    const { outcome, from, to, amount } = transfer;
    if (outcome === 'failed' || outcome === 'mismatch')
      return `has transfer ${receipt}, which was said to have had no effect`;
    balances[from] = Number(balances[from]) - amount;
    balances[to] = Number(balances[to]) + amount;
  }
  const wrong = balances.findIndex((balance, account) => balance !== audit.balances[account]);
  return wrong < 0
    ? undefined
    : `shows ${audit.balances[wrong]} in account ${wrong}, but its transfers make ${balances[wrong]}`;
}
