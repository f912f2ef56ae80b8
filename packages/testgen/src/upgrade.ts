import { describeError, isSynodError, type OpenRef, type OpenWorld, SynodError, snapshotOf } from '@synod/protocol';
import { activeStates } from '@synod/statechart';
import {
  type ActorHost,
  type ActorTree,
  checkVersions,
  restoreActor,
  saveActor,
  type Versions,
} from '@synod/statechart/host';
import type { AnyStateMachine } from 'xstate';
import { createPayloads } from './payloads/create.ts';
import type { PayloadOptions } from './payloads/options.ts';
import { describeStimulus } from './play/play.ts';
import { stimuliOf } from './search/stimuli.ts';
import type { Taken, World } from './subject.ts';
import type { Stimulus } from './test-case.ts';
import { createSubject } from './world/subject.ts';
import type { InnerWorld } from './world/world.ts';

/** `version` and `migrate` as for `spawn`, and values for the old machine as for `generateTests`. */
export interface UpgradeOptions extends Versions, PayloadOptions {
  /** The version of the old machine. Default: the one before `version`. */
  readonly from?: number;
  /** The search ends after this number of snapshots. Default 5,000. */
  readonly maxSnapshots?: number;
  /** The paths of states of the old machine in which no stored actor can be. */
  readonly unreachable?: readonly string[];
}

export interface UpgradeReport {
  /** How many distinct snapshots of the old machine were restored. */
  readonly snapshots: number;
  /** The paths of the states that were active in them. */
  readonly states: readonly string[];
  /** False if `maxSnapshots` ended the search, as it does for a context that can grow without end. */
  readonly isComplete: boolean;
  /** The timers, invokes and context fields that a restore adds. */
  readonly added: readonly string[];
}

/** The values that are tried for each event and result. */
const VALUES = 4;

interface Reached {
  readonly world: World;
  readonly steps: readonly Stimulus[];
}

/**
 * Explores the old machine, and restores each snapshot in the new one as `spawn` would. No promise or callback runs.
 * @throws SynodError `UPGRADE_FAILED` with each kind of misfit and the steps to it; `UPGRADE_UNCHECKED` for states that the search did not reach;
 * `MIGRATION_INVALID`.
 */
export function checkUpgrade(
  before: AnyStateMachine,
  after: AnyStateMachine,
  options: UpgradeOptions = {},
): UpgradeReport {
  checkVersions(options);
  const { version = 1, from = Math.max(1, version - 1), maxSnapshots = 5_000, unreachable = [] } = options;
  const [states, added, failures] = [new Set<string>(), new Set<string>(), new Map<string, string>()];
  const known = initialFields(before, options);
  const fields = initialFields(after, options).filter((field) => !known.includes(field));
  let [snapshots, isComplete] = [0, true];
  for (const { world, steps } of reachable(before, options)) {
    isComplete = snapshots < maxSnapshots;
    if (!isComplete) break;
    snapshots++;
    const { open } = world as InnerWorld;
    for (const { path } of activeStates(snapshotOf(open))) if (path.length > 0) states.add(path.join('.'));
    try {
      const restored = restoreActor(after.id, after, saveActor(before.id, treeOf(open), from), options, IDLE_HOST);
      saveActor(after.id, restored.actor, version);
      for (const each of restored.added) added.add(each);
      const lacking = fields.filter((field) => !(field in restored.actor.snapshot.context));
      if (lacking.length > 0) throw new Error(`its context lacks ${lacking.join(', ')}; add that in "context"`);
    } catch (error) {
      const reason = isSynodError(error, 'SNAPSHOT_MISMATCH') ? String(error.details.reason) : describeError(error);
      const way = steps.length === 0 ? 'At the start' : `After ${steps.map(describeStimulus).join(', ')}`;
      if (!failures.has(reason)) failures.set(reason, `${way}: ${reason}`);
    }
  }
  if (failures.size > 0) throw failed(before, [...failures.values()]);
  const unreached = restingStates(before.root).filter((path) => !states.has(path) && !unreachable.includes(path));
  if (snapshots === 0 || unreached.length > 0) throw unchecked(snapshots, unreached);
  return { snapshots, states: [...states].sort(), isComplete, added: [...added] };
}

/** The snapshots of a machine. Those with a new combination of states come first, so a growing context does not use up the search. */
function* reachable(machine: AnyStateMachine, options: PayloadOptions): Generator<Reached> {
  const [subject, payloads] = [createSubject(machine), createPayloads(machine, options)];
  const [keys, shapes] = [new Set<string>(), new Set<string>()];
  const [first, later]: [Reached[], Reached[]] = [[], []];
  const add = (steps: readonly Stimulus[], take: () => Taken) => {
    const world = unlessRefused(take);
    if (!world || keys.has(world.key)) return;
    const shape = [...new Set(world.actors.map(({ src, value }) => JSON.stringify([src, value])))].join();
    (shapes.has(shape) ? later : first).push({ world, steps });
    keys.add(world.key);
    shapes.add(shape);
  };
  for (const input of payloads.inputs) add([], () => subject.start(input));
  for (let at = 0; first.length > 0 || at < later.length; ) {
    const reached = (first.shift() ?? later[at++]) as Reached;
    yield reached;
    if (reached.world.status !== 'active') continue;
    for (const stimulus of stimuliOf(subject, payloads, reached.world, VALUES))
      add([...reached.steps, stimulus], () => subject.step(reached.world, stimulus));
  }
}

/** A step that fails is never stored. */
function unlessRefused(take: () => Taken): World | undefined {
  try {
    const { world } = take();
    return world.status === 'error' ? undefined : world;
  } catch (error) {
    if (isSynodError(error) && /_THREW$|^(MACHINE_LOOPS|ACTOR_MISSING|SYSTEM_ID_TAKEN)$/.test(error.code))
      return undefined;
    throw error;
  }
}

/** The fields that have a value in a first context of a machine. */
function initialFields(machine: AnyStateMachine, { inputs }: PayloadOptions): readonly string[] {
  const subject = createSubject(machine);
  const tried = [...(Array.isArray(inputs) ? inputs : []), ...createPayloads(machine).inputs];
  const entries = tried.flatMap((input) => Object.entries(unlessRefused(() => subject.start(input))?.context ?? {}));
  return [...new Set(entries.flatMap(([field, value]) => (value === undefined ? [] : field)))];
}

/** The innermost states in which a machine waits for something. */
function restingStates({ type, path, states, always, parent }: AnyStateMachine['root']): readonly string[] {
  if (type === 'history' || always?.some(({ guard, target }) => !guard && target)) return [];
  if (type === 'final' && parent?.parent) return [];
  const inner = Object.values(states);
  return inner.length === 0 && parent ? [path.join('.')] : inner.flatMap(restingStates);
}

function treeOf({ actors, timers }: OpenWorld): ActorTree {
  const tree = {
    root: actors.keys().next().value,
    living: [],
    unnamed: 0,
    timers: timers.map(({ dueMs, current, ...timer }) => ({
      ...timer,
      delayMs: dueMs,
      dueAt: dueMs,
      isReplaced: !current,
    })),
    snapshotOf: (actor: OpenRef) => actors.get(actor)?.snapshot ?? { ...actor.getSnapshot(), status: 'stopped' },
  };
  return tree as unknown as ActorTree;
}

/** The restored actors are never started. */
const IDLE_HOST: ActorHost = {
  defersEffects: true,
  wallTime: () => 0,
  setTimer: () => ({ cancel() {} }),
  request() {},
  log() {},
  inspect() {},
};

const failed = ({ id }: AnyStateMachine, failures: readonly string[]) =>
  new SynodError(
    'UPGRADE_FAILED',
    [`Stored actors of "${id}" would not restore in the new machine:`, ...failures.slice(0, 20)].join('\n- '),
    { details: { failures } },
  );

const unchecked = (snapshots: number, unreached: readonly string[]) =>
  new SynodError(
    'UPGRADE_UNCHECKED',
    `${snapshots} snapshots restore, but the search did not reach ${unreached.join(', ') || 'any state'}; give inputs, events or actors that lead there, raise maxSnapshots, or list the states in unreachable.`,
    { details: { unreached } },
  );
