import { SynodError } from '@synod/protocol';
import { redactWithCopies, secretsIn } from '@synod/protocol/internal/secrets';
import type { PointInTime } from '@synod/statechart/internal';
import { type ActorRecord, checkShape, checkVersions, fromRow } from '@synod/statechart/internal/host';
import type { AnyStateMachine } from 'xstate';
import { EntityCheck, type EntityUpgradeOptions, type EntityUpgradeReport } from './entities.ts';
import { IDLE_HOST } from './restore.ts';
import type { StoredEntity } from './stored.ts';

/** A row of the app, with the fields that `load` of `synod/stored` returns. One without a snapshot is skipped. */
interface UpgradeRow {
  readonly id: string | number | bigint;
  readonly snapshot: unknown;
  readonly enteredAt?: PointInTime | null | undefined;
}

/** Options of `checkUpgrade` for the app's own rows. */
export interface RowUpgradeOptions extends Omit<EntityUpgradeOptions, 'entities' | 'onProgress'> {
  /** The persisted snapshots of plain XState or of `synod/stored`. */
  readonly rows: Iterable<UpgradeRow> | AsyncIterable<UpgradeRow>;
  /** The version of the snapshots that lack the field `synod`, as for `storedMachine`. */
  readonly plainVersion?: number | undefined;
}

/** The findings of `checkUpgrade` for the app's own rows. They are those of entities, without the recorded steps. */
export interface RowUpgradeReport
  extends Omit<EntityUpgradeReport, 'entities' | 'withHistory' | 'senders' | 'steps' | 'different' | 'unchecked'> {
  /** The number of rows that have a snapshot. */
  readonly rows: number;
}

const uncheckedError = (text: string) => new SynodError('UPGRADE_UNCHECKED', text);

/** Hides the secrets in the app's values. The names of states and children stay. */
function redact(record: ActorRecord): ActorRecord {
  const copies = secretsIn(record);
  const hide = <T>(value: T): T => redactWithCopies(value, copies);
  const hideIn = ({ status, value, historyValue, ended, children, ...values }: ActorRecord['snapshot']): never => {
    const shown = Object.entries(children ?? {}).map(([id, child]) => [
      id,
      { ...child, snapshot: hideIn(child.snapshot) },
    ]);
    const chart = Object.entries({
      status,
      value,
      historyValue,
      ended,
      children: children && Object.fromEntries(shown),
    });
    return { ...hide(values), ...Object.fromEntries(chart.filter(([, each]) => each !== undefined)) } as never;
  };
  const timers = record.timers.map((timer) => ({ ...timer, event: hide(timer.event) }));
  return { ...record, snapshot: hideIn(record.snapshot), timers };
}

function entityOf(row: UpgradeRow, machine: AnyStateMachine, options: RowUpgradeOptions): StoredEntity {
  if (typeof row !== 'object' || row?.id === undefined || !('snapshot' in row))
    throw uncheckedError('The option "rows" has an invalid item; give { id, snapshot } for each row.');
  const { id, snapshot, enteredAt } = row;
  const entity = { id: String(id), redact, history: () => [] };
  if (snapshot === undefined || snapshot === null) return { ...entity, actor: () => null };
  try {
    // With the machine's id for a name, equal errors of several rows become one finding.
    const { record, dropped } = fromRow(machine.id, snapshot, { ...options, machine, enteredAt });
    return { ...entity, dropped, actor: () => record };
  } catch (error) {
    const actor = () => {
      throw error;
    };
    return { ...entity, actor };
  }
}

export async function checkRowUpgrade(
  before: AnyStateMachine,
  after: AnyStateMachine,
  options: RowUpgradeOptions,
): Promise<RowUpgradeReport> {
  checkVersions(options);
  checkShape(after, options, false);
  const { rows, signal, version = 1, plainVersion = 1 } = options;
  if (!(Symbol.iterator in Object(rows) || Symbol.asyncIterator in Object(rows)))
    throw uncheckedError('The option "rows" is invalid; pass an array or an async iterable of { id, snapshot }.');
  if (!(Number.isInteger(plainVersion) && plainVersion >= 1 && plainVersion <= version))
    throw uncheckedError(`The option "plainVersion" is invalid; use a whole number from 1 to ${version}.`);
  // Whether a timer of plain XState can start depends on the time.
  const check = new EntityCheck(before, after, options, { ...IDLE_HOST, wallTime: () => Date.now() });
  for await (const row of rows) {
    signal?.throwIfAborted();
    await check.check(entityOf(row, after, options), signal);
  }
  const { entities, withHistory, senders, steps, different, unchecked, ...findings } = check.report;
  if (entities === 0) throw uncheckedError('The option "rows" has no snapshot; check the query.');
  return check.unlessFailed(`rows of "${before.id}"`, { rows: entities, ...findings });
}
