import { haveSameTokens, type OwnershipTable } from '@synod/machines/internal/shard-ownership';
import type { Timer } from '@synod/runtime';
import { describeError } from '@synod/statechart/internal';
import type { EntityRow, EntitySummary } from '../contract/store.ts';
import { haveOneChart } from '../hosts/members.ts';
import type { EntityHost } from '../owner/context.ts';
import { hasOutdatedFields } from '../row/details.ts';
import { type EntityState, stateIfReadable } from '../row/state.ts';
import { chartOf } from '../settings/chart.ts';
import { pauseAfter } from '../shared/pace.ts';
import { idOfRow, shardOfRow } from '../values/ids.ts';
import { LOOK_PACE, PacedLook } from './paced-look.ts';
import { type QueriedTable, requestPageOf } from './rows.ts';

// Renews the stored fields after the option `fields` has changed without a new version. Nothing tells whether a
// function has changed, but other code can write a row only under another token of its shard. So the owner of shard 0
// checks each shard once for each token, and a row's owner stores what its own function gives. A renewal causes no
// further check, so neither hosts that disagree nor a field that reads the clock can keep the scan going.

/** A pass gives up after this many renewals have failed. */
const MAX_FAILED = 1_000;

/** One pass over the rows. It shares the loads of a look for stranded entities, and loads the rest after that look. */
export interface FieldPass {
  /** The ownership at its start. */
  readonly table: OwnershipTable;
  /** The errors of the renewals that have failed, by row id. */
  readonly failed: Map<string, unknown>;
  /** Selects the rows that the look has checked. */
  isCheckedByLook(row: EntitySummary): boolean;
  /** Has a row's owner renew its fields, if they are outdated. It never rejects. */
  check(row: EntityRow | undefined, state: EntityState | undefined): Promise<void>;
}

export class FieldScan {
  readonly #host: EntityHost;
  readonly #stored: QueriedTable;
  readonly #lookSoon: () => void;
  /** The last pass that has reached the last row. */
  #complete: FieldPass | undefined;
  /** Whether the next look begins a pass. */
  #isDue = true;
  /** The ownership at the start of the last pass, unless another one is due or runs. */
  #restingAt: OwnershipTable | undefined;
  #retry: Timer | undefined;

  constructor(host: EntityHost, stored: QueriedTable, lookSoon: () => void) {
    this.#host = host;
    this.#stored = stored;
    this.#lookSoon = lookSoon;
  }

  /** Call it with each ownership table. */
  follow(table: OwnershipTable): void {
    if (this.#restingAt && !haveSameTokens(this.#restingAt.shards, table.shards)) this.#becomeDue();
  }

  /** Begins a pass if one is due. It stays due until `finish` is called. */
  begin(table: OwnershipTable): FieldPass | undefined {
    const { context } = this.#host;
    // While another chart runs, either may be the one that stays.
    if (!this.#isDue || !context.fields || !haveOneChart(table, context.version, chartOf(context))) return undefined;
    const failed = new Map<string, unknown>();
    const check: FieldPass['check'] = async (row, state) => {
      if (!row || !state || failed.size >= MAX_FAILED || !this.#isUnchecked(row, table)) return;
      if (!hasOutdatedFields(context, row.id, state, row.details)) return;
      const renewal = context.peers.get(context.name)?.request(idOfRow(row.id), { type: 'read', renewsFields: true });
      await renewal?.catch((error: unknown) => failed.set(row.id, error));
    };
    return { table, failed, isCheckedByLook: () => false, check };
  }

  /** Checks the rows that the look has left. That may take long, so further looks neither wait for it nor end it. */
  async finish(pass: FieldPass): Promise<void> {
    const { clock, name, table, warn } = this.#host.context;
    const look = new PacedLook(clock, () => !this.#host.serves(0));
    const isLeft = (row: EntitySummary) => this.#isUnchecked(row, pass.table) && !pass.isCheckedByLook(row);
    const visit = ({ id }: EntitySummary) => table.load(id).then((row) => pass.check(row, stateIfReadable(row)));
    const firstFailure = () => pass.failed.values().next().value;
    this.#isDue = false;
    try {
      for await (const page of look.pages(this.#stored, {}, requestPageOf(this.#host.context))) {
        await Promise.all(page.filter(isLeft).map(visit));
        if (pass.failed.size >= MAX_FAILED) throw firstFailure();
      }
      if (!look.isOutdated()) this.#complete = pass;
      if (pass.failed.size > 0) throw firstFailure();
    } catch (error) {
      const text = `The renewal of the fields of the entities "${name}" has failed, and will be repeated: ${describeError(error)}`;
      if (!look.isOutdated()) {
        warn('ENTITY_STORE_UNAVAILABLE', text);
        this.#retry = clock.setTimer(() => this.#becomeDue(), pauseAfter(look.workedMs, LOOK_PACE));
      }
    }
    if (look.isOutdated()) return this.#becomeDue();
    this.#restingAt = pass.table;
    this.follow(this.#host.context.ownership());
  }

  close(): void {
    this.#retry?.cancel();
  }

  #becomeDue(): void {
    this.#retry?.cancel();
    this.#restingAt = undefined;
    this.#isDue = true;
    this.#lookSoon();
  }

  /** Queries compute the fields of other versions. These rows keep their own, which a rollback needs. */
  #isUnchecked({ id, details }: Pick<EntityRow, 'id' | 'details'>, { shards }: OwnershipTable): boolean {
    if (details?.version !== this.#host.context.version) return false;
    const shard = shardOfRow(id, shards.length);
    return this.#complete?.table.shards[shard]?.token !== shards[shard]?.token || !!this.#complete?.failed.has(id);
  }
}
