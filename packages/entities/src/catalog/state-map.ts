import { isMachine } from '@synod/statechart/internal';
import {
  type ActorRecord,
  finishedStatesOf,
  type Migration,
  migratedStatePath,
  migrateStateValue,
  migrationsFrom,
  stateIndexOf,
} from '@synod/statechart/internal/host';
import type { AnyStateNode } from 'xstate';
import type { RowGroup } from '../contract/store.ts';
import { pathsOfValue } from '../row/state.ts';
import type { EntitySettings } from '../settings/settings.ts';
import { hasStatePath } from './conditions.ts';

/** A row, or a group of rows. */
export type Columns = Pick<RowGroup, 'states' | 'details'> & { readonly status: RowGroup['status'] | null };

/** The states of a row after its migrations, and whether they are certain. */
interface StateFate {
  readonly states: readonly string[];
  /** For each of `states`, the position of the stored state that it continues, or -1. */
  readonly origins?: readonly number[];
  /** `unfit`: the restore will fail. `open`: only the restore can tell the states. */
  readonly doubt?: 'unfit' | 'open' | undefined;
  /** Set if `states` are the stored ones, because a function chooses a state, or a parallel state is done. */
  readonly isAsStored?: boolean;
}

/** Parallel states can have any number of combinations. */
const MAX_CACHED = 10_000;

const isWithin = (path: string, ancestor: string): boolean => `${path}.`.startsWith(`${ancestor}.`);

export const areSame = (a: readonly string[], b: readonly string[]): boolean =>
  a.length === b.length && a.every((path) => b.includes(path));

const hasWork = ({ after, invoke, always = [] }: AnyStateNode): boolean =>
  after.length + invoke.length + always.length > 0;

/** The states that a migration may have turned into `path`, or into one of its substates. */
const formerPaths = (path: string, { states = {} }: Migration): string[] =>
  Object.entries(states).flatMap(([old, moved]) => {
    if (typeof moved === 'function' || isWithin(moved, path)) return old;
    return isWithin(path, moved) ? old + path.slice(moved.length) : [];
  });

/** Whether a function of a migration may choose the new state for one of these stored `leaves`. */
function isChosen(leaves: readonly string[], [first, ...later]: readonly Migration[]): boolean {
  if (!first) return false;
  const choices = Object.entries(first.states ?? {}).filter(([, moved]) => typeof moved === 'function');
  if (choices.some(([old]) => leaves.some((leaf) => isWithin(leaf, old)))) return true;
  return isChosen(
    leaves.map((leaf) => migratedStatePath(leaf, first)),
    later,
  );
}

/** Translates between the stored states of earlier versions and those of this machine. It runs no code of the app. */
export class StateMap {
  readonly #settings: EntitySettings;
  readonly #fates = new Map<string, StateFate>();

  constructor(settings: EntitySettings) {
    this.#settings = settings;
  }

  get hasMigrations(): boolean {
    return Object.keys(this.#settings.migrate ?? {}).length > 0;
  }

  get renamesStates(): boolean {
    return Object.values(this.#settings.migrate ?? {}).some(({ states }) => states);
  }

  /** Whether the fate of any row can be `isAsStored`. */
  get mayChooseOrSettle(): boolean {
    return this.renamesStates || this.#settings.machine.root.type === 'parallel';
  }

  /** Whether only another version of the machine can have `state`. */
  isForeign(state: string | undefined): boolean {
    return state !== undefined && !hasStatePath(this.#settings.machine.config as object, state);
  }

  fateOf(row: Columns): StateFate {
    return row.details?.version === this.#settings.version ? { states: row.states } : this.#restoredFateOf(row);
  }

  /** A restore may also enter new regions without a new version. */
  #restoredFateOf({ states, status, details }: Columns): StateFate {
    const key = JSON.stringify([details?.version, status === 'done', states]);
    const fate = this.#fates.get(key) ?? this.#find(states, status === 'done', details?.version);
    if (this.#fates.size >= MAX_CACHED) this.#fates.clear();
    this.#fates.set(key, fate);
    return fate;
  }

  /** Gives a row the states and times that it will have once it is migrated. */
  migrated<Row extends Columns>(row: Row): Row {
    const { states, origins } = this.fateOf(row);
    if (!origins || !row.details) return row;
    const { enteredAt: stored, updatedAt } = row.details;
    const latest = stored.length > 0 ? Math.max(...stored) : updatedAt;
    return { ...row, states, details: { ...row.details, enteredAt: origins.map((at) => stored[at] ?? latest) } };
  }

  /**
   * Each row that is in `state` after its migration is stored in one of these states, those of this version last.
   * Undefined if it may be stored in any.
   */
  sourcesOf(state: string): readonly string[] | undefined {
    const { machine, migrate = {} } = this.#settings;
    let node = stateIndexOf(machine).byPath.get(state);
    // A restore enters new regions and initial states.
    while (
      node?.parent &&
      (node.parent.type === 'parallel' || (node.parent.parent && node.parent.initial.target[0] === node))
    )
      node = node.parent;
    if (node === machine.root) return undefined;
    const current = node?.path.join('.') ?? state;
    const paths = new Set([current]);
    for (const migration of Object.values(migrate).reverse())
      for (const path of [...paths].flatMap((each) => formerPaths(each, migration))) paths.add(path);
    return [...paths].reverse();
  }

  /** Whether a restore of a row can start a timer or an invoke, or take a transition. A child machine always can. */
  mayHaveWork(row: Columns): boolean {
    const { machine } = this.#settings;
    const { states, doubt } = this.#restoredFateOf(row);
    if (doubt) return doubt === 'open';
    if (!row.details || Object.values(machine.implementations.actors).some(isMachine)) return true;
    return ['', ...states].some((path) => {
      const state = stateIndexOf(machine).byPath.get(path);
      return !state || hasWork(state);
    });
  }

  /** Whether a finished entity can be in `state`. */
  mayBeFinal(state: string): boolean {
    const { machine } = this.#settings;
    return machine.root.type === 'parallel' || stateIndexOf(machine).byPath.get(state)?.type === 'final';
  }

  #find(states: readonly string[], isDone: boolean, from: number | undefined): StateFate {
    const { machine, version, migrate = {} } = this.#settings;
    const leaves = states.filter((path) => !states.some((other) => other.startsWith(`${path}.`)));
    if (from === undefined) {
      // A row without details does not tell its version.
      const fates = Object.keys(migrate).map((each) => this.#find(states, isDone, Number(each)));
      const isOpen = fates.some((fate) => fate.doubt === 'open' || !areSame(fate.states, states));
      return { states, doubt: isOpen ? 'open' : undefined };
    }
    if (from > version)
      return { states, doubt: leaves.every((leaf) => stateIndexOf(machine).byPath.has(leaf)) ? undefined : 'open' };
    try {
      const migrations = migrationsFrom(from, this.#settings);
      const value = Object.fromEntries(leaves.map((leaf) => [leaf, {}]));
      const snapshot = { value, status: isDone ? 'done' : 'active' } as ActorRecord['snapshot'];
      const fitting = { machine, migrations, snapshot, isOld: false, isMigrated: true };
      const asStored = { states, doubt: 'open', isAsStored: true } as const;
      if (isChosen(leaves, migrations)) return asStored;
      const active = migrateStateValue(fitting);
      if (finishedStatesOf(fitting, leaves, active).length > 0) return asStored;
      const paths = pathsOfValue(snapshot.value);
      const moved = states.map((path) => migrations.reduce(migratedStatePath, path));
      const mayLeave = active.some(({ always }) =>
        always?.some(({ target }) => target?.some((to) => !active.includes(to))),
      );
      return {
        states: paths,
        origins: paths.map((path) => moved.indexOf(path)),
        // `sourcesOf` does not lead to the rows of a machine that had no states.
        doubt: (mayLeave && !isDone) || (states.length === 0 && paths.length > 0) ? 'open' : undefined,
      };
    } catch {
      return { states, doubt: 'unfit' };
    }
  }
}
