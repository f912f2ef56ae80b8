import type { OwnershipTable } from '@synod/machines/internal/shard-ownership';
import type { Timer } from '@synod/runtime';
import { describeError } from '@synod/statechart/internal';
import type { EntityTable } from '../contract/store.ts';
import { withoutClients } from '../hosts/members.ts';
import type { EntityHost, OwnerContext } from '../owner/context.ts';
import { pauseAfter } from '../shared/pace.ts';
import { FieldScan } from './field-scan.ts';
import type { KindRows } from './kind-rows.ts';
import { LOOK_PACE, PacedLook } from './paced-look.ts';
import { totalOf } from './rows.ts';
import { type Sleepers, waitingIn } from './sleepers.ts';
import { findStranded, isAheadOfReceivers, nothingStranded, type Stranded } from './stranded.ts';
import { isRolledBack, recordStranded, tokenSumOf } from './stranded-record.ts';

/** The hosts' versions and charts must stay the same for this many milliseconds, so that a restart raises no alarm. */
const SETTLE_MS = 30_000;

/** A line names this many states. */
const MAX_STATES = 5;

function commonestStatesOf({ byState }: Sleepers): string {
  const states = [...byState].sort(([, a], [, b]) => b - a).map(([state, n]) => `${n} in ${JSON.stringify(state)}`);
  return states.slice(0, MAX_STATES).join(', ') + (states.length > MAX_STATES ? ', and others' : '');
}

/** One line for each cause. */
function complaintsOf(name: string, found: Stranded): string[] {
  const { newer, newestVersion, newerDone, unfit, sleepers, messages } = found;
  const done = newerDone > 0 ? ` ${newerDone} of them have finished.` : '';
  const [example] = unfit;
  return [
    newer > 0 &&
      `No host can run ${newer} of the entities "${name}", because versions up to ${newestVersion} have stored them. Their requests fail, and their timers wait; deploy version ${newestVersion} or a later one.${done}`,
    example &&
      `No host can run ${totalOf(unfit)} of the entities "${name}", because migrate lacks an entry or a state for them, as for version ${example.details?.version} in ${JSON.stringify(example.states.at(-1))}; correct the option migrate.`,
    sleepers.failing > 0 &&
      `No host can run ${sleepers.failing} of the entities "${name}", because their migration fails or is missing, as for the id ${JSON.stringify(sleepers.failingId)}. Its snapshot has the reason; correct the option migrate.`,
    waitingIn(sleepers) > 0 &&
      `${waitingIn(sleepers)} of the entities "${name}" have gained work that does not start by itself, such as an invoke: ${commonestStatesOf(sleepers)}. Call migrateAll() to start it for all of them; the earlier machine cannot run them afterwards.`,
    messages > 0 &&
      `No host can deliver ${messages} of the messages that the entities "${name}" have sent, because they need a later version of their receiver, or their migration fails; deploy that version, or correct its option migrate.`,
  ].filter((text) => typeof text === 'string');
}

/**
 * Reports what no host can run, or what waits for `migrateAll`. The owner of shard 0 does so for the whole kind. It
 * looks after each change of the hosts' charts, and repeats that only while anything is or may become stranded.
 * With the option `fields`, it also looks when `FieldScan` asks for that.
 */
export class StrandedMonitor {
  readonly #host: EntityHost;
  readonly #context: OwnerContext;
  readonly #rows: KindRows;
  readonly #opened: EntityTable;
  readonly #fields: FieldScan;
  #found = nothingStranded();
  #versions = '';
  /** The time of day at which `#versions` or `#isReporter` last changed. */
  #changedAt = 0;
  /** The sum of the shards' tokens at the last look, if no further look is planned. */
  #restingTokens: number | undefined;
  #isReporter = false;
  #isClosed = false;
  /** Whether the store may hold a report of this instance. */
  #hasStored = false;
  /** The timer of the next or the running look. */
  #timer: Timer | undefined;

  constructor(host: EntityHost, rows: KindRows, opened: EntityTable) {
    this.#host = host;
    this.#context = host.context;
    this.#rows = rows;
    this.#opened = opened;
    this.#fields = new FieldScan(host, rows.stored, () => this.lookSoon());
  }

  get counts(): Readonly<Record<'stranded' | 'strandedMessages' | 'awaitingMigration', number>> {
    const { newer, unfit, sleepers, messages } = this.#found;
    return {
      stranded: newer + totalOf(unfit) + sleepers.failing,
      strandedMessages: messages,
      awaitingMigration: waitingIn(sleepers),
    };
  }

  /** Call it with each ownership table. */
  follow(table: OwnershipTable): void {
    const isReporter = table.shards[0]?.owner === this.#context.instance;
    const versions = [...new Set(withoutClients(table).members.map(({ version, chart }) => `${version} ${chart}`))]
      .sort()
      .join();
    // The recorded count of a rollback holds only until a shard moves.
    const hasMoved = this.#restingTokens !== undefined && this.#restingTokens !== tokenSumOf(table);
    if (hasMoved && isRolledBack(table, this.#context.version)) this.lookSoon();
    this.#fields.follow(table);
    if (isReporter === this.#isReporter && versions === this.#versions) return;
    this.#changedAt = this.#context.wallTime();
    this.#isReporter = isReporter;
    this.#versions = versions;
    // The next owner of the shard goes on reporting.
    if (!isReporter) this.#found = nothingStranded();
    this.lookSoon();
    for (const peer of this.#context.peers.values()) peer.versionsChanged();
  }

  /** Call it when the versions of this kind or of a receiver have changed. */
  lookSoon(): void {
    this.#schedule(SETTLE_MS);
  }

  /** Call it when entities may have ceased to be stranded. */
  recount(): void {
    if (Object.values(this.counts).some(Boolean)) this.#schedule(0);
    // A look in progress may have counted them.
    else if (this.#restingTokens === undefined) this.lookSoon();
  }

  close(): void {
    this.#isClosed = true;
    this.#fields.close();
    this.#found = nothingStranded();
    this.lookSoon();
  }

  #schedule(ms: number): void {
    this.#timer = void this.#timer?.cancel();
    this.#restingTokens = undefined;
    if (this.#isClosed || !(this.#isReporter || this.#hasStored)) return;
    const timer = this.#context.clock.setTimer(() => void this.#look(() => this.#timer !== timer), ms);
    this.#timer = timer;
  }

  async #look(isOutdated: () => boolean): Promise<void> {
    const { clock, name } = this.#context;
    const look = new PacedLook(clock, isOutdated);
    const table = this.#context.ownership();
    try {
      const pass = this.#isReporter ? this.#fields.begin(table) : undefined;
      const found = this.#isReporter ? await findStranded(this.#host, this.#rows, look, pass) : nothingStranded();
      if (isOutdated()) return;
      if (pass) void this.#fields.finish(pass);
      const isAny = this.#announce(found);
      if (isAny || this.#hasStored) await this.#store(isAny ? found : undefined);
      if (this.#isReporter && !isOutdated()) await recordStranded(this.#host, found, table, this.#changedAt);
      if (!isAny && !(await isAheadOfReceivers(this.#context))) {
        if (!isOutdated()) this.#restingTokens = tokenSumOf(table);
        return;
      }
    } catch (error) {
      const text = `The look for stranded entities "${name}" has failed, and will be repeated: ${describeError(error)}`;
      // A host that has lost its lease has logged the outage.
      if (!isOutdated() && this.#host.serves(0)) this.#context.warn('ENTITY_STORE_UNAVAILABLE', text);
    }
    if (!isOutdated()) this.#schedule(pauseAfter(look.workedMs, LOOK_PACE));
  }

  /** Logs what has changed. Returns whether anything is stranded. */
  #announce(found: Stranded): boolean {
    const { name, warn } = this.#context;
    const before = complaintsOf(name, this.#found);
    const now = complaintsOf(name, found);
    this.#found = found;
    for (const text of now) if (!before.includes(text)) warn('ENTITY_STRANDED', text);
    if (before.length > 0 && now.length === 0)
      warn('ENTITY_STRANDED_ENDED', `None of the entities "${name}" or of their messages is stranded any more.`);
    return now.length > 0;
  }

  async #store(found: Stranded | undefined): Promise<void> {
    this.#hasStored = true;
    await this.#opened.report?.(
      this.#context.instance,
      found && { unfit: found.unfit, senders: found.senders, sleepers: found.sleepers.ids },
    );
    this.#hasStored = found !== undefined;
  }
}
