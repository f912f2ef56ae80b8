import { isSynodError, SynodError } from '@synod/protocol';
import { redactValue } from '@synod/protocol/internal/secrets';
import { canonical } from '@synod/protocol/internal/values';
import { describeError, withPatchedGlobals } from '@synod/statechart/internal';
import {
  type ActorHost,
  type ActorRecord,
  changesValues,
  checkShape,
  checkVersions,
  conversionsOfEvent,
  type Migration,
  migratedMessage,
  unknownNames,
  type Versions,
} from '@synod/statechart/internal/host';
import type { AnyStateMachine } from 'xstate';
import { asRecord } from '../values/as-record.ts';
import { judgeStep } from './judge.ts';
import { NEEDS_WAKE, needsWake } from './missing-timers.ts';
import { type Release, reasonOfFailure, releaseBefore, restorerOf, started, upgradeFailed } from './restore.ts';
import { STORED_ENTITIES, type StoredEntity, type StoredMessage, type StoredSender } from './stored.ts';
import { UnmatchedNames } from './unmatched.ts';

/** Options of `checkUpgrade` for stored entities. */
export interface EntityUpgradeOptions extends Versions {
  /** The result of `entities`, usually with `host: false`. It is only read. */
  readonly entities: { readonly name: string; get(id: string): unknown };
  /** The version of the old machine. Default: the one before `version`. */
  readonly from?: number;
  /** Called after each entity. */
  readonly onProgress?: (progress: { readonly entities: number; readonly steps: number }) => void;
  readonly signal?: AbortSignal;
}

/** The entities or steps with one cause. */
interface UpgradeFinding {
  readonly cause: string;
  count: number;
  /** The first 100 entities. */
  readonly ids: string[];
  /** For steps: the first one, as a record in the history of the first entity. */
  readonly example?: { readonly sequence: number; readonly detail?: string };
}

/** The findings and the coverage of `checkUpgrade` for stored entities. */
export interface EntityUpgradeReport {
  readonly entities: number;
  /** The entities that have a recorded step. */
  readonly withHistory: number;
  /** The open kinds, whose unsent and kept messages were read. The messages of other kinds are not checked. */
  readonly senders: readonly string[];
  readonly steps: { readonly same: number; readonly different: number; readonly unchecked: number };
  /** The running and parked entities that would not restore, and the messages whose migration fails. */
  readonly unrestorable: readonly UpgradeFinding[];
  /** The finished entities that would not restore. They stay readable with their old context. */
  readonly outdated: readonly UpgradeFinding[];
  readonly different: readonly UpgradeFinding[];
  readonly unchecked: readonly UpgradeFinding[];
  /** The stored values that stay as they are, although they may need a conversion. */
  readonly unconverted: readonly UpgradeFinding[];
  /** The context fields that a migration drops without naming them in `drops`, or that `recover` does not put back. */
  readonly dropped: readonly UpgradeFinding[];
  /** The timers that a migration cancels, and the delayed events that the entry of an active state has gained. */
  readonly missingTimers: readonly UpgradeFinding[];
  /** The names in `delays` and `drops` that match nothing. */
  readonly unmatched: readonly string[];
  /** The timers, invokes and context fields that a restore adds. */
  readonly added: readonly string[];
}

const MAX_IDS = 100;
const MAX_CAUSES = 200;

class Findings {
  total = 0;
  readonly #byCause = new Map<string, UpgradeFinding>();

  add(given: string, id: string, example?: UpgradeFinding['example']): void {
    const cause = this.#byCause.size < MAX_CAUSES || this.#byCause.has(given) ? given : 'other causes';
    const finding = this.#byCause.get(cause) ?? { cause, count: 0, ids: [], ...(example && { example }) };
    this.#byCause.set(cause, finding);
    this.total++;
    finding.count++;
    if (finding.ids.length < MAX_IDS && finding.ids.at(-1) !== id) finding.ids.push(id);
  }

  get list(): readonly UpgradeFinding[] {
    return [...this.#byCause.values()].sort((a, b) => b.count - a.count);
  }
}

/** The kinds of records that are no step of the machine. */
const NO_STEPS = ['start', 'parked', 'resumed', 'migrated'];

const WITHHELD = 'the error is withheld, because it may quote a secret';

/** The errors of a persisted snapshot say what to do. Others may quote the row. */
const whyUnreadable = (error: unknown): string =>
  isSynodError(error) && ['SNAPSHOT_INVALID', 'SNAPSHOT_VERSION_UNKNOWN'].includes(error.code)
    ? redactValue(error.message)
    : 'its row is unreadable';

const childIdsOf = ({ children = {} }: ActorRecord['snapshot']): string[] =>
  Object.entries(children).flatMap(([id, { snapshot }]) => [id, ...childIdsOf(snapshot)]);

export class EntityCheck {
  readonly progress = { entities: 0, steps: 0 };
  readonly senders: string[] = [];
  readonly #found = {
    unrestorable: new Findings(),
    outdated: new Findings(),
    different: new Findings(),
    unchecked: new Findings(),
    unconverted: new Findings(),
    dropped: new Findings(),
    missingTimers: new Findings(),
  };
  readonly #unmatched = new UnmatchedNames();
  readonly #added = new Set<string>();
  /** The ids of the stored children, and the types of the incoming messages. */
  readonly #storedNames = new Set<string>();
  readonly #releases: readonly [Release, Release];
  readonly #restore: ReturnType<typeof restorerOf>;
  readonly #isOfRows: boolean;
  #withHistory = 0;
  #same = 0;

  /** `rowHost` restores the app's own rows, for which no scan starts the work that they have gained. */
  constructor(
    before: AnyStateMachine,
    after: AnyStateMachine,
    options: Omit<EntityUpgradeOptions, 'entities'>,
    rowHost?: ActorHost,
  ) {
    const { version = 1, migrate = {}, shapes } = options;
    this.#releases = [releaseBefore(before, options), { machine: after, version, migrate, shapes }];
    this.#restore = restorerOf(this.#releases[0], after, options, rowHost);
    this.#isOfRows = rowHost !== undefined;
  }

  async check(entity: StoredEntity, signal: AbortSignal | undefined): Promise<void> {
    let record: ActorRecord | null = null;
    try {
      record = entity.actor();
      if (!record) return;
      for (const id of childIdsOf(record.snapshot)) this.#storedNames.add(id);
      const { restored, unconverted, dropped, missingTimers } = this.#restore(record, entity.dropped);
      this.#unmatched.note(restored);
      const step = started(restored);
      for (const each of restored.added) this.#added.add(each);
      if (this.#isOfRows && needsWake(record, step)) this.#found.missingTimers.add(NEEDS_WAKE, entity.id);
      for (const each of unconverted) this.#found.unconverted.add(each, entity.id);
      for (const each of dropped) this.#found.dropped.add(redactValue(each), entity.id);
      for (const each of [...missingTimers, ...restored.unstarted]) this.#found.missingTimers.add(each, entity.id);
    } catch (error) {
      const cause = record ? this.#causeWithoutSecrets(error, record, entity) : whyUnreadable(error);
      this.#found[record?.snapshot.status === 'done' ? 'outdated' : 'unrestorable'].add(cause, entity.id);
    }
    this.progress.entities++;
    const { steps } = this.progress;
    try {
      if (record) await this.#checkHistory(entity, signal);
    } catch (error) {
      if (!isSynodError(error, 'ENTITY_UNREADABLE')) throw error;
      this.#found.unchecked.add(`the history is unreadable: ${describeError(error.cause)}`, entity.id);
    }
    if (this.progress.steps > steps) this.#withHistory++;
  }

  /** The findings omit the text of an error, which may quote a secret. */
  checkMessage({ receiver, id, version, values }: StoredMessage, name: string): void {
    const [old, next] = this.#releases;
    const isIncoming = receiver === name;
    const what = `the message ${values.event.type} to "${receiver}"`;
    const from = isIncoming ? version : (old.version ?? 1);
    const migrations = Object.entries(next.migrate ?? {}).flatMap(([key, each]) => (Number(key) >= from ? each : []));
    if (isIncoming) this.#storedNames.add(values.event.type);
    const own = isIncoming ? migrations : [];
    const isMissed = (conversions: readonly unknown[]) =>
      migrations.some((each, at) => changesValues(each) && !conversions[at]);
    const { unconverted } = this.#found;
    try {
      const conversions = conversionsOfEvent(structuredClone(values.event), own);
      if (Object.keys(values.event).length > 1 && isMissed(conversions)) unconverted.add(what, id);
      if (values.input !== undefined && isMissed(own.map(({ input }) => input)))
        unconverted.add(`the input of ${what}`, id);
      if (isIncoming) migratedMessage(values, version, next);
    } catch {
      this.#found.unrestorable.add(`${what} cannot be migrated from version ${version || 'unknown'}`, id);
    }
  }

  /** An error may quote any part of a secret in any encoding, so its text comes from a restore without the secrets. */
  #causeWithoutSecrets(error: unknown, record: ActorRecord, entity: StoredEntity): string {
    const reason = reasonOfFailure(error);
    const redacted = entity.redact(record);
    const redactFields = (context: unknown) =>
      entity.redact({ ...record, snapshot: { ...record.snapshot, context: context as never } }).snapshot.context;
    const dropped = entity.dropped?.map((each) => ({ ...each, fields: redactFields(each.fields) }));
    if (canonical([record, entity.dropped]) === canonical([redacted, dropped])) return redactValue(reason);
    try {
      started(this.#restore(redacted, dropped).restored);
      return WITHHELD;
    } catch (other) {
      const shown = reasonOfFailure(other);
      return redactValue(shown === reason ? shown : `${WITHHELD}; with redacted values, it is: ${shown}`);
    }
  }

  async #checkHistory(entity: StoredEntity, signal: AbortSignal | undefined): Promise<void> {
    let last: ActorRecord | undefined;
    for await (const step of entity.history()) {
      signal?.throwIfAborted();
      const isCreation = step.kind === 'created';
      const given = { before: isCreation ? undefined : last, step };
      last = step.actor;
      if (NO_STEPS.includes(step.kind)) continue;
      this.progress.steps++;
      const { kind, cause, ...example } = withPatchedGlobals(() => judgeStep(...this.#releases, given));
      const name = isCreation ? 'the creation' : (step.event?.type ?? 'a step');
      if (kind === 'same') this.#same++;
      else this.#found[kind].add(`${name} ${cause}`, entity.id, { sequence: step.sequence, ...example });
    }
  }

  /** A spawned actor may have any name, so an unknown actor counts only if its migration converts messages. */
  get misspelt(): Iterable<string> {
    const [{ machine, version = 1 }, { migrate }] = this.#releases;
    const mayExist = (name: string, actor?: Migration) =>
      this.#storedNames.has(name) || (!!actor && !actor.events && !actor.input && !actor.output);
    return unknownNames(machine, migrate?.[version] ?? {}, mayExist);
  }

  /** Returns the report. `what` names the stored entities or rows. @throws SynodError `UPGRADE_FAILED`. */
  unlessFailed<Report extends object>(what: string, report: Report): Report {
    const failures = this.#found.unrestorable.list.map(({ cause, count, ids }) => {
      const some = ids.slice(0, 3).map((id) => JSON.stringify(id));
      return `${count} of ${this.progress.entities}, such as ${some.join(', ')}: ${cause}`;
    });
    failures.unshift(...this.misspelt);
    if (failures.length === 0) return report;
    throw upgradeFailed(what, { failures, report });
  }

  get report(): EntityUpgradeReport {
    const { unrestorable, outdated, different, unchecked, unconverted, dropped, missingTimers } = this.#found;
    return {
      entities: this.progress.entities,
      withHistory: this.#withHistory,
      senders: this.senders,
      steps: { same: this.#same, different: different.total, unchecked: unchecked.total },
      unrestorable: unrestorable.list,
      outdated: outdated.list,
      different: different.list,
      unchecked: unchecked.list,
      unconverted: unconverted.list,
      dropped: dropped.list,
      missingTimers: missingTimers.list,
      unmatched: this.#unmatched.list(...this.#releases),
      added: [...this.#added],
    };
  }
}

export async function checkEntityUpgrade(
  before: AnyStateMachine,
  after: AnyStateMachine,
  options: EntityUpgradeOptions,
): Promise<EntityUpgradeReport> {
  checkVersions(options);
  checkShape(after, options, false);
  const { entities, signal, onProgress } = options;
  const read = asRecord(entities)[STORED_ENTITIES] as
    | (() => AsyncIterable<StoredEntity | StoredSender | StoredMessage>)
    | undefined;
  if (!read)
    throw new SynodError(
      'UPGRADE_UNCHECKED',
      'The option "entities" is invalid; pass the result of await entities(…).',
    );
  const check = new EntityCheck(before, after, options);
  for await (const entity of read()) {
    signal?.throwIfAborted();
    if ('sender' in entity) check.senders.push(entity.sender);
    else if ('receiver' in entity) check.checkMessage(entity, entities.name);
    else {
      await check.check(entity, signal);
      onProgress?.({ ...check.progress });
    }
  }
  const { report } = check;
  if (report.entities === 0)
    throw new SynodError(
      'UPGRADE_UNCHECKED',
      `The store has no entities "${entities.name}"; check the name and the store.`,
    );
  return check.unlessFailed(`entities "${entities.name}"`, report);
}
