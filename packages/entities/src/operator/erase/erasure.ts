import { isDeepStrictEqual } from 'node:util';
import { SynodError } from '@synod/protocol';
import { internalsOf } from '@synod/runtime/internal/hosting';
import type { ActorRecord } from '@synod/statechart/internal/host';
import type { EraseOptions, EraseResult } from '../../api/erase-types.ts';
import type { EntityFields, EntityRow } from '../../contract/store.ts';
import type { HistoryEntry, HistoryMark } from '../../history/format.ts';
import { droppedRowsOf } from '../../row/dropped.ts';
import { identityOf } from '../../row/late-event.ts';
import { ABSENT_ENTITY, type RowContent, stateIfReadable, stateOfRow } from '../../row/state.ts';
import { entityBusyError, entityInvalidError, entityLabel, entityNotFoundError } from '../../shared/errors.ts';
import { checkEntityId, rowIdOf, shardOfRow } from '../../values/ids.ts';
import { packBytes, packCaller, unpackBytes } from '../../values/values.ts';
import { type EditedKind, type RowEdit, rowEditor } from '../row-editor.ts';
import { Arrivals } from './arrivals.ts';
import { CarriedValues } from './carried-values.ts';
import { editWith, erasedRow } from './entity-row.ts';
import { Eraser, type ErasureRules, type Findings } from './eraser.ts';
import { ErasedFields, isErasable } from './fields.ts';
import { FormerNames, type Migrate } from './former-names.ts';
import { HeldMessages, type HoldingKind, type Kinds, withKinds } from './held-messages.ts';
import { eraseInbox, inboxPages } from './inbox.ts';
import { erasedContent, erasedInboxRow, erasedMessages } from './parts.ts';
import { erasedBatches, erasedChains, type Source } from './records.ts';
import { SoughtTexts } from './sought-texts.ts';
import { listOf, unreachedPlaces } from './unreached.ts';

/** A busy owner often writes between the load and the write of an edit. */
const MAX_TRIES = 200;

export interface ErasureHooks {
  /** The version of this instance, if it is a host. A store that only one process can open does not list that. */
  readonly hostVersion?: number | undefined;
  /** Called before each read or write of many records, with the number of records that have changed. It may throw. */
  onProgress?(records: number): void;
  /** Makes the owner of a shard drop its copies, and returns true, if that is this instance. */
  revalidate?(shard: number): boolean;
  readonly migrate?: Migrate;
  /** The kinds that are open on this instance. Missing for the command. */
  readonly openKinds?: readonly HoldingKind[];
  /** Computes the fields for lists. It returns undefined if this instance cannot. */
  fieldsOf?(rowId: string, state: RowContent): EntityFields | null | undefined;
}

type Choice = Pick<EraseOptions, 'copies'> & { readonly fields: ErasedFields };
type HeldRow = { readonly kind: HoldingKind; readonly id: string };

/** An object with ids as keys may have a name at thousands of paths. */
const MAX_LISTED_PATHS = 20;

function severalPathsError(label: string, field: string, paths: ReadonlySet<string>) {
  const listed = `${listOf(paths.values().take(MAX_LISTED_PATHS))}${paths.size > MAX_LISTED_PATHS ? ' and more' : ''}`;
  return new SynodError(
    'ENTITY_FIELD_AMBIGUOUS',
    `Nothing was erased, because ${label} or its history has ${JSON.stringify(field)} at several paths: ${listed}; name those that you mean instead.`,
  );
}

const copiesError = (label: string, names: Iterable<string>) =>
  new SynodError(
    'ENTITY_HAS_COPIES',
    `Nothing was erased, because the fields ${listOf(names)} of ${label} also have a text that would be erased; name those that are copies too, and set the option copies (--copies) to "keep" or "erase" for the others.`,
  );

const formerNamesError = (label: string, names: Iterable<string>) =>
  new SynodError(
    'ENTITY_HAS_COPIES',
    `Nothing was erased, because a migration makes a named field of ${label} from ${listOf(names)}, which it still has under an earlier version; name these fields too. That also erases any present field of such a name; to spare one, set copies to "keep" instead.`,
  );

const namedSideRows = (state: RowContent): string[] => [
  ...(state.pages ?? []).map(({ id }) => id),
  ...droppedRowsOf(state),
];

/** The row of a deleted entity may still have its last messages and answers. */
const hasValues = ({ actor, outbox, pages, answers }: RowContent): boolean =>
  !!(actor || outbox.length || pages?.length || answers);

/**
 * One erasure. It first reads everything, to learn the values. It then erases their copies, and only then the fields
 * themselves. So after an interruption, a repeat still finds the values of all copies that remain.
 */
class Erasure implements Source {
  readonly table: Source['table'];
  readonly rowId: string;
  readonly label: string;
  readonly pause = () => new Promise<void>(internalsOf(this.#kind.access.system).host.later);
  /** The name of a field for each changed value outside the history, and the names for each changed record. */
  readonly #places: string[] = [];
  readonly #records = new Map<number, Set<string>>();
  readonly #formerNames: FormerNames;
  readonly #held: HeldMessages;
  readonly #kind: EditedKind;
  readonly #id: string;
  readonly #rules: ErasureRules;
  readonly #copies: EraseOptions['copies'];
  readonly #hooks: ErasureHooks;
  readonly #editor: ReturnType<typeof rowEditor>;
  readonly #arrivals: Arrivals;
  #identity: string | undefined;
  #erasedAt: number | undefined;

  constructor(kind: EditedKind, id: string, { fields, copies }: Choice, hooks: ErasureHooks, kinds: Kinds) {
    this.table = kind.table;
    this.rowId = rowIdOf(id);
    this.label = entityLabel(kind.name, id);
    this.#kind = kind;
    this.#id = id;
    this.#held = new HeldMessages(kind.name, id, kinds);
    this.#formerNames = new FormerNames(fields, hooks.migrate);
    const onActor = (actor: ActorRecord) => this.#formerNames.meet(actor);
    const carried = new CarriedValues(fields, id);
    this.#rules = { fields, id, erasesCopies: copies === 'erase', texts: new SoughtTexts(), carried, onActor };
    this.#copies = copies;
    this.#hooks = hooks;
    this.#editor = rowEditor(kind);
    const newestHost = async () => Math.max(hooks.hostVersion ?? 0, await this.#editor.newestHost());
    this.#arrivals = new Arrivals(kind, id, newestHost, () => hooks.onProgress?.(this.#records.size));
  }

  async run(note: HistoryEntry): Promise<EraseResult> {
    await this.#arrivals.awaitMessages();
    await this.#arrivals.awaitPromises();
    const row = await this.table.load(this.rowId);
    const held: HeldRow[] = [];
    for (const kind of this.#held.open) for (const id of await this.#held.rowsOf(kind)) held.push({ kind, id });
    if (!hasValues(this.#stateOf(row)) && held.length === 0 && (await inboxPages(this.#kind, this.#id).next()).done)
      throw entityNotFoundError(this.label);
    const survey = await this.#read(new Eraser('survey', this.#rules), row, held);
    for (const [field, paths] of survey.paths)
      if (paths.size > 1) throw severalPathsError(this.label, field, new Set(paths.values()));
    const renamed = this.#formerNames.all(this.#rules.texts).difference(this.#formerNames.needed);
    if (renamed.size > 0 && this.#copies !== 'keep') throw formerNamesError(this.label, renamed);
    if (!survey.hasMetValues) return this.#resultOf(survey);
    if (!this.#copies) {
      const { withCopies } = await this.#read(new Eraser('copies', this.#rules), row, held);
      if (withCopies.size > 0) throw copiesError(this.label, withCopies);
    }
    try {
      await this.#write(new Eraser('copies', this.#rules), note);
      return await this.#resultOf(await this.#write(new Eraser('all', this.#rules)));
    } finally {
      // Without the announcement, the owner notices the change at its next read or write of the entity.
      const shard = shardOfRow(this.rowId, this.#kind.opened.shards);
      if (!this.#hooks.revalidate?.(shard)) await this.#editor.announce().catch(() => {});
    }
  }

  async #resultOf(findings: Findings): Promise<EraseResult> {
    const fields = this.#rules.fields.all;
    const row = await this.table.load(this.rowId);
    return {
      erased: fields
        .filter((field) => findings.found.has(field))
        .map((field) => ({
          field,
          places: this.#places.filter((name) => name === field).length,
          records: [...this.#records.values()].filter((names) => names.has(field)).length,
        })),
      missing: fields.filter((field) => !findings.found.has(field)),
      unreached: unreachedPlaces(findings, this.#formerNames.all(this.#rules.texts), this.#held, {
        hasOldFields: this.#hasOldFields(row),
        hasOldKeys: !!stateIfReadable(row)?.hasSpilled,
        hasOldVersions: this.#formerNames.versions.size > 1,
      }),
    };
  }

  /** Whether the stored fields for lists may differ from those of the erased entity. */
  #hasOldFields(row: EntityRow | undefined): boolean {
    const fields = row?.details?.fields;
    return !!fields && !isDeepStrictEqual(fields, this.#hooks.fieldsOf?.(this.rowId, this.#stateOf(row)));
  }

  /** It throws if the entity has been deleted or created meanwhile. */
  #stateOf(row: EntityRow | undefined): RowContent {
    const state = stateOfRow(row, this.label);
    this.#identity ??= identityOf(state);
    if (identityOf(state) !== this.#identity) throw entityNotFoundError(this.label);
    return state;
  }

  /** A pass that stores nothing. */
  async #read(eraser: Eraser, row: EntityRow | undefined, held: readonly HeldRow[]): Promise<Findings> {
    const state = this.#stateOf(row);
    for await (const rows of inboxPages(this.#kind, this.#id)) for (const each of rows) erasedInboxRow(each, eraser);
    if (row) erasedRow(row, state, eraser, 0);
    for (const id of namedSideRows(state)) {
      erasedContent(stateOfRow(await this.table.load(id), this.label), eraser);
      await this.pause();
    }
    for (const { kind, id } of held) {
      const content = stateOfRow(await kind.table.load(id), this.label);
      erasedMessages(content, eraser, (message) => this.#held.concerns(kind, message));
      await this.pause();
    }
    if (state.history) for await (const _ of erasedChains(this, eraser, state.history)) this.#hooks.onProgress?.(0);
    return eraser.findings;
  }

  /** A pass that stores its results. It follows the way of a value, so that none can move to a place that is done. */
  async #write(eraser: Eraser, note?: HistoryEntry): Promise<Findings> {
    for (const name of await eraseInbox(this.#kind, this.#id, eraser)) this.#places.push(name);
    for (const kind of this.#held.open) await this.#eraseHeld(eraser, kind);
    const erased = await this.#eraseRow(eraser, note);
    const hasChangedPages = await this.#eraseSideRows(eraser, namedSideRows(erased));
    // The owner may have loaded the side rows in between. A further write makes it load them again.
    if (hasChangedPages) await this.#eraseRow(eraser);
    // A message may have become a dead letter meanwhile.
    for (const kind of this.#held.open) await this.#eraseHeld(eraser, kind);
    if (erased.actor && erased.history) await this.#eraseHistory(eraser, erased.history);
    return eraser.findings;
  }

  /** Returns why `plan` has stored nothing, or `changed`. */
  async #change(
    eraser: Eraser,
    id: string,
    plan: (row: EntityRow, now: number) => RowEdit | 'unchanged' | 'outdated',
    editor = this.#editor,
  ) {
    this.#hooks.onProgress?.(this.#records.size);
    let hits: readonly string[] = [];
    const countedPlan = (row: EntityRow, now: number) => {
      const [edit, changes] = eraser.counted(() => plan(row, now));
      hits = changes;
      return edit;
    };
    const outcome = await editor.change(id, countedPlan, { maxTries: MAX_TRIES });
    if (outcome === 'changed') for (const name of hits) this.#places.push(name);
    return outcome;
  }

  async #eraseRow(eraser: Eraser, note?: HistoryEntry): Promise<RowContent> {
    let last: ReturnType<typeof erasedRow> | undefined;
    await this.#arrivals.withoutPromises(async (isRunning) => {
      const outcome = await this.#change(eraser, this.rowId, (row, now) => {
        const state = this.#stateOf(row);
        last = undefined;
        if (!hasValues(state)) return 'unchanged';
        if (isRunning(state)) return 'outdated';
        last = erasedRow(row, state, eraser, now, note);
        const { details } = last.edit;
        const fields = details && state.actor ? this.#hooks.fieldsOf?.(this.rowId, last.state) : undefined;
        return details && fields !== undefined ? { ...last.edit, details: { ...details, fields } } : last.edit;
      });
      return outcome !== 'outdated';
    });
    if (!last) return ABSENT_ENTITY;
    this.#erasedAt = last.state.erasedAt;
    for (const bytes of [Buffer.from(this.#id), last.edit.data as Uint8Array]) eraser.inspect(bytes);
    return last.state;
  }

  /** Returns whether any has changed. */
  async #eraseSideRows(eraser: Eraser, ids: readonly string[]): Promise<boolean> {
    const plan = (row: EntityRow) => {
      const content = stateOfRow(row, this.label);
      const erased = erasedContent(content, eraser);
      eraser.inspect(packBytes(erased));
      return erased === content ? 'unchanged' : editWith(row, packBytes(erased));
    };
    let hasChanged = false;
    for (const id of ids) {
      if ((await this.#change(eraser, id, plan)) === 'changed') hasChanged = true;
      await this.pause();
    }
    return hasChanged;
  }

  /** Erases the messages that a kind holds. Their senders keep all other values. */
  async #eraseHeld(eraser: Eraser, kind: HoldingKind): Promise<void> {
    const editor = rowEditor(kind);
    const plan = (row: EntityRow) => {
      const content = stateOfRow(row, this.label);
      const erased = erasedMessages(content, eraser, (message) => this.#held.concerns(kind, message));
      // An owner loads changed pages only after a write of the row that names them.
      return erased === content && !content.pages?.length ? 'unchanged' : editWith(row, packBytes(erased));
    };
    for (const id of await this.#held.rowsOf(kind)) {
      await this.#change(eraser, id, plan, editor);
      await this.pause();
    }
    if (!this.#held.sending.has(kind.name)) return;
    // An owner delivers unsent messages from its memory.
    kind.revalidate?.();
    await editor.announce();
  }

  async #eraseHistory(eraser: Eraser, { first, oldestAt, next }: HistoryMark): Promise<void> {
    for await (const records of erasedBatches(this, eraser, { first, next })) {
      const put = records.map(({ row }) => row);
      let mark!: HistoryMark;
      const outcome = await this.#change(eraser, this.rowId, (row) => {
        const { history, erasedAt } = this.#stateOf(row);
        // These records may have values that the later erasure has removed.
        if (erasedAt !== this.#erasedAt) throw entityBusyError(`one erasure of ${this.label} at a time`);
        mark = history as HistoryMark;
        // An expiry has deleted or replaced some of these records since they were read.
        const hasExpired = mark.first !== first || mark.oldestAt !== oldestAt;
        if (hasExpired && put.some(({ sequence }) => sequence <= mark.first)) return 'outdated';
        return { ...editWith(row, new Uint8Array(row.data)), history: { put } };
      });
      if (outcome === 'unchanged') throw entityNotFoundError(this.label);
      if (outcome === 'outdated') return this.#eraseHistory(eraser, { ...mark, next });
      for (const { content, names } of records)
        if (names.size > 0 && !content.entry.erased)
          this.#records.set(content.sequence, new Set([...(this.#records.get(content.sequence) ?? []), ...names]));
    }
  }
}

/** Erases fields of one entity in the store, beside its owner. */
export async function eraseStored(kind: EditedKind, id: string, options: EraseOptions, hooks: ErasureHooks = {}) {
  checkEntityId(id);
  const { fields, copies, by } = options ?? {};
  if (!Array.isArray(fields) || fields.length === 0 || !fields.every((name) => typeof name === 'string' && name))
    throw entityInvalidError('option fields', "give the names or paths of the fields to erase, such as ['email']");
  const invalid = fields.find((field) => !isErasable(field));
  if (invalid)
    throw entityInvalidError(
      `field ${JSON.stringify(invalid)}`,
      'end it in a name other than "type", which events need',
    );
  if (copies !== undefined && copies !== 'erase' && copies !== 'keep')
    throw entityInvalidError('option copies', "give 'erase' or 'keep'");
  const choice = { fields: new ErasedFields(fields), copies };
  const caller = by === undefined ? undefined : unpackBytes(packCaller(kind.name, by));
  // An app may open a kind at any time, and a table of an exclusive store must not be open twice.
  const mayOpen = !(hooks.openKinds && kind.access.store.isExclusive);
  return withKinds(kind, hooks.openKinds ?? [kind], mayOpen, (kinds) =>
    new Erasure(kind, id, choice, hooks, kinds).run({ kind: 'start', by: caller, erased: choice.fields.all }),
  );
}
