import type { OwnerHealth, OwnershipMember } from '@synod/machines/internal/shard-ownership';
import { describeError } from '@synod/statechart/internal';
import { distinctUntilChanged, map, type Observable, Subject } from 'rxjs';
import type { EntitySettings } from '../settings/settings.ts';
import type { BatchedTable } from '../table/batched-table.ts';
import { receiptRowId } from '../values/ids.ts';
import { HostContacts } from './contacts.ts';

/** A row that never exists, so that no entity can make its load fail. */
const TEST_ROW = receiptRowId('', '');

/** The store counts as unreadable once loads have failed for this part of the lease. */
const UNREADABLE_AFTER = 0.6;

/** Finds out whether a host can serve the others, and logs why not. The ownership protocol draws the conclusions. */
export class HostHealth {
  readonly contacts: HostContacts;
  readonly #changed$ = new Subject<void>();
  /** Emits each change of the health. */
  readonly current$: Observable<OwnerHealth> = this.#changed$.pipe(
    map(() => ({ isFit: !this.storeError && !this.contacts.isIsolated, contacts: this.contacts.verdicts })),
    distinctUntilChanged(Object.is, JSON.stringify),
  );
  /** Set while the store is unreadable. */
  storeError: unknown;
  readonly #settings: EntitySettings;
  readonly #table: BatchedTable;
  #knownFailures = 0;
  #isTesting = false;
  #failingSince: number | undefined;
  #logged: string | undefined;

  constructor(settings: EntitySettings, table: BatchedTable) {
    this.#settings = settings;
    this.#table = table;
    this.contacts = new HostContacts(settings, () => this.#changed$.next());
  }

  /** Call it with the members of each answer of the store. */
  follow(members: readonly OwnershipMember[]): void {
    this.contacts.follow(members);
    if (!this.#isTesting && this.#table.failures !== this.#knownFailures) void this.#testStore();
    this.#changed$.next();
  }

  /** Logs the current problem, unless it was the last to be logged. */
  report(isAside: boolean): void {
    const { name, warn } = this.#settings;
    const problem = this.#problem();
    const text =
      problem && `This instance ${isAside ? 'takes no' : 'keeps its'} shards of the entities "${name}". ${problem}`;
    if (text && text !== this.#logged) warn(this.storeError ? 'ENTITY_STORE_UNAVAILABLE' : 'ENTITY_UNREACHABLE', text);
    this.#logged = text;
  }

  #problem(): string | undefined {
    if (this.storeError) return `It cannot read their store: ${describeError(this.storeError)}`;
    if (!this.contacts.isIsolated) return this.contacts.problem;
    return `It has no transport, so the other instances cannot reach it; give it one, or use host: false in a script.${this.#settings.transportAdvice}`;
  }

  /** A failed test counts as a failure, so the next heartbeat repeats it. */
  async #testStore(): Promise<void> {
    const { clock, leaseMs } = this.#settings;
    this.#isTesting = true;
    this.#knownFailures = this.#table.failures;
    this.#failingSince ??= clock.now();
    const since = this.#failingSince;
    try {
      await this.#table.call((store) => store.load([TEST_ROW]), 'health');
      this.#failingSince = undefined;
      this.storeError = undefined;
    } catch (error) {
      if (clock.now() - since >= UNREADABLE_AFTER * leaseMs) this.storeError = error;
    }
    this.#isTesting = false;
    this.#changed$.next();
  }
}
