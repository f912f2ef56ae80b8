import { isSynodError, SynodError } from '@synod/protocol';
import { isObject } from '@synod/protocol/internal/values';
import { describeError, unlessThrown } from '@synod/statechart/internal';
import {
  type ActorHost,
  type ActorRecord,
  changesValues,
  conversionsOfEvent,
  describeUnhandled,
  dropFinishedChildren,
  migrationsFrom,
  restoreActor,
  type StepTransaction,
  saveActor,
  type Versions,
} from '@synod/statechart/internal/host';
import type { AnyActorRef, AnyMachineSnapshot, AnyStateMachine } from 'xstate';
import { createPayloads } from '../payloads/create.ts';
import type { PayloadOptions } from '../payloads/options.ts';
import type { SubjectState, SubjectStep } from '../steps/subject.ts';
import { memoizeWeak } from '../values/memoize.ts';
import { createSubject } from '../world/subject.ts';
import { stepOrError } from '../world/try-step.ts';

export type Restored = ReturnType<typeof restoreActor>;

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

/**
 * Returns a function that restores a record of the `old` release in a machine. It throws if the result cannot be
 * stored, lacks a field, or would lose a value or a delayed event.
 */
export function restorerOf(
  old: Release,
  machine: AnyStateMachine,
  options: Versions & PayloadOptions,
): (record: ActorRecord) => { readonly restored: Restored; readonly unconverted: readonly string[] } {
  const fieldsOf = memoizeWeak((each: AnyStateMachine) => initialFields(each, options));
  /** Throws if a restored machine, or a child machine, lacks a field that a new one has. */
  const checkFields = ({ machine: own, context, children }: AnyMachineSnapshot, what: string): void => {
    if (!own) return;
    const lacking = fieldsOf(own).filter((field) => !(field in context));
    if (lacking.length > 0) throw new Error(`${what} lacks ${lacking.join(', ')}; add that in "context"`);
    for (const child of Object.values<AnyActorRef>(children))
      checkFields(child.getSnapshot(), `the context of its actor ${child.src}`);
  };
  const restoreInOld = (record: ActorRecord) =>
    unlessThrown(() => restoreActor(machine.id, old.machine, record, old, IDLE_HOST));
  const convertsContext = (record: ActorRecord) =>
    migrationsFrom(record.machineVersion ?? 1, options).some(({ context }) => context);
  const checkValues = (record: ActorRecord, { actor }: Restored): void => {
    const before = convertsContext(record) && restoreInOld(record)?.actor.snapshot.context;
    const lost = isObject(before) ? addedNaNFields(before, actor.snapshot.context) : [];
    if (lost.length > 0) throw new Error(`"context" gives NaN for ${lost.join(', ')}; check its names`);
  };
  const checkEvents = (record: ActorRecord, { unhandled }: Restored): void => {
    if (unhandled.length === 0) return;
    const before = restoreInOld(record)?.unhandled;
    const lost = unhandled.find((type) => !before?.includes(type));
    if (lost !== undefined) throw new Error(describeUnhandled(lost));
  };
  /** A field that is gone beside one that is new may have been renamed, and would then have lost its value. */
  const renamedFields = (record: ActorRecord): readonly string[] => {
    if (convertsContext(record)) return [];
    const [before, after] = [fieldsOf(old.machine), fieldsOf(machine)];
    if (after.every((field) => before.includes(field))) return [];
    return before
      .filter((field) => !after.includes(field))
      .map((field) => `the context field "${field}", which the new machine lacks`);
  };
  return (record) => {
    const restored = restoreActor(machine.id, machine, record, options, IDLE_HOST);
    saveActor(machine.id, restored.actor, options.version);
    checkFields(restored.actor.snapshot, 'its context');
    checkValues(record, restored);
    checkEvents(record, restored);
    const fields = [...renamedFields(record), ...droppedFieldsOf(restored)];
    return { restored, unconverted: [...unconvertedValues(restored), ...fields] };
  };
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

/** Describes the fields that a migration may have lost to a wrong name, once for all items of a list. */
const droppedFieldsOf = ({ dropped }: Restored): readonly string[] =>
  [...new Set(dropped.map((path) => path.replace(/\.\d+(?=\.)/g, '[]')))].map(
    (path) => `the context field "${path}", which the migration drops while it reads a missing field`,
  );

/** Starts a restored actor. Throws the error with which it fails. */
export function started(restored: Restored): Pick<StepTransaction, 'stopped'> & { readonly restored: Restored } {
  const { failure, stopped } = restored.start();
  if (failure) throw failure.error;
  return { restored, stopped };
}

export const reasonOfFailure = (error: unknown): string =>
  isSynodError(error, 'SNAPSHOT_MISMATCH') ? String(error.details.reason) : describeError(error);

/** `what` names the stored actors or entities. */
export function upgradeFailed(what: string, details: { failures: readonly string[]; report?: object }): SynodError {
  const lines = [`Stored ${what} would not restore in the new machine:`, ...details.failures.slice(0, 20)];
  return new SynodError('UPGRADE_FAILED', lines.join('\n- '), { details });
}

/** Takes a step. Returns undefined if it fails, because the runtime never stores a failed step. */
export function unlessRefused(take: () => SubjectStep): SubjectState | undefined {
  const taken = stepOrError(take);
  if (!isSynodError(taken)) return taken.world.status === 'error' ? undefined : taken.world;
  if (/_THREW$|^(MACHINE_LOOPS|ACTOR_MISSING|SYSTEM_ID_TAKEN)$/.test(taken.code)) return undefined;
  throw taken;
}

/** Returns the fields that the initial context has for every input tried, except those that are always undefined. */
function initialFields(machine: AnyStateMachine, { inputs }: PayloadOptions): readonly string[] {
  const subject = createSubject(machine);
  const tried = [...(Array.isArray(inputs) ? inputs : []), ...createPayloads(machine).inputs];
  const contexts = tried.map((input) => unlessRefused(() => subject.start(input))?.context).filter(isObject);
  return Object.keys(contexts[0] ?? {}).filter(
    (field) => contexts.every((each) => field in each) && contexts.some((each) => each[field] !== undefined),
  );
}
