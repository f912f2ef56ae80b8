import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';

// Each stored field needs a decision on what a new version of the machine does with it. If a new field holds an app's
// values or names, convert it in a migration, and report it in `checkUpgrade`. Then list it here.

const FORMATS = [
  '../src/row/state.ts',
  '../src/row/run-result.ts',
  '../src/row/scan.ts',
  '../../statechart/src/values/record.ts',
];

/** A migration converts or renames these fields, or their parts. */
const MIGRATED = {
  ActorRecord: 'machineVersion snapshot timers schedules traits shape outlines initialFields',
  ScheduleRecord: 'source name',
  SnapshotRecord: 'value context input output historyValue children ended',
  ChildRecord: 'snapshot src systemId syncSnapshot invoked',
  TimerRecord: 'source target id event delayMs dueAt isDeadline time schedule deadline isHandled',
  EntityState: 'actor outbox page enteredAt kept runs dropped droppedFields readable correction',
  Correction: 'event version',
  KeptRecord: 'message',
  DroppedRecord: 'fields',
  DroppedFields: 'fields',
  RunRecord: 'path',
  ResultFields: 'result',
  RowContent: 'pages',
  OutboxMessage: 'event input version',
};

/** These fields describe the past. A kept answer goes only to the instance that has asked the earlier version. */
const HISTORICAL = {
  FiredTimes: 'deadlines schedule',
  ScheduleRecord: 'position',
  SnapshotRecord: 'error',
  EntityState: 'error errorCause refusedCorrection failures loops history',
  RowContent: 'answers',
  KeyReceipt: 'outcome use fingerprint',
  CallerRecord: 'outcome',
};

/** These fields mean the same in all versions. */
const BOOKKEEPING = {
  ActorRecord: 'version unnamed fired plain gained',
  GainedTimers: 'dueAt starts',
  SnapshotRecord: 'status',
  DroppedRecord: 'owner version until row',
  DroppedFields: 'owner version until',
  ChildRecord: 'id unlisted owner',
  TimerRecord: 'replaced startedAt',
  EntityState: `format revision isBusy receipts hasSpilled callers forgottenAt expiresAt deletedAt parkedBy attempts
    updatedAt failedRequests createdBy kinds unclaimed reservation createdAt sameRevisions scan importedAfter erasedAt
    stranded failuresToSend migrations importedKeys`,
  ImportedKeys: 'until version',
  Correction: 'by tries',
  StrandedRecord: 'running tokens since newer unfit groups failing unnamed',
  ScanRecord: 'code at reported',
  MigrationsRecord: 'version from ofMessages',
  KeptRecord: 'from code at redact',
  RunRecord: 'id failures retryAt pauseMs isWaiting',
  ResultFields: 'arrived',
  OutboxMessage: 'key name id revision isOptional from alias by type',
  PageReference: 'id sent',
  AttemptsRecord: 'deaths deathsAlone watchMs at by',
  KeyReceipt: 'key sender code',
  CallerRecord: 'caller floor applied at revision undone',
};

it('each stored field has a rule for new versions', () => {
  const source = FORMATS.map((path) => readFileSync(new URL(path, import.meta.url), 'utf8')).join('');
  const stored = [...source.matchAll(/^(?:export )?interface (\w+)(.*?)^}/gms)].flatMap(([, type, body = '']) =>
    Array.from(body.matchAll(/^ {2}(?:readonly )?(\w+)\??:/gm), ([, field]) => `${type}.${field}`),
  );
  const listed = [MIGRATED, HISTORICAL, BOOKKEEPING]
    .flatMap((group) => Object.entries(group))
    .flatMap(([type, fields]) => fields.split(/\s+/).map((field) => `${type}.${field}`));
  expect(stored.sort()).toEqual(listed.sort());
});
