import { seedFrom } from '@synod/statechart/internal';

export const OPENING_BALANCE = 1_000;

/** A payment from one account to another: at once, when a timer fires, or when an invoked promise resolves. */
export interface Payment {
  readonly id: number;
  readonly mode: 'now' | 'timer' | 'promise';
  readonly from: string;
  readonly to: string;
  readonly amount: number;
  /** The delay of the timer, or the duration of the promise. */
  readonly delayMs: number;
}

/** One step of an account. The payer records `accepted` and then `sent`; the payee records `received`. */
export interface AccountEntry {
  readonly kind: 'accepted' | 'sent' | 'received';
  /** The id of the payment. */
  readonly id: number;
  /** For `accepted`: the index of the first attempt with the event that took effect. */
  readonly attempt: number;
  /** The Unix time of the step, in milliseconds. */
  readonly at: number;
  /** The version of the machine that took the step. */
  readonly version: number;
}

/** The context of an account. It drops the journal entries that the clients have collected, so it stays small. */
export interface AccountContext {
  readonly balance: number;
  /** Each migration adds 1. */
  readonly version: number;
  /** The number of dropped entries. */
  readonly offset: number;
  readonly entries: readonly AccountEntry[];
  /** A hash of all entries, including the dropped ones. */
  readonly hash: number;
  /** The number of running timers. */
  readonly timers: number;
  /** The payments that wait for a promise. */
  readonly queue: readonly Payment[];
}

export const hashWithEntry = (hash: number, { kind, id, attempt, at, version }: AccountEntry): number =>
  seedFrom(`${hash} ${kind} ${id} ${attempt} ${at} ${version}`);

/** Assembles the whole journal of one account from its snapshots. */
export class AccountJournal {
  readonly entries: AccountEntry[] = [];
  /** The hash of each prefix of `entries`. */
  readonly #hashes = [0];

  /**
   * Adds the entries of a snapshot, and returns a problem if it contradicts another snapshot.
   * `collected`: the number of entries that were known before the snapshot was requested.
   */
  add({ offset, entries, hash }: AccountContext, collected: number): string | undefined {
    const length = offset + entries.length;
    if (length < collected) return `has ${length} steps, after ${collected} were acknowledged`;
    for (const entry of entries.slice(this.entries.length - offset)) {
      this.entries.push(entry);
      this.#hashes.push(hashWithEntry(this.#hashes.at(-1) as number, entry));
    }
    return this.#hashes[length] === hash ? undefined : `has two different histories of its first ${length} steps`;
  }

  /** Compares a snapshot that was added with the step that accepted a payment. */
  compareWithStep({ offset, entries }: AccountContext, { id, mode }: Payment): 'own' | 'later' | 'earlier' {
    const start = this.entries.findLastIndex((entry) => entry.id === id && entry.kind === 'accepted');
    // An immediate payment is sent in the same step.
    const further = offset + entries.length - start - (mode === 'now' ? 2 : 1);
    return start < 0 || further < 0 ? 'earlier' : further > 0 ? 'later' : 'own';
  }
}
