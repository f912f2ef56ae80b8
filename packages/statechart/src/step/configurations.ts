import type { AnyActorScope, AnyMachineSnapshot, AnyStateMachine, StateValue } from 'xstate';
import { assert } from '../base/assert.ts';
import type { HistoryValue } from '../chart/history.ts';
import { initialStatesOf, type StateNode } from '../chart/nodes.ts';
import { checkSupported } from '../chart/supported.ts';
import type { LiveActors } from './actors.ts';
import { CompiledChart } from './chart.ts';
import { type ConfigurationRegistry, StateConfiguration } from './configuration.ts';
import { ContextMerger, type MergesContexts } from './contexts.ts';
import { type MicrostepPlan, planMicrostep } from './plan.ts';

/** The snapshot fields that cannot be derived from the active states. */
interface SnapshotFields {
  readonly status: AnyMachineSnapshot['status'];
  readonly context: object;
  readonly output: unknown;
  readonly error: unknown;
  readonly children: AnyMachineSnapshot['children'];
  readonly historyValue: HistoryValue;
}

/** Parallel states can form countless configurations. Beyond this number, a live actor's cache begins anew. */
const MAX_CONFIGURATIONS = 2_000;

/** Caches the sets of active states that a machine has reached, and builds snapshots from them. */
export class ConfigurationCache implements ConfigurationRegistry {
  readonly chart: CompiledChart;
  readonly contexts: MergesContexts;
  /** The configuration before the initial states are entered. */
  first: StateConfiguration;
  #entrance: MicrostepPlan<StateConfiguration> | undefined;
  readonly #byNumbers = new Map<string, StateConfiguration>();
  #byNodes = new WeakMap<readonly StateNode[], StateConfiguration>();
  /** By the JSON of a state value. */
  readonly #byValue = new Map<string, StateConfiguration>();

  /** @throws SynodError `COMPILE_UNSUPPORTED`. Other actors are supported only with `actors`. */
  constructor(machine: AnyStateMachine, actors?: LiveActors, contexts: MergesContexts = new ContextMerger()) {
    checkSupported(machine);
    this.contexts = contexts;
    this.chart = new CompiledChart(machine, actors);
    this.first = new StateConfiguration(this, [this.chart.root]);
  }

  /** The microstep that enters the initial states. Planning it throws for a wrong default of a history state. */
  get entrance(): MicrostepPlan<StateConfiguration> {
    if (this.#entrance) return this.#entrance;
    const { root } = this.chart;
    const initial = { source: root, target: initialStatesOf(root), actions: [], reenter: true, eventType: null };
    this.#entrance = planMicrostep(this, this.first, [initial], [], {}, true);
    return this.#entrance;
  }

  of(nodes: readonly StateNode[]): StateConfiguration {
    const key = nodes.map((node) => this.chart.state(node).number).join();
    let configuration = this.#byNumbers.get(key);
    if (!configuration) {
      if (this.chart.actors && this.#byNumbers.size >= MAX_CONFIGURATIONS) this.#clear();
      configuration = new StateConfiguration(this, nodes);
      this.#byNumbers.set(key, configuration);
      this.#byNodes.set(nodes, configuration);
    }
    return configuration;
  }

  /** Returns the configuration that XState would restore for a state value. */
  ofValue(value: StateValue): StateConfiguration {
    const key = typeof value === 'string' ? `.${value}` : JSON.stringify(value);
    let configuration = this.#byValue.get(key);
    if (!configuration) {
      const persisted = { value, context: {}, children: {}, historyValue: {} };
      configuration = this.at(this.chart.restoreSnapshot(persisted as never, {} as never));
      if (this.#byValue.size < MAX_CONFIGURATIONS) this.#byValue.set(key, configuration);
    }
    return configuration;
  }

  /** Returns the configuration of a compiled, interpreted or restored snapshot. */
  at(snapshot: AnyMachineSnapshot): StateConfiguration {
    const nodes = snapshot._nodes as unknown as readonly StateNode[];
    const known = this.#byNodes.get(nodes);
    if (known) return known;
    const { machine } = this.chart;
    assert(
      snapshot.machine === machine,
      `${machine.id}: the snapshot is of another machine; compile the machine it was made with, or let it restore the snapshot`,
    );
    assert(
      this.chart.actors || Object.keys(snapshot.children).length === 0,
      `${machine.id}: the snapshot has children, which a compiled machine does not; use createEngine(machine) of @synod/protocol`,
    );
    const configuration = this.of(nodes);
    this.#byNodes.set(nodes, configuration);
    return configuration;
  }

  snapshot(configuration: StateConfiguration, held: SnapshotFields): AnyMachineSnapshot {
    const { machine, methods } = this.chart;
    const { matches, hasTag, can, getMeta, toJSON } = methods;
    return {
      status: held.status,
      output: held.output,
      error: held.error,
      machine,
      context: held.context,
      _nodes: configuration.nodes,
      value: configuration.value,
      tags: configuration.tags,
      children: held.children,
      historyValue: held.historyValue,
      matches,
      hasTag,
      can,
      getMeta,
      toJSON,
    } as unknown as AnyMachineSnapshot;
  }

  /** The snapshot before the initial states are entered. Its context is empty if the machine has a context factory. */
  beforeFirst(live: AnyActorScope | undefined): AnyMachineSnapshot {
    const { context } = this.chart.machine.config as { context?: object };
    const given = typeof context === 'function' ? undefined : context;
    const held = {
      status: 'active' as const,
      context: given ? (this.contexts.initial?.(given, live) ?? given) : {},
      output: undefined,
      error: undefined,
      children: {},
      historyValue: {},
    };
    return this.snapshot(this.first, held);
  }

  #clear(): void {
    this.#byNumbers.clear();
    this.#byValue.clear();
    this.#byNodes = new WeakMap();
    this.first = new StateConfiguration(this, [this.chart.root]);
    this.#entrance = undefined;
  }
}
