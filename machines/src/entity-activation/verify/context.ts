import type { StateValue } from 'xstate';
import type { ModelRequest, ModelRow } from '../messages.ts';
import type { ActivationContext } from '../rules.ts';
import { NO_ROW } from './store.ts';

export interface ModelStep {
  readonly name: string;
  /** The request that waits for the step. */
  readonly id?: string | undefined;
  /** The entity's steps afterwards. A step without them writes nothing. */
  readonly steps?: readonly string[];
}

/** The state that an owner keeps only while the entity is in memory. */
export const UNLOADED = {
  /** The last known revision of the row, and the entity with all its steps, stored or not. */
  copy: NO_ROW,
  /** The steps that are carried out. Null until the entity serves. */
  published: null as readonly string[] | null,
  queue: [] as Omit<ModelRequest, 'type'>[],
  /** The unanswered requests of the current turn. */
  turn: {} as Record<string, 'done' | 'refused'>,
  /** The request that arrived before the load began, and so needs no comparison. */
  fresh: null as string | null,
  /** Whether the machine runs. An event or a timer starts it, and a read does not. */
  isRunning: false,
  mailbox: [] as ModelStep[],
  /** The steps of the next commit, and of the current one. */
  ready: [] as ModelStep[],
  committing: [] as ModelStep[],
  /** The requests that wait for the next commit, for the current one, and for a comparison. */
  next: [] as string[],
  current: [] as string[],
  confirming: [] as string[],
  /** The owner's revision during the load. Then the store's, while the comparison waits for a commit like a request. */
  comparison: null as { least: number } | { stored: number; isDeposed: boolean } | null,
  awaits: null as 'row' | 'commit' | 'steps' | null,
  refusesWork: false,
  mustStop: false,
  /**
   * The call of `fromSql`. `ended`: the outcome of its function is in the mailbox. `holding`: it waits for the row's
   * next write. `committing`: its transaction carries that write. `resolving`: the same write competes, without it.
   */
  sql: null as 'running' | 'ended' | 'holding' | 'committing' | 'resolving' | null,
};

export const NEW_OWNER = {
  ...UNLOADED,
  /** The snapshot of the chart. Null in `closed`, and after a crash. */
  chart: null as { value: StateValue; context: ActivationContext } | null,
  /** The entity without the last step whose action threw. */
  undo: null as ModelRow['entity'] | null,
  /** 0 without a lease. */
  token: 0,
  /** Grows when the owner abandons its calls to the store. A result with a lower number is late. */
  call: 0,
  isDiskFull: false,
  /** Whether it scans the store for unfinished promises. */
  scans: false,
  faults: 0,
};

export type ModelOwnerContext = typeof NEW_OWNER;

/** A copy without shared objects, so that the checker has no variants of a state to compare. */
export const unshared = <T>(value: T): T => JSON.parse(JSON.stringify(value));

export const awaitsStore = ({ awaits, comparison }: ModelOwnerContext): boolean =>
  awaits === 'row' || awaits === 'commit' || comparison !== null;

/** After its last turn, a draining or deleted entity leaves memory. */
export const isTurnDue = ({ published, turn, queue, mustStop, awaits }: ModelOwnerContext): boolean =>
  !!published &&
  Object.keys(turn).length === 0 &&
  (queue.length > 0 || ((mustStop || published.includes('delete')) && awaits === 'steps'));
