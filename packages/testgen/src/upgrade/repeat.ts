import {
  describeError,
  unlessThrown,
  VirtualEnvironment,
  withCaller,
  withVirtualEnvironment,
} from '@synod/statechart/internal';
import {
  type ActorRecord,
  HostedActor,
  migratedEvent,
  migratedValue,
  migrationsFrom,
  outcomeOfStep,
  restoreActor,
  type StepTransaction,
  saveActor,
  settleChild,
} from '@synod/statechart/internal/host';
import type { AnyEventObject, AnyMachineSnapshot, InspectionEvent } from 'xstate';
import { asRecord } from '../values/as-record.ts';
import { deepCopy } from '../values/deep-copy.ts';
import { IDLE_HOST, type Release, type Restored, started } from './restore.ts';
import type { StoredEvent, StoredStep } from './stored.ts';

/** A recorded step with the actor before it, which a creation lacks. */
export interface StepToRepeat {
  readonly before: ActorRecord | undefined;
  readonly step: StoredStep;
}

export interface RepeatedStep {
  /** Undefined if the step throws. */
  readonly actor: ActorRecord | undefined;
  readonly outcome: 'taken' | 'refused' | 'failed';
  /** The refusing guards, or the error. */
  readonly detail: string;
  /** Whether the step itself reads the clock or draws a random number, and whether the restore before it does. */
  readonly isAmbient: boolean;
  readonly restoresAmbient: boolean;
  readonly seen: readonly InspectionEvent[];
  readonly snapshotsBefore: readonly AnyMachineSnapshot[];
}

const DECADE_MS = 315_360_000_000;

/** Runs `work` in virtual time. Each `variant` has another time and other random numbers. */
function inEnvironment<T>(variant: number, work: () => T): readonly [result: T, isAmbient: boolean] {
  const environment = new VirtualEnvironment({ now: variant * DECADE_MS }, variant);
  const { clockReads } = VirtualEnvironment;
  const result = withVirtualEnvironment(environment, work);
  return [result, VirtualEnvironment.clockReads > clockReads || environment.drawn > variant];
}

const restore = ({ machine, ...versions }: Release, record: ActorRecord, host = IDLE_HOST) =>
  started(restoreActor(machine.id, machine, record, versions, host));

/** Returns a stored actor as a release would load it. Undefined if it does not restore. */
export function migrated(release: Release, record: ActorRecord, variant: number): ActorRecord | undefined {
  return unlessThrown(() => {
    const [{ restored, stopped }] = inEnvironment(variant, () => restore(release, record));
    return saveActor(release.machine.id, restored.actor, release, stopped);
  });
}

/** Takes a recorded step without its effects. Returns undefined if the actor before it does not restore. */
export function repeatStep(release: Release, given: StepToRepeat, variant: number): RepeatedStep | undefined {
  const { machine } = release;
  const { before } = given;
  const seen: InspectionEvent[] = [];
  const host = { ...IDLE_HOST, inspect: (event: InspectionEvent) => void seen.push(event) };
  const loaded = before && unlessThrown(() => inEnvironment(variant, () => restore(release, before, host).restored));
  if (before && !loaded) return undefined;
  const [restored, restoresAmbient = false] = loaded ?? [];
  seen.length = 0;
  const snapshotsBefore = [...(restored?.actor.living ?? [])].map((each) => each.getSnapshot() as AnyMachineSnapshot);
  const [result, isAmbient] = inEnvironment(variant, () => {
    try {
      const step = migratedStep(release, deepCopy(given.step));
      const actor = restored?.actor ?? new HostedActor(machine, machine.id, { input: step.input }, host);
      const taken = restored && before ? deliverAll(restored, before, step) : actor.start();
      if (taken.failure) throw taken.failure.error;
      return { actor: saveActor(machine.id, actor, release, taken.stopped), ...outcomeOf(taken) };
    } catch (error) {
      return { actor: undefined, outcome: 'failed' as const, detail: describeError(error) };
    }
  });
  return { ...result, isAmbient, restoresAmbient, seen, snapshotsBefore };
}

/** Converts the input or event that came from outside. The restore converts the event of a timer. */
function migratedStep(release: Release, step: StoredStep): StoredStep {
  const { kind, input, event, target, actor } = step;
  const from = actor.machineVersion ?? 1;
  // The history may be older than the app's oldest migration.
  const migrations = release.migrate?.[from] ? migrationsFrom(from, release) : [];
  if (kind === 'created') return { ...step, input: migratedValue(input, 'input', migrations) };
  return event && kind !== 'timer' && target.length === 0 ? { ...step, event: migratedEvent(event, migrations) } : step;
}

function outcomeOf(step: StepTransaction): Pick<RepeatedStep, 'outcome' | 'detail'> {
  const outcome = outcomeOfStep(step);
  return { outcome: outcome?.taken ? 'taken' : 'refused', detail: outcome?.guards?.join(', ') ?? '' };
}

function deliverAll(restored: Restored, before: ActorRecord, step: StoredStep): StepTransaction {
  const { actor } = restored;
  if (step.kind === 'timer' || step.event?.type.startsWith('xstate.after.')) {
    // A migration may change the timer's event, but not its position in the record.
    const [stored] = before.timers
      .filter(({ event, target }) => event.type === step.event?.type && String(target) === String(step.target))
      .sort((a, b) => a.dueAt - b.dueAt);
    const timer = stored && actor.timers.find((each) => asRecord(each).order === before.timers.indexOf(stored));
    return timer ? actor.fire(timer, () => withReceiptTime(timer.event)) : actor.transact(() => {});
  }
  return actor.transact(() => {
    for (const each of [step, ...(step.further ?? [])]) deliver(restored, each, each === step ? step.by : undefined);
  });
}

/** Makes `receivedAt` count as a read of the clock. */
const withReceiptTime = (event: AnyEventObject): AnyEventObject =>
  Object.defineProperty({ ...event }, Symbol.for('synod.at'), { get: () => performance.now() });

function deliver(restored: Restored, { event, target: path }: StoredEvent, by: unknown): void {
  const target = restored.actorAt(path);
  if (!event || target?.getSnapshot().status !== 'active') return;
  const [, status, id = ''] = /^xstate\.(done|error)\.actor\.(.*)/s.exec(event.type) ?? [];
  const source = status ? restored.actorAt([...path, id]) : undefined;
  let received = withReceiptTime(event);
  if (source && status) {
    // A migration may rename the child.
    received = { ...event, type: `xstate.${status}.actor.${source.id}`, actorId: source.id };
    settleChild(source, status, event);
    restored.actor.living.delete(source);
  }
  restored.actor.onRelay({ source, target, event: by === undefined ? received : withCaller(received, by) });
}
