import { isSynodError, SynodError } from '@synod/protocol';
import { isObject } from '@synod/protocol/internal/values';
import { describeError, unlessThrown } from '@synod/statechart/internal';
import {
  type ActorHost,
  type ActorRecord,
  changesValues,
  conversionsOfEvent,
  convertsContext,
  type DroppedFields,
  describeRemaining,
  describeUnhandled,
  describeUnrecovered,
  dropFinishedChildren,
  type Migration,
  migrationsFrom,
  type RestoreResult,
  restoreActor,
  type StepTransaction,
  saveActor,
  UnconvertedError,
  type Versions,
} from '@synod/statechart/internal/host';
import type { AnyStateMachine } from 'xstate';
import { missingTimersOf } from './missing-timers.ts';

export type Restored = RestoreResult;

/** A host that runs no effect and fires no timer. */
export const IDLE_HOST: ActorHost = {
  defersEffects: true,
  restoresSilently: true,
  endStep: dropFinishedChildren,
  wallTime: () => 0,
  setTimer: () => ({ cancel() {} }),
  request() {},
  log() {},
  inspect() {},
};

export interface Release extends Versions {
  readonly machine: AnyStateMachine;
}

/** Matches the reasons why a new delay or invoke cannot start with any context. */
const LACKS_SOMETHING = /entered the state is not stored|has no logic|is unknown; add it/;

interface CheckedRestore {
  readonly restored: Restored;
  readonly unconverted: readonly string[];
  readonly dropped: readonly string[];
  readonly missingTimers: readonly string[];
}

/**
 * Returns a function that restores a record of the `old` release in a machine. It throws if the result cannot be
 * stored, or would lose a value or a delayed event.
 */
export function restorerOf(
  old: Release,
  machine: AnyStateMachine,
  options: Versions,
  host = IDLE_HOST,
): (record: ActorRecord, dropped?: readonly DroppedFields[]) => CheckedRestore {
  const restoreInOld = (record: ActorRecord, version = old.version) =>
    unlessThrown(() => restoreActor(machine.id, old.machine, record, { ...old, version }, host));
  /** The old machine's schema may have the same doubts. A restore asks it only for a higher version. */
  const newSchemaDoubts = (record: ActorRecord, { schemaDoubts }: Restored) =>
    schemaDoubts.filter((each) => !restoreInOld(record, options.version)?.schemaDoubts.includes(each));
  const checkValues = (record: ActorRecord, { actor }: Restored): void => {
    const isConverted = migrationsFrom(record.machineVersion ?? 1, options).some(convertsContext);
    const before = isConverted && restoreInOld(record)?.actor.snapshot.context;
    const lost = isObject(before) ? addedNaNFields(before, actor.snapshot.context) : [];
    if (lost.length > 0) throw new Error(`"context" gives NaN for ${lost.join(', ')}; check its names`);
  };
  const checkEvents = (record: ActorRecord, { unhandled }: Restored): void => {
    if (unhandled.length === 0) return;
    const before = restoreInOld(record)?.unhandled;
    const lost = unhandled.find((type) => !before?.includes(type));
    if (lost !== undefined) throw new UnconvertedError(describeUnhandled(lost));
  };
  return (record, dropped) => {
    const restored = restoreActor(machine.id, machine, record, options, host, dropped);
    saveActor(machine.id, restored.actor, options);
    checkValues(record, restored);
    checkEvents(record, restored);
    const { undeclared = [], remaining = [], unrecovered = [] } = restored.contexts ?? {};
    return {
      restored,
      unconverted: [
        ...unconvertedValues(restored),
        ...remaining.map(describeRemaining),
        ...restored.timerDoubts,
        ...newSchemaDoubts(record, restored),
      ],
      dropped: [
        ...undeclared.map(
          ({ actor, version, path }) => `migrate.${version} drops "${path.join('.')}" from the context of ${actor}`,
        ),
        ...unrecovered.map(describeUnrecovered),
      ],
      missingTimers: missingTimersOf(record, restored, () => restoreInOld(record)),
    };
  };
}

const namesOf = ({ states = {}, ids = {}, delays = {}, children = {}, actors = {} }: Migration): Migration => ({
  states,
  ids,
  delays,
  children,
  actors: Object.fromEntries(Object.entries(actors).map(([name, each]) => [name, namesOf(each)])),
});

/** Returns why a record would not restore whatever its values are: a state, a timer or a child does not fit. */
export function structuralFailureOf({ machine, version, migrate = {} }: Release, record: ActorRecord) {
  const names = Object.entries(migrate).map(([from, each]) => [from, namesOf(each)]);
  // With shapes that declare nothing, no context is judged.
  const versions = { version, migrate: Object.fromEntries(names), shapes: {} };
  let isCreated = false;
  const inspect = () => {
    isCreated = true;
  };
  try {
    restoreActor(machine.id, machine, record, versions, { ...IDLE_HOST, inspect });
    return undefined;
  } catch (error) {
    // Once the actor is created, the restore runs the machine's functions on its values.
    const reason = reasonOfFailure(error);
    return !isCreated || LACKS_SOMETHING.test(reason) ? reason : undefined;
  }
}

/** Names the values that a migration leaves as they are, although it has `context` or `events` for some actor. */
function unconvertedValues({ values, migrations: all }: Restored): readonly string[] {
  const isMissed = (isConverted: boolean, at: number) =>
    !isConverted && all.some((own) => changesValues(own[at] ?? {}));
  const conversionsOf = ({ source, migrations }: Restored['values'][number]) =>
    typeof source === 'string' ? migrations.map((each) => !!each[source]) : conversionsOfEvent(source(), migrations);
  return values.filter((each) => conversionsOf(each).some(isMissed)).map(({ name }) => name);
}

/** Returns the top-level fields in which a migration has computed NaN, as it does with a misspelt name. */
function addedNaNFields(before: object, after: object): readonly string[] {
  const [old = [], all = []] = [before, after].map((context) =>
    Object.entries(context).flatMap(([field, value]) => (Number.isNaN(value) ? field : [])),
  );
  return all.length > old.length ? all.filter((field) => !old.includes(field)) : [];
}

/** Starts a restored actor. Throws the error with which it fails. */
export function started(
  restored: Restored,
): Pick<StepTransaction, 'stopped'> & { restored: Restored; hasStepped: boolean } {
  const { snapshot } = restored.actor;
  const { failure, stopped } = restored.start();
  if (failure) throw failure.error;
  return { restored, stopped, hasStepped: restored.actor.snapshot !== snapshot };
}

/** The release before an upgrade. It has the migrations and the shapes up to its version. */
export function releaseBefore(machine: AnyStateMachine, options: Versions & { readonly from?: number }): Release {
  const { version = 1, from = Math.max(1, version - 1), migrate = {}, shapes } = options;
  const earlier = Object.entries(migrate).filter(([key]) => Number(key) < from);
  return { machine, version: from, migrate: Object.fromEntries(earlier), shapes: shapes?.[from] && shapes };
}

export const reasonOfFailure = (error: unknown): string =>
  isSynodError(error, 'SNAPSHOT_MISMATCH') ? String(error.details.reason) : describeError(error);

/** `what` names the stored actors or entities. */
export function upgradeFailed(what: string, details: { failures: readonly string[]; report?: object }): SynodError {
  const lines = [`Stored ${what} would not restore in the new machine:`, ...details.failures.slice(0, 20)];
  return new SynodError('UPGRADE_FAILED', lines.join('\n- '), { details });
}
