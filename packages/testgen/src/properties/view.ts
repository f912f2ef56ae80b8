import { snapshotOf, VirtualEnvironment } from '@synod/statechart/internal';
import type { AnyStateMachine } from 'xstate';
import { asRecord } from '../values/as-record.ts';
import type { LazySubjectState } from '../world/world.ts';
import { namesComparedBy } from './compared-names.ts';
import type { MachineProperty, MachineState } from './property.ts';
import { assertKnownState, assertKnownStatus, assertKnownTag, assertPossibleValue } from './state-names.ts';

/** The view of one machine that properties get. Most read few fields, so the costly ones are getters. */
export class MachineView implements MachineState {
  readonly value: MachineState['value'];
  readonly context: unknown;
  readonly status: MachineState['status'];
  readonly output: unknown;
  readonly #world: LazySubjectState;
  readonly #atMs: number;
  readonly #machines: readonly AnyStateMachine[];

  /** `matches` accepts the state names of `machines`. */
  constructor(world: LazySubjectState, atMs: number, machines: readonly AnyStateMachine[]) {
    this.#world = world;
    this.#atMs = atMs;
    this.#machines = machines;
    this.value = world.value;
    this.context = snapshotOf(world.open).context;
    this.status = world.status;
    this.output = world.output;
  }

  /** @throws UnknownStateError if the property compares `value` or `status` with a text that it never has. */
  static assertComparedNames(property: MachineProperty, state: MachineState): void {
    const functions = property.kind === 'leadsTo' ? [property.when, property.holds] : [property.holds];
    for (const { field, path, isDeployed } of functions.flatMap(namesComparedBy)) {
      const view = isDeployed ? Object.values(asRecord(state).machines ?? {})[0] : state;
      if (field === 'status') assertKnownStatus(path.join('.'));
      else if (view instanceof MachineView) assertPossibleValue(path, view.#machines);
    }
  }

  get actors(): MachineState['actors'] {
    return this.#world.actors;
  }

  get matches(): MachineState['matches'] {
    return (state) => {
      if (snapshotOf(this.#world.open).matches(state)) return true;
      assertKnownState(state, this.#machines);
      return false;
    };
  }

  get hasTag(): MachineState['hasTag'] {
    return (tag) => {
      assertKnownTag(tag, this.#machines);
      return snapshotOf(this.#world.open).hasTag(tag);
    };
  }

  get atMs(): number {
    VirtualEnvironment.clockReads++;
    return this.#atMs;
  }
}
