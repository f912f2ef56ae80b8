import { isSynodError, SynodError } from '@synod/protocol';
import { SecretPolicy } from '@synod/protocol/internal/secrets';
import { checkOptions, describeError } from '@synod/statechart/internal';
import { checkShape } from '@synod/statechart/internal/host';
import type { EntityListQuery } from '../api/list-types.ts';
import type { EntitiesOptions } from '../api/types.ts';
import { filterOfQuery } from '../catalog/conditions.ts';
import { LOAD_PAGE, pagesOfRows } from '../catalog/rows.ts';
import type { Correction } from '../row/state.ts';
import { ENTITIES_OPTIONS, readEntitySettings, refuseRemovedOptions } from '../settings/settings.ts';
import { entityInvalidError, entityLabel, entityNotFoundError } from '../shared/errors.ts';
import { checkEntityId, idOfRow, rowIdOf } from '../values/ids.ts';
import { packArgument, packCaller, unpackBytes } from '../values/values.ts';
import { type PlanContext, planCorrection, planMigration, planResume } from './plans.ts';
import { pagesInTrouble } from './read.ts';
import { rowEditor } from './row-editor.ts';
import type { Deployment, StoredKind } from './store-access.ts';

/** The numbers of entities by the result of their change. `deferred` ones are left to the app. */
export type RepairResult = Record<'changed' | 'unchanged' | 'deferred' | 'failed', number>;

export interface RepairOptions {
  readonly by: unknown;
  /** Ends the work after the current page, without an error. */
  readonly signal: AbortSignal;
  onProgress(result: RepairResult): void;
  onFailure(id: string, reason: string): void;
}

type Page = readonly { readonly id: string }[];
type Pages = AsyncIterable<Page> | Iterable<Page>;
type Plan = (context: PlanContext) => ReturnType<typeof planMigration>;

/** Does `work` for each row of the pages, and counts the results. */
export async function forEachRow(
  pages: Pages,
  { signal, onProgress, onFailure }: RepairOptions,
  work: (rowId: string) => Promise<keyof RepairResult>,
): Promise<RepairResult> {
  const result: RepairResult = { changed: 0, unchanged: 0, deferred: 0, failed: 0 };
  const change = async ({ id }: Page[number]) => {
    try {
      result[await work(id)]++;
    } catch (error) {
      if (isSynodError(error, 'ENTITY_STORE_UNAVAILABLE') || isSynodError(error, 'ENTITY_INVALID')) throw error;
      result.failed++;
      onFailure(idOfRow(id), SecretPolicy.of().text(describeError(error)));
    }
  };
  for await (const page of pages) {
    if (signal.aborted) break;
    for (const each of await Promise.allSettled(page.map(change))) if (each.status === 'rejected') throw each.reason;
    onProgress(result);
  }
  return result;
}

/** The rows that `--all` selects. */
export const pagesOfQuery = (kind: StoredKind, query: EntityListQuery) =>
  query.trouble === undefined
    ? pagesOfRows(kind.opened, filterOfQuery(query), undefined, LOAD_PAGE)
    : pagesInTrouble(kind, query.trouble, query);

async function repair(kind: StoredKind, pages: Pages, plan: Plan, options: RepairOptions, version?: number) {
  const by = unpackBytes(packCaller(kind.name, options.by));
  const editor = rowEditor(kind, version);
  try {
    return await forEachRow(pages, options, (id) => editor.change(id, (row, now) => plan({ kind, row, now, by })));
  } finally {
    // Without it, the hosts find the rows in their next full scan.
    await editor.announce().catch(() => {});
  }
}

/** The event counts as written for the version that the hosts run, or else for the newest one that has run. */
async function correctionOf(
  { name, access }: StoredKind,
  hosts: Deployment['hosts'],
  event: unknown,
  by: unknown,
): Promise<Correction> {
  const packed = { event: packArgument(name, 'event', event), by: packCaller(name, by) };
  const [version, other] = new Set(hosts.map((host) => host.version));
  if (other !== undefined)
    throw new SynodError(
      'ENTITY_UNSUPPORTED',
      `No entity was resumed, because the hosts run versions ${version} and ${other} of the machine; finish the deployment.`,
    );
  return { ...packed, version: version ?? (await access.newestVersion?.(name)) ?? 0, tries: 0 };
}

/**
 * Makes one parked entity active, or all that match a query. Their owners then start them.
 * With `event`, they stay parked until their owners have delivered it.
 */
export async function resumeStored(
  kind: StoredKind,
  which: string | EntityListQuery,
  options: RepairOptions & { readonly discardResults?: boolean | undefined; readonly event?: unknown },
) {
  const { hosts = [] } = (await kind.access.deployment?.(kind.name)) ?? {};
  const running = hosts.length > 0 ? Math.max(...hosts.map(({ version }) => version)) : Infinity;
  const { event, by, discardResults } = options;
  const correction = event === undefined ? undefined : await correctionOf(kind, hosts, event, by);
  const plan: Plan = (context) =>
    correction
      ? planCorrection(context, running, correction, discardResults)
      : planResume(context, running, discardResults);
  if (typeof which !== 'string') return repair(kind, pagesOfQuery(kind, { ...which, status: 'parked' }), plan, options);
  checkEntityId(which);
  const row = await kind.table.load(rowIdOf(which));
  if (!row?.status) throw entityNotFoundError(entityLabel(kind.name, which));
  return repair(kind, [[row]], plan, { ...options, onProgress() {} });
}

/** Stores the migrations and fields that need no effect. `app` has the app's options of `entities`. */
export async function migrateStored(kind: StoredKind, app: Omit<EntitiesOptions, 'system'>, options: RepairOptions) {
  const { name, access, opened } = kind;
  refuseRemovedOptions(app);
  checkOptions('entities', app as EntitiesOptions, ENTITIES_OPTIONS);
  const settings = readEntitySettings({ ...app, system: access.system, peers: undefined, url: null });
  // The command's own system may have no storage, but the rows are in a database.
  checkShape(app.machine, app, true);
  const { version } = settings;
  const { hosts = [], versions = [version] } = (await access.deployment?.(name)) ?? {};
  const other = hosts.find((host) => host.version !== version);
  if (other || Math.max(...versions) < version)
    throw new SynodError(
      'ENTITY_INVALID',
      `The module has version ${version} of "${name}", but ${other ? `${other.node} runs version ${other.version}` : 'no host has run it'}; deploy it on all hosts first.`,
    );
  const pages = pagesOfRows(opened, {}, undefined, LOAD_PAGE);
  const plan = (context: PlanContext) => {
    const edit = planMigration({ ...context, settings });
    // The hosts may have names that the entity has not stored yet.
    if (typeof edit !== 'string' && edit.history && !app.redact)
      throw entityInvalidError(
        'module',
        'it has no option redact for the history, so add that of the app, or redact: [] if the app has none',
      );
    return edit;
  };
  return repair(kind, pages, plan, options, version);
}
