import type { Chart, TraceRecord } from '@synod/protocol';
import type { InDoubtReport } from '@synod/protocol/internal/trace';
import type { GuardOutcome, TransitionRef } from '@synod/statechart/internal';
import {
  addTransitionCounts,
  type CountsByTransition,
  noTimers,
  noTransitionCounts,
  type RunningTimers,
  withTimer,
} from './activity.ts';
import { entityTypeOfAddress } from './entity-address.ts';
import { applyMemberEvent, initialSeenMembers, type SeenMembers } from './members.ts';
import { withStartedActor } from './replaced.ts';

// The system state derived from a trace. Each page computes it, and so does the server for pages that open later.

/** An actor's latest state according to the trace. */
export interface TracedActor {
  readonly address: string;
  readonly protocol: string;
  readonly chart: Chart;
  /** XState's state value. */
  readonly state: unknown;
  /** The context fields that the trace contains. */
  readonly context: Readonly<Record<string, unknown>>;
  readonly phase: 'running' | 'crashed' | 'stopped';
  /** The app's `serialize` option may have changed the recorded values. */
  readonly serialized?: true;
  /** The parent actor, if known. */
  readonly parent?: string;
  /** The load of the module that created this root actor. */
  readonly load?: NonNullable<Extract<TraceRecord, { type: 'spawn' }>['load']>;
  /** The root actor that a hot update has started in place of this actor's root. */
  readonly replacedBy?: string;
  /** The time of the actor's latest update, on its node's clock. */
  readonly at: number;
  /** The most recently taken transitions. */
  readonly lastTransitions: readonly TransitionRef[];
  /** The guard results of the last step, if recorded. */
  readonly lastGuards: readonly GuardOutcome[];
  /** How often each transition was taken in this incarnation. */
  readonly counts: CountsByTransition;
  /** The running timers, by id. */
  readonly timers: RunningTimers;
  /** The cluster members that the actor has reported, if any. */
  readonly members: SeenMembers;
}

/** One node: a process that publishes its trace. */
export interface TracedNode {
  readonly node: string;
  /** Whether the node's process is connected. */
  readonly up: boolean;
  /** Metadata from the trace header, such as the process id and cluster. */
  readonly about: Readonly<Record<string, unknown>>;
  readonly actors: Readonly<Record<string, TracedActor>>;
  /** The node's latest report of its transactions. */
  readonly inDoubt?: InDoubtReport;
}

/**
 * Whether a node is connected and has neither crashed nor stopped.
 * A simulated node stays connected when all its actors end.
 */
export function isNodeRunning({ up, actors }: TracedNode): boolean {
  const all = Object.values(actors);
  // Entities leave memory while their node runs.
  return (
    up && (all.some(({ phase }) => phase === 'running') || all.every(({ address }) => entityTypeOfAddress(address)))
  );
}

/** The state of all nodes, by name. */
export type SystemState = Readonly<Record<string, TracedNode>>;

export const emptySystem: SystemState = Object.create(null) as SystemState;

/** Applies a node's connection or disconnection. A disconnected node's actors remain, marked as crashed. */
export function applyConnection(
  system: SystemState,
  node: string,
  up: boolean,
  about?: Readonly<Record<string, unknown>>,
): SystemState {
  const known = system[node];
  const actors = up ? {} : mapActors(known?.actors ?? {}, ended('crashed'));
  const inDoubt = !up && known?.inDoubt && { inDoubt: known.inDoubt };
  return assignNode(system, { node, up, about: about ?? known?.about ?? {}, actors, ...inDoubt });
}

function withoutNode(system: SystemState, node: string): Record<string, TracedNode> {
  const rest = Object.assign(Object.create(null), system) as Record<string, TracedNode>;
  delete rest[node];
  return rest;
}

/** Applies one record to a system state. */
export const applyRecord = (system: SystemState, record: TraceRecord): SystemState => applyRecords(system, [record]);

/** Applies several records, without copying the map of nodes for each. */
export function applyRecords(system: SystemState, records: Iterable<TraceRecord>): SystemState {
  let next: Record<string, TracedNode> | undefined;
  for (const record of records) {
    const change = nodeChange(record);
    if (record.type === 'note' && record.code === NODE_GONE) {
      next = withoutNode(next ?? system, record.node);
      continue;
    }
    if (change) {
      next = Object.assign(Object.create(null), applyConnection(next ?? system, record.node, change.up, change.about));
      continue;
    }
    const node = (next ?? system)[record.node] ?? { node: record.node, up: true, about: {}, actors: {} };
    const actors = nextActors(node.actors, record);
    const inDoubt = record.type === 'note' && record.inDoubt;
    if (actors === node.actors && !inDoubt) continue;
    next ??= Object.assign(Object.create(null), system) as Record<string, TracedNode>;
    next[record.node] = inDoubt ? { ...node, inDoubt } : { ...node, actors };
  }
  return next ?? system;
}

/** Note codes with which the server reports that a node connected or disconnected. */
export const NODE_UP = 'NODE_UP';
export const NODE_DOWN = 'NODE_DOWN';
/** The note code with which the host application reports that a node has left its cluster. */
export const NODE_GONE = 'NODE_GONE';
/** The note code with which the server reports that it no longer waits for a node's records. */
export const TRACE_LATE = 'TRACE_LATE';
/** The field of a trace header with which a node says that it publishes a record of every message that it sends. */
export const GAPLESS_FIELD = 'gapless';

/** A record about a node's connection. `about` is the metadata from its trace header. */
export type NodeRecord = TraceRecord & { readonly about?: Readonly<Record<string, unknown>> };

/** Creates the note for a node's connection or disconnection. */
export const connectionRecord = (
  node: string,
  up: boolean,
  about: Readonly<Record<string, unknown>>,
): NodeRecord & { readonly at: number } => ({
  seq: 0,
  at: 0,
  node,
  clock: {},
  type: 'note',
  code: up ? NODE_UP : NODE_DOWN,
  text: up ? `${node} publishes its trace` : `${node} has disconnected`,
  about,
});

function nodeChange(record: NodeRecord): { readonly up: boolean; readonly about?: TracedNode['about'] } | undefined {
  if (record.type !== 'note' || (record.code !== NODE_UP && record.code !== NODE_DOWN)) return undefined;
  const { about } = record;
  return { up: record.code === NODE_UP, ...(typeof about === 'object' && about !== null && { about }) };
}

type Actors = Readonly<Record<string, TracedActor>>;

function nextActors(actors: Actors, record: TraceRecord): Actors {
  switch (record.type) {
    case 'spawn': {
      const { actor: address, protocol, chart, state, context, parent, load } = record;
      const actor: TracedActor = {
        address,
        protocol,
        chart,
        state,
        context: asObject(context),
        phase: 'running',
        at: record.at,
        lastTransitions: [],
        lastGuards: NO_GUARDS,
        counts: noTransitionCounts,
        timers: noTimers,
        members: initialSeenMembers(asObject(context)),
        ...(parent && { parent }),
        ...(load && { load }),
        ...(record.serialized && { serialized: true }),
      };
      return withStartedActor(actors, actor);
    }
    case 'transition': {
      const { transitions, state, changed, guards } = record;
      return withActor(actors, record.actor, (actor) => ({
        ...actor,
        state,
        context: { ...actor.context, ...changed },
        lastTransitions: transitions.length > 0 ? transitions : actor.lastTransitions,
        at: record.at,
        lastGuards: guards ?? NO_GUARDS,
        counts: addTransitionCounts(actor.chart, actor.counts, transitions),
      }));
    }
    case 'timer.set': {
      const { id, delayMs, at } = record;
      return withActor(actors, record.actor, (actor) => ({
        ...actor,
        at,
        timers: withTimer(actor.timers, id, { setAt: at, delayMs }),
      }));
    }
    case 'timer.fired':
    case 'timer.cancelled':
      return withActor(actors, record.actor, (actor) =>
        Object.hasOwn(actor.timers, record.id)
          ? { ...actor, at: record.at, timers: withTimer(actor.timers, record.id) }
          : actor,
      );
    case 'emit':
      return withActor(actors, record.actor, (actor) => {
        const members = applyMemberEvent(actor.members, record.event);
        return members === actor.members ? actor : { ...actor, members };
      });
    case 'crash':
      return record.actor === undefined
        ? mapActors(actors, ended('crashed'))
        : withActor(actors, record.actor, ended('crashed'));
    case 'stop':
      return withActor(actors, record.actor, ended('stopped'));
    default:
      return actors;
  }
}

/** Marks an actor as crashed or stopped, and clears its timers. */
const ended =
  (phase: 'crashed' | 'stopped') =>
  (actor: TracedActor): TracedActor => ({ ...actor, phase, timers: noTimers });

const NO_GUARDS: readonly GuardOutcome[] = [];

function withActor(actors: Actors, address: string, change: (actor: TracedActor) => TracedActor): Actors {
  const actor = Object.hasOwn(actors, address) ? actors[address] : undefined;
  if (!actor) return actors;
  const changed = change(actor);
  return changed === actor ? actors : { ...actors, [address]: changed };
}

const mapActors = (actors: Actors, change: (actor: TracedActor) => TracedActor): Actors =>
  Object.fromEntries(Object.entries(actors).map(([address, actor]) => [address, change(actor)]));

const assignNode = (system: SystemState, node: TracedNode): SystemState =>
  Object.assign(Object.create(null), system, { [node.node]: node });

const asObject = (context: unknown): Readonly<Record<string, unknown>> =>
  typeof context === 'object' && context !== null ? (context as Record<string, unknown>) : {};
