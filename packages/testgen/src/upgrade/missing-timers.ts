import { activeStates, unlessThrown } from '@synod/statechart/internal';
import type { ActorRecord, RestoreResult } from '@synod/statechart/internal/host';
import type { AnyActorRef, AnyMachineSnapshot } from 'xstate';

// A restore runs no entry actions, so a stored actor does not get the delayed events that they have gained.
// The event that entered a state is not stored, so this misses a `raise` that `enqueueActions` chooses by that event.

const INIT = { type: 'xstate.init' };

interface EntryTimer {
  readonly state: string;
  /** The type of the event. If that needs the event that entered the state, it is the source of the function. */
  readonly key: string;
  readonly what: string;
}

/** Returns the delayed events of actions. It runs only the functions that choose actions, events and parameters. */
function timersOf(actions: readonly unknown[], self: AnyActorRef): Omit<EntryTimer, 'state'>[] {
  const snapshot: AnyMachineSnapshot = self.getSnapshot();
  const args = { context: snapshot.context, event: INIT, self, system: self.system };
  return actions.flatMap((each) => {
    const named = typeof each === 'string' ? { type: each } : Object(each);
    const action = Object(typeof each === 'function' ? each : snapshot.machine.implementations.actions[named.type]);
    const { collect, delay, event } = action;
    // XState lists the timers of `after` among the entry actions, and a restore sets those itself.
    if (!action.resolve || (!collect && delay === undefined) || event?.type?.startsWith('xstate.after.')) return [];
    const found = unlessThrown(() => {
      const params = typeof named.params === 'function' ? named.params(args) : named.params;
      if (collect) return timersOf(action.resolve(args, snapshot, args, params, action)[2], self);
      const { type } = typeof event === 'function' ? event(args, params) : event;
      return [{ key: type, what: `sets the delayed event ${type}` }];
    });
    return found ?? { key: String(collect ?? event), what: 'may set a delayed event' };
  });
}

function entryTimersOf(actor: AnyActorRef | undefined): EntryTimer[] {
  const snapshot: AnyMachineSnapshot | undefined = actor?.getSnapshot();
  if (!actor || !snapshot?.machine || snapshot.status !== 'active') return [];
  return activeStates(snapshot).flatMap(({ entry, path }) => {
    const state = `${path.length > 0 ? `the state "${path.join('.')}"` : 'the root state'} of "${snapshot.machine.id}"`;
    return timersOf(entry, actor).map((timer) => ({ ...timer, state }));
  });
}

const pathsOf = ({ children = {} }: ActorRecord['snapshot'], path: readonly string[] = []): (readonly string[])[] => [
  path,
  ...Object.entries(children).flatMap(([id, { snapshot }]) => pathsOf(snapshot, [...path, id])),
];

/** Describes the timers that a restored actor has lost or would not get. `old` restores it in the old machine. */
export function missingTimersOf(
  record: ActorRecord,
  restored: RestoreResult,
  old: () => RestoreResult | undefined,
): string[] {
  const kept = new Set(restored.timers.map(({ order }) => order));
  const missing = record.timers.flatMap(({ event }, at) =>
    kept.has(at) ? [] : `a migration cancels the timer ${event.type}`,
  );
  let before: RestoreResult | undefined;
  for (const path of pathsOf(record.snapshot)) {
    const actor = restored.actorAt(path);
    const wanted = entryTimersOf(actor as AnyActorRef | undefined);
    if (wanted.length === 0) continue;
    before ??= old();
    // An event that the old entry has set may have fired, and a transition may have set one that is pending.
    const had = entryTimersOf(before?.actorAt(path) as AnyActorRef | undefined).map(({ key }) => key);
    const pending = restored.timers.flatMap(({ source, event }) => (source === actor ? event.type : []));
    for (const [at, { state, key, what }] of wanted.entries()) {
      const earlier = wanted.slice(0, at).filter((each) => each.key === key).length;
      if ([had, pending].every((keys) => keys.filter((each) => each === key).length <= earlier))
        missing.push(`${state} ${what} on entry, which a restore does not run; send an event that sets it`);
    }
  }
  return [...new Set(missing)];
}

export const NEEDS_WAKE = 'it has gained work that starts only with its next call; call wake once for each such row';

/**
 * Whether a sleeping row of `synod/stored` has work that its stored `wakeAt` does not know: its restore takes a
 * transition, starts an invoke, or sets a timer that is due before all stored ones.
 */
export function needsWake(record: ActorRecord, start: { restored: RestoreResult; hasStepped: boolean }): boolean {
  const { actor, added } = start.restored;
  const firstOf = (timers: readonly { readonly dueAt: number }[]) => Math.min(...timers.map(({ dueAt }) => dueAt));
  // A row of plain XState has no `wakeAt` yet.
  if (record.plain || record.snapshot.status !== 'active') return false;
  return (
    start.hasStepped ||
    added.some((each) => each.startsWith('the invoke ')) ||
    firstOf(actor.timers) < firstOf(record.timers)
  );
}
