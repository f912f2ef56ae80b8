import { type Address, nodeOf } from '@synod/protocol';
import { splitError, timeoutError } from '../errors.ts';
import { type Report, workOf } from '../messages.ts';
import type { Timer } from '../scheduler.ts';
import type { TransactionResult } from '../types.ts';
import type { HostContext } from './context.ts';
import { provenDecision, type Row } from './store.ts';

/** After the decision, a run asks for missing reports this often within `prepareTimeoutMs`. */
const POLLS = 10;

/** After this many polls, a run stops waiting for resources to apply the decision. */
const PATIENCE = 5;

/** One call of `run`. It waits for the decision, and then for the participants' reports. */
export class Run {
  id: string;
  /** Whether this call began its transaction, and did not join it. */
  hasBegun = false;
  isSettled = false;
  /** The result of `workOf` for the transaction whose result the call has got. */
  work: string | undefined;
  readonly result: Promise<TransactionResult>;
  readonly #host: HostContext;
  readonly #reports = new Map<Address, Report>();
  readonly #deadline: Timer;
  #poll: Timer | undefined;
  #polls = 0;
  /** The coordinator's row, once its decision is durable. */
  #row: Row | undefined;
  #resolve!: (result: TransactionResult) => void;
  #reject!: (error: unknown) => void;

  constructor(host: HostContext, id: string, timeoutMs: number) {
    this.#host = host;
    this.id = id;
    this.result = new Promise((resolve, reject) => {
      this.#resolve = resolve;
      this.#reject = reject;
    });
    this.#deadline = host.scheduler.after(timeoutMs, () => this.end(timeoutError(this.id, timeoutMs)));
  }

  /** `isRepeat`: the participants may have reported before this run began. */
  decided(row: Row, isRepeat = false): void {
    if (this.#row || this.isSettled) return;
    this.#row = row;
    if (isRepeat || (row.decision === 'abort' && row.header.key !== undefined)) this.#inquire(row);
    this.#wait(row);
  }

  receive(report: Report): void {
    const row = this.#row;
    const wasSparing = row && this.#sparesOthers(row);
    if (!this.#hasApplied(report.from)) this.#reports.set(report.from, report);
    if (wasSparing && !this.#sparesOthers(row)) this.#inquire(row);
    this.#check();
  }

  /** Resolves if the result is known, and otherwise rejects with `error`. */
  end(error?: unknown): void {
    const split = this.#split();
    const result = split === undefined ? this.#known() : undefined;
    this.isSettled = true;
    this.#deadline.cancel();
    this.#poll?.cancel();
    this.work = this.#row && this.#outcome(this.#row)?.work;
    if (result) this.#resolve(result);
    else this.#reject(split === undefined ? error : splitError(split));
  }

  #hasApplied(participant: Address): boolean {
    return this.#reports.get(participant)?.isApplied === true;
  }

  #wait(row: Row): void {
    this.#poll = this.#host.scheduler.after(row.header.prepareTimeoutMs / POLLS, () => {
      this.#polls++;
      this.#inquire(row);
      this.#wait(row);
    });
    this.#check();
  }

  /**
   * An inquiry binds the key, which would abort an earlier call that has reached only the first participant.
   * So that one is asked first.
   */
  #sparesOthers({ header: { ordered, key, participants }, decision }: Row): boolean {
    if (!ordered || key === undefined || decision === 'commit') return false;
    const first = this.#reports.get(participants[0] as Address);
    return first ? !first.decision && this.#polls < POLLS * participants.length : this.#polls === 0;
  }

  /** Repeats the decision first, because a participant may have missed it. */
  #inquire(row: Row): void {
    const { id, self: from, header, decision, reason } = row;
    const asked = this.#sparesOthers(row) ? header.participants.slice(0, 1) : header.participants;
    const { endpoint } = this.#host;
    const news = decision === 'commit' ? { message: { type: 'Commit' } } : { message: { type: 'Abort' }, header };
    for (const to of asked.filter((each) => !this.#hasApplied(each))) {
      endpoint.send(nodeOf(to), { kind: 'chart', id, from, to, reason, ...news });
      endpoint.send(nodeOf(to), { kind: 'inquiry', id, from, to });
    }
  }

  #check(): void {
    const isDue = this.#polls >= PATIENCE || this.#row?.header.participants.every((each) => this.#hasApplied(each));
    if (isDue && this.#known()) this.end();
  }

  /** The id of a transaction that has committed in one place, and aborted in another. */
  #split(): string | undefined {
    const own = this.#row ? [{ first: this.#row.id, proven: provenDecision(this.#row) }] : [];
    const all = [...own, ...this.#reports.values()];
    const hasCommitted = (id: string) => all.some(({ first, proven }) => first === id && proven === 'commit');
    return all.find(({ first, proven }) => proven === 'abort' && hasCommitted(first))?.first;
  }

  #known(): TransactionResult | undefined {
    const outcome = this.#row && this.#outcome(this.#row);
    if (!this.#row || !outcome?.decision) return undefined;
    const { id, decision, reason } = outcome;
    const pending = this.#row.header.participants.filter((each) => !this.#hasApplied(each));
    return { id, decision, ...(decision === 'abort' && reason !== undefined && { reason }), pending };
  }

  /**
   * An abort says nothing about other transactions with the same key. A commit needs the key at every participant, so
   * one participant that has bound it to an aborted transaction proves that none commits.
   */
  #outcome(row: Row): Pick<Report, 'id' | 'decision' | 'reason' | 'work'> | undefined {
    const own = { id: row.id, decision: row.decision, reason: row.reason, work: workOf(row.header) };
    if (row.decision === 'commit' || row.header.key === undefined) return own;
    const reports = row.header.participants.flatMap((each) => this.#reports.get(each) ?? []);
    const others = reports.filter(({ first }) => first !== row.id);
    // A commit of this transaction counts too: a coordinator that was restored from a backup may have presumed its
    // abort.
    const other = reports.find(({ decision }) => decision === 'commit') ?? others.find(({ decision }) => decision);
    if (other) return { ...other, id: other.first };
    return others.length === 0 && reports.length > 0 ? own : undefined;
  }
}
