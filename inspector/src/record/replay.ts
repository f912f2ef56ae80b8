import { SynodError } from '@synod/protocol';
import { type ActorLike, actionTargetName, describeLogic, preferredActorName } from '@synod/protocol/internal/observer';
import type { Draws } from '@synod/protocol/internal/trace';
import {
  type ActorStep,
  checkOptions,
  checkSupported,
  effectOf,
  logicKindOf,
  pathOf,
  standInLogic,
  type TimerStep,
  takeActorStep,
  timersOf,
  wrapActorActions,
} from '@synod/statechart/internal';
import type {
  AnyActor,
  AnyActorLogic,
  AnyActorRef,
  AnyEventObject,
  AnyMachineSnapshot,
  AnyStateMachine,
  InspectionEvent,
  Snapshot,
} from 'xstate';
import * as xstate from 'xstate';
import {
  type Effect,
  effectsOfAction,
  effectsOfCancel,
  effectsOfStart,
  groupEffects,
  type StepEffects,
} from '../model/app/step-effects.ts';
import { hasOtherClock } from './clock.ts';
import { type DrawTap, withTap, wrapSteps } from './draw-tap.ts';
import { startEntityReplay } from './replay-host.ts';

export { replayTwice } from './replay-twice.ts';

/** The options of `replayMachine`. */
export interface ReplayOptions {
  readonly input?: unknown;
  /** A persisted snapshot to start from. */
  readonly snapshot?: unknown;
  /**
   * Runs the machine as the entity with this name, such as `order/17`.
   * Then `snapshot` has the stored form, with timers.
   * The name of a child is its path of ids, such as `pay/retry`. A step that fails is undone, and throws.
   */
  readonly entity?: string;
  /** The random draws and clock readings of the start. */
  readonly draws?: Draws;
}

/**
 * A running machine whose surroundings a test controls. An actor's name refers to the latest actor that started under
 * it, and `name#2` to the second.
 * `task*#2` is the second child that was spawned with the logic `task`, whatever its id.
 * Without a name, methods apply to the root.
 */
export interface MachineReplay {
  /** @throws SynodError `REPLAY_DIVERGED` if no such actor has started. */
  actor(name?: string): AnyActorRef;
  /**
   * Takes a step. `fire` also accepts a timer's id.
   * @throws SynodError `REPLAY_DIVERGED` if its actor or timer is missing.
   */
  take(step: ActorStep | TimerStep): void;
  /** Fixes the results of an actor's named guards from now on. */
  setGuards(results: Readonly<Record<string, boolean>>, owner?: string): void;
  /** Sets fields of an actor's context, for code that changed them in place and does not run in a replay. */
  setContext(fields: object, owner?: string): void;
  /**
   * Gives the next `take` its random draws and clock readings.
   * When they run out, a clock stands still and draws are real.
   */
  setDraws(draws: Draws): void;
  /** Returns an actor's effects in the latest `take`. Before the first `take`, returns those of its start. */
  effects(name?: string): StepEffects;
  /**
   * Puts `event` into an actor's mailbox just ahead of its next event of the type `type`. This keeps the place of an
   * event that arrived during a step. It cannot do so in an actor's initial step.
   */
  sendAheadOf(type: string, event: AnyEventObject, to?: string): void;
  /** Executes the machines' custom actions during `steps`. */
  withActions(steps: () => void): void;
}

/** A machine that `setGuards` may change. It has its own state nodes, so a restored history must refer to those. */
function copyOf(machine: AnyStateMachine): AnyStateMachine {
  const copy = machine.provide({});
  const restore = copy.restoreSnapshot.bind(copy);
  copy.restoreSnapshot = (stored, scope) => {
    const snapshot: AnyMachineSnapshot = restore(stored, scope);
    snapshot.historyValue = Object.fromEntries(
      Object.entries(snapshot.historyValue ?? {}).map(([history, states]) => [
        history,
        // Before 5.19.3, XState leaves a stored `{ id }` as it is.
        states.map(
          (state) =>
            state.path?.reduce((parent, key) => parent.states[key] ?? state, copy.root) ??
            copy.getStateNodeById(state.id),
        ),
      ]),
    );
    return snapshot;
  };
  return copy;
}

/** Returns logic that does nothing by itself. */
function inert(logic: AnyActorLogic, isEntity: boolean): AnyActorLogic {
  const kind = logicKindOf(logic);
  if (kind === 'machine') return copyOf(logic as AnyStateMachine);
  if (kind === 'other' && isEntity) return standInLogic();
  if (kind === 'transition') return { ...logic };
  return kind === 'other' ? logic : standInLogic(logic);
}

/** Returns a tap that gives recorded draws in their order. */
function tapOf(draws: Draws): DrawTap {
  const counts = new Map<keyof Draws, number>();
  return {
    clock: draws.now || draws.date ? 'all' : 'none',
    draw<T>(kind: keyof Draws, real: () => T): T {
      // The trace does not say which date got which time, so the two replays take the two ends.
      if (kind === 'date') return (draws.date?.at(hasOtherClock() ? -1 : 0) as T | undefined) ?? real();
      const all = draws[kind] ?? [];
      const at = counts.get(kind) ?? 0;
      counts.set(kind, at + 1);
      return ((all[at] ?? (/now$/i.test(kind) ? all.at(-1) : undefined)) as T | undefined) ?? real();
    },
  };
}

/**
 * The effects of an action. `names` has the names of the actors from before their logic was replaced.
 * `timers` has the ids of the actor's running timers, and is updated.
 */
function effectsOf(
  action: { type: string; params: unknown },
  names: WeakMap<object, readonly string[]>,
  timers: Set<string>,
): readonly Effect[] {
  const effect = effectOf(action);
  const { to = action.params, event } = Object(action.params);
  const target = actionTargetName(action.type, action.params);
  const name = target && (names.get(to)?.[0] ?? target);
  if (effect?.kind === 'setTimer') {
    timers.add(effect.id ?? event.type);
    const timer: Effect = ['timers', effect.delayMs];
    return event.type.startsWith('xstate.after.')
      ? [timer]
      : [timer, ['delayed', { ...(name && { to: name }), event }]];
  }
  if (effect?.kind === 'cancelTimer') return timers.delete(effect.id) ? effectsOfCancel(effect.id) : [];
  if (effect) return [['emitted', effect.event]];
  const { type, params = null } = action;
  const own = effectsOfAction(type.replace(/^xstate\./, ''), name, event);
  return params === null || type.startsWith('xstate.') ? own : [...own, ['params', { action: type, params }]];
}

const divergedError = (what: string): SynodError =>
  new SynodError('REPLAY_DIVERGED', `${what}, so the machine no longer behaves as in the recorded run.`);

function fireTimer(owner: AnyActorRef, id: string, isRestored: boolean): void {
  const timer = timersOf(owner).find((each) => each.id === id || each.event.type === id);
  // A persisted snapshot has no timers.
  if (!timer && isRestored) return owner.send({ type: id });
  if (!timer) throw divergedError(`The timer "${id}" is not running`);
  owner.system.scheduler.cancel(owner, timer.id);
  (Reflect.get(timer, 'target') as AnyActorRef).send(timer.event);
}

function namesOf(actor: AnyActor): readonly string[] {
  const { systemId, parent, snapshot: restored } = actor.options;
  const logic = typeof actor.src === 'string' ? actor.src : describeLogic(actor as ActorLike).protocol;
  return [systemId ?? preferredActorName(actor as ActorLike), ...(parent && !restored ? [`${logic}*`] : [])];
}

function startActor(
  machine: AnyStateMachine,
  { input, snapshot }: ReplayOptions,
  inspect: (event: InspectionEvent) => void,
) {
  const clock = { setTimeout: () => 0, clearTimeout: () => {} };
  const root = xstate.createActor(machine, { input, snapshot: snapshot as Snapshot<unknown>, clock, inspect });
  // A test reads an error from the snapshot.
  root.subscribe({ error: () => {} });
  return root.start();
}

/** Follows the actors of a replay, and replaces their surroundings. */
class Stage {
  readonly names = new WeakMap<object, readonly string[]>();
  readonly timers = new WeakMap<object, Set<string>>();
  readonly started: AnyActor[] = [];
  readonly waiting = new Set<{ type: string; event: AnyEventObject; to: AnyActorRef }>();
  /** The effects since the latest `take`. */
  effects: (readonly [actor: unknown, effect: Effect])[] = [];
  tap: DrawTap | undefined;
  runsActions = false;
  readonly #isEntity: boolean;

  constructor({ entity, draws }: ReplayOptions) {
    this.#isEntity = Boolean(entity);
    this.tap = draws && tapOf(draws);
  }

  readonly inspect = (inspection: InspectionEvent): void => {
    const actor = inspection.actorRef as AnyActor;
    if (inspection.type === '@xstate.actor') this.#adopt(actor);
    if (inspection.type !== '@xstate.event') return;
    if (inspection.event.type === 'xstate.init') {
      this.started.push(actor);
      const effects = actor.options.snapshot ? [] : effectsOfStart(this.names.get(actor)?.[0], actor.options.input);
      for (const effect of effects) this.effects.push([inspection.sourceRef, effect]);
    }
    // XState reports an event before it enters the mailbox.
    const due = [...this.waiting].filter(
      (each) => each.to === actor && each.type === inspection.event.type && this.waiting.delete(each),
    );
    for (const { event } of due) actor.send(event);
  };

  /**
   * XState reports a new actor before it uses the logic.
   * This also reaches inline logic, which `provide` cannot replace.
   */
  #adopt(actor: AnyActor): void {
    const timers = new Set<string>();
    this.timers.set(actor, timers);
    this.names.set(actor, namesOf(actor));
    actor.logic = inert(actor.logic, this.#isEntity);
    if (!this.#isEntity && ['machine', 'transition'].includes(logicKindOf(actor.logic)))
      wrapSteps(actor.logic, (_, step) => withTap(this.tap, step));
    wrapActorActions(actor, (action, execute) => {
      for (const effect of effectsOf(action, this.names, timers)) this.effects.push([actor, effect]);
      if (this.runsActions || /^xstate\.(?!log$)/.test(action.type)) withTap(undefined, execute);
    });
  }
}

/**
 * Starts a machine for a test that the inspector has written. Guards, built-in actions and child machines are real.
 * Promises, callbacks, observables, timers and custom actions do not run, so the test needs no network or DOM.
 */
export function replayMachine(machine: AnyStateMachine, options: ReplayOptions = {}): MachineReplay {
  checkOptions('replayMachine', options, 'input snapshot entity draws');
  const { input, snapshot, entity } = options;
  checkSupported(machine);
  const stage = new Stage(options);
  const { names, started, waiting, inspect } = stage;
  const hosted =
    entity && startEntityReplay(machine, { entity, input, snapshot, inspect, runsActions: () => stage.runsActions });
  const root = hosted ? hosted.root : startActor(machine, { input, snapshot }, inspect);
  stage.tap = undefined;

  const actor = (name?: string): AnyActorRef => {
    if (name === undefined) return root;
    const [, base = '', number = 0] = /^(.*?)(?:#(\d+))?$/s.exec(name) ?? [];
    const found = hosted
      ? started.findLast((each) => pathOf(each) === name)
      : started.filter((each) => names.get(each)?.includes(base)).at(Number(number) - 1);
    if (!found) throw divergedError(`No actor "${name}" has started`);
    return found;
  };
  const fire = (id: string, name?: string): void => {
    stage.timers.get(actor(name))?.delete(id);
    if (!hosted) fireTimer(actor(name), id, Boolean(snapshot));
    else if (!hosted.fire(actor(name), id)) throw divergedError(`The timer "${id}" is not running`);
  };
  return {
    actor,
    take(step) {
      stage.effects = [];
      if ('fire' in step) fire(step.fire, step.of);
      else takeActorStep(step, actor);
      stage.tap = undefined;
    },
    setDraws(draws) {
      stage.tap = tapOf(draws);
    },
    effects: (name) =>
      groupEffects(stage.effects.flatMap(([owner, effect]) => (owner === actor(name) ? [effect] : []))),
    setGuards(results, owner) {
      const { guards } = ((actor(owner) as AnyActor).logic as AnyStateMachine).implementations;
      for (const [name, result] of Object.entries(results)) guards[name] = () => result;
    },
    setContext(fields, owner) {
      const current = actor(owner).getSnapshot();
      current.context = { ...current.context, ...fields };
    },
    sendAheadOf: (type, event, to) => void waiting.add({ type, event, to: actor(to) }),
    withActions(steps) {
      stage.runsActions = true;
      try {
        steps();
      } finally {
        stage.runsActions = false;
      }
    },
  };
}
