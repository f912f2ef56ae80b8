// A run requires that no acknowledged step is lost or doubled, and that no definite error has an effect. Messages
// arrive once and in order, and money is conserved. Each timer fires once and not early, each promise finishes, each
// account is migrated, and its stored history has every step once. No entity is parked or stays in memory.

import { type AccountEntry, OPENING_BALANCE, type Payment } from './journal.ts';
import { type AccountRecord, historyProblem } from './stored-history.ts';

export interface RecordedPayment extends Payment {
  /** The Unix time before the first attempt, in milliseconds. */
  readonly at: number;
  readonly hasKey: boolean;
  /** The payer gets no later request, so it leaves memory and only its timer can wake it. */
  readonly isDormant: boolean;
  /** The outcome of each attempt. `failed` is a definite error. */
  readonly attempts: ('ok' | 'failed' | 'unknown')[];
  /** If the first attempt succeeded: whether its snapshot was that of its own step. */
  snapshot?: 'own' | 'later' | 'earlier';
  /** Whether it was acknowledged again after the last failover. */
  isRepeated?: boolean;
}

export interface FinalAccount {
  readonly id: string;
  readonly balance: number;
  readonly version: number;
  readonly entries: readonly AccountEntry[];
  readonly records?: readonly AccountRecord[];
}

export interface EntityHistory {
  readonly payments: readonly RecordedPayment[];
  readonly accounts: readonly FinalAccount[];
  /** The last deployed version. */
  readonly version: number;
  readonly parked: readonly string[];
  /** The accounts whose timers or promises had not finished before the final reads loaded them. */
  readonly stuck: readonly string[];
  /** Whether failovers may have lost commits. The responses during the faults then prove nothing. */
  readonly isLossy?: boolean;
}

const nothingCovered = () => ({
  ...{ acknowledged: 0, keyless: 0, retried: 0, definiteErrors: 0, unknownOutcomes: 0, records: 0 },
  ...{ messages: 0, timers: 0, dormantTimers: 0, promises: 0, migrations: 0, ownSnapshots: 0, laterSnapshots: 0 },
});

export type EntityCoverage = ReturnType<typeof nothingCovered>;

type PaymentSteps = Record<AccountEntry['kind'], AccountEntry[]>;

/** Timers run on the monotonic clock, and the journal on the time of day. They may differ by this many milliseconds. */
const CLOCK_TOLERANCE_MS = 10;

/** Compares the responses that the clients got with the journals of all accounts. */
export function judgeEntities(history: EntityHistory): { problems: string[]; covered: EntityCoverage } {
  const { accounts, parked, stuck, version } = history;
  const payments = new Map(
    history.payments.map((payment) => [
      payment.id,
      { payment, steps: { accepted: [], sent: [], received: [] } as PaymentSteps },
    ]),
  );
  const problems = [
    ...parked.map((id) => `${id} is parked`),
    ...stuck.map((id) => `${id} was not woken for its timer or promise`),
  ];
  const covered = nothingCovered();
  for (const account of accounts) {
    if (account.version !== version)
      problems.push(`${account.id} was migrated to version ${account.version}, not ${version}`);
    for (const [at, entry] of account.entries.entries()) {
      const known = payments.get(entry.id);
      if (known?.payment[entry.kind === 'received' ? 'to' : 'from'] === account.id) known.steps[entry.kind].push(entry);
      else problems.push(`${account.id} has ${entry.kind} payment ${entry.id}, which was not meant for it`);
      const before = account.entries[at - 1]?.version ?? entry.version;
      if (entry.version > before) covered.migrations++;
      if (entry.version < before) problems.push(`${account.id} ran version ${entry.version} after ${before}`);
    }
  }
  const surplus = accounts.reduce((sum, { balance }) => sum + balance - OPENING_BALANCE, 0);
  if (surplus !== 0) problems.push(`money is not conserved: the total has changed by ${surplus}`);
  for (const { payment, steps } of payments.values()) {
    const problem = requestProblem(payment, steps, history) ?? effectProblem(payment, steps);
    if (problem) problems.push(`payment ${payment.id} from ${payment.from} to ${payment.to}: ${problem}`);
    count(covered, payment, steps);
  }
  return { problems: [...problems, ...orderProblems(accounts), ...historyProblems(accounts, covered)], covered };
}

function requestProblem(
  { attempts, snapshot, hasKey, isRepeated }: RecordedPayment,
  { accepted }: PaymentSteps,
  { isLossy }: EntityHistory,
): string | undefined {
  if (accepted.length > 1) return `it was applied ${accepted.length} times`;
  if (isLossy) return isRepeated && !accepted[0] ? 'it was repeated with its key, but has no effect' : undefined;
  if (!accepted[0]) return attempts.includes('ok') ? 'it was acknowledged, but is lost' : undefined;
  if (snapshot === 'earlier') return 'it got a snapshot without its own step';
  if (snapshot === 'later' && !hasKey) return 'it had no key, but got the snapshot of a later step';
  const { attempt } = accepted[0];
  if (attempts.slice(0, attempt).includes('ok')) return 'it was acknowledged, but only a later attempt took effect';
  return attempts[attempt] === 'failed' ? 'it took effect despite a definite error' : undefined;
}

function effectProblem(
  { mode, at, delayMs }: RecordedPayment,
  { accepted, sent, received }: PaymentSteps,
): string | undefined {
  const cause = { now: 'it was sent', timer: 'its timer fired', promise: 'its promise finished' }[mode];
  if (sent.length !== accepted.length) return `${cause} ${sent.length} times, not ${accepted.length}`;
  if (received.length !== sent.length) return `its message arrived ${received.length} times, not ${sent.length}`;
  const earlyMs = mode === 'timer' && sent[0] ? at + delayMs - sent[0].at : 0;
  return earlyMs > CLOCK_TOLERANCE_MS ? `its timer fired ${earlyMs} ms early` : undefined;
}

function* historyProblems(accounts: readonly FinalAccount[], covered: EntityCoverage): Generator<string> {
  for (const { id, entries, records } of accounts) {
    const problem = records && historyProblem(records, entries);
    if (problem) yield `the stored history of ${id} ${problem}`;
    covered.records += records?.length ?? 0;
  }
}

function* orderProblems(accounts: readonly FinalAccount[]): Generator<string> {
  const origins = new Map<number, { from: string; position: number }>();
  for (const { id: from, entries } of accounts)
    for (const [position, { kind, id }] of entries.entries()) if (kind === 'sent') origins.set(id, { from, position });
  for (const { id: to, entries } of accounts) {
    const last = new Map<string, number>();
    for (const { kind, id } of entries) {
      const origin = kind === 'received' && origins.get(id);
      if (!origin) continue;
      if (origin.position < (last.get(origin.from) ?? 0))
        yield `payment ${id} from ${origin.from} to ${to}: its message arrived out of order`;
      last.set(origin.from, origin.position);
    }
  }
}

function count(
  covered: EntityCoverage,
  { attempts, hasKey, mode, isDormant, snapshot }: RecordedPayment,
  { sent, received }: PaymentSteps,
): void {
  if (attempts.includes('ok')) {
    covered.acknowledged++;
    if (!hasKey) covered.keyless++;
    if (attempts.length > 1) covered.retried++;
  }
  if (snapshot === 'own') covered.ownSnapshots++;
  if (snapshot === 'later') covered.laterSnapshots++;
  covered.definiteErrors += attempts.filter((outcome) => outcome === 'failed').length;
  covered.unknownOutcomes += attempts.filter((outcome) => outcome === 'unknown').length;
  covered.messages += received.length;
  if (mode === 'timer') covered.timers += sent.length;
  if (isDormant) covered.dormantTimers += sent.length;
  if (mode === 'promise') covered.promises += sent.length;
}

/** The kinds of work that a run needs for a verdict, and did not have. */
export function missingCoverage(covered: EntityCoverage, hasDeployed: boolean): string[] {
  const needed = {
    'acknowledged payment': covered.acknowledged,
    message: covered.messages,
    'timer of a dormant account': covered.dormantTimers,
    promise: covered.promises,
    ...(hasDeployed && { migration: covered.migrations }),
  };
  return Object.entries(needed).flatMap(([name, number]) => (number === 0 ? [name] : []));
}
