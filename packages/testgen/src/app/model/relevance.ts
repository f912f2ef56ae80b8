import { isMachine, machineAndDescendants, type PureActorRef, parentOf, stateTitle } from '@synod/statechart/internal';
import type { AnyStateMachine, EventObject } from 'xstate';
import { ANY_FIELD } from '../../code/source.ts';
import { Allowance, MAX_JOINED_ITEMS } from '../../interpreter/allowance.ts';
import { outlineOf } from '../../interpreter/constant.ts';
import { Created } from '../../interpreter/created.ts';
import { listOf } from '../../interpreter/effects.ts';
import { CLOCK, EACH, EVERYTHING, EventPlace, INPUTS, type Place, RANDOM } from '../../interpreter/place.ts';
import { BuiltIn, Site } from '../../interpreter/scope.ts';
import {
  Cell,
  deep,
  dependingOn,
  derived,
  either,
  FORMS,
  mayBe,
  NOTHING,
  untilStable,
  type Value,
  valueOfForm,
} from '../../interpreter/value.ts';
import { predicatesOf } from '../../payloads/callers/analyse.ts';
import { FunctionFlow } from '../../relevance/function-flow.ts';
import { addWithOrigins, MachineFlow, type ReceivedEvents, type UsedFunction } from '../../relevance/machine-flow.ts';
import { Projection } from '../../relevance/projection.ts';
import { mayReadKey } from '../../summary/summary.ts';
import { orderedKey } from '../../values/identity.ts';
import { entryOf, memoizeWeak } from '../../values/memoize.ts';
import type { StateKeys } from '../../world/key.ts';
import type { OpaqueObject } from '../../world/opaque-objects.ts';
import type { LazySubjectState } from '../../world/world.ts';
import { missingKeyOf } from './missing-reads.ts';
import type { AppOptions, AppSnapshot } from './options.ts';
import type { MemberStep } from './state.ts';

/** A factory can create a machine for each actor. With more machines than this, nothing is left out. */
const MAX_MACHINES = 40;

/**
 * Finds the parts of an app's contexts that can influence a guard, an effect, an error or a property.
 * The result holds for events with the shapes seen so far.
 * So a search must call `update` at its end, and start again if that returns true.
 */
export class Relevance {
  readonly #options: AppOptions;
  readonly #allowance: Allowance;
  readonly #main: AnyStateMachine;
  readonly #flows = new Map<AnyStateMachine, MachineFlow>();
  /** The machines that have run as a child. */
  readonly #children = new Set<AnyStateMachine>();
  readonly #kept = new Set<Place>();
  /** The events of the current step. */
  #received: ReceivedEvents[] = [];
  #projections = new Map<AnyStateMachine, Projection>();
  /** For each analysed event type, the key of the parts that decide. Undefined for an event of another shape. */
  readonly #eventKeys = new Map<ReceivedEvents | undefined, (event: EventObject) => string | undefined>();
  /** The event types of which samples were left out. */
  readonly #merged = new Set<Place>();
  /** Returns the key of a state without the parts that are left out. */
  keyOf = (world: LazySubjectState) => world.key;
  #analysed = { changes: -1, kept: -1 };

  constructor(main: AnyStateMachine, roots: readonly AnyStateMachine[], options: AppOptions, isLimited: boolean) {
    this.#main = main;
    this.#options = options;
    this.#allowance = new Allowance(isLimited ? MAX_JOINED_ITEMS : Infinity);
    for (const machine of new Set(roots.flatMap(machineAndDescendants)))
      this.#flows.set(machine, new MachineFlow(machine));
    if (Object.keys(options.fakes ?? {}).length > 0) this.#kept.add(INPUTS).add(CLOCK);
  }

  get needsClock(): boolean {
    return this.#needs(CLOCK);
  }

  get needsRandom(): boolean {
    return this.#needs(RANDOM);
  }

  /** The paths that are left out. Those of other machines than the first begin with the machine's id. */
  get leftOut(): readonly string[] {
    const paths = [...this.#projections].flatMap(([machine, projection]) =>
      projection
        .leftOutOf((this.#flows.get(machine) as MachineFlow).shape)
        .map((path) => (machine === this.#main ? path : `${stateTitle(machine.id)}: ${path}`)),
    );
    return [...new Set(paths)];
  }

  keptPartOf(machine: AnyStateMachine, context: unknown): unknown {
    return this.#projections.get(machine)?.of(context) ?? context;
  }

  /** Whether some part of a context field is kept. With `inner`, some code that runs must also read that key. */
  decides(machine: AnyStateMachine, field: string, inner = ANY_FIELD): boolean {
    const root = this.#flows.get(machine)?.root;
    if (!root || this.#needs(EVERYTHING)) return true;
    const fits = (key: unknown) => key === field || field === ANY_FIELD || typeof key !== 'string';
    if (![...root.children].some(([key, place]) => fits(key) && this.#kept.has(place))) return false;
    if (inner === ANY_FIELD || this.#needs(INPUTS)) return true;
    const running = [...this.#flows.values()].flatMap(({ functions }) => functions.map(({ given }) => given.fn));
    return [...running, ...predicatesOf(this.#options.properties ?? [])].some((fn) => mayReadKey(fn, field, inner));
  }

  /** Whether an object may decide anything. The analysis does not tell the parts of an instance apart. */
  dependsOn({ machine, path }: OpaqueObject): boolean {
    return this.#projections.get(machine)?.keeps(path) ?? true;
  }

  /** Whether two events of one type differ only in parts that decide nothing for a machine. */
  areAlike(machine: AnyStateMachine, a: EventObject, b: EventObject): boolean {
    const received = this.#flows.get(machine)?.received.get(a.type);
    const keyOf = this.#eventKeys.get(received);
    if (!received || keyOf?.(a) === undefined || keyOf(a) !== keyOf(b) || this.#needs(EVERYTHING)) return false;
    if (missingKeyOf(machine, { event: a }) !== missingKeyOf(machine, { event: b })) return false;
    this.#merged.add(received.root);
    return true;
  }

  /** Records an event that a machine gets. Undefined stands for any event. `sample` is the event that it copies. */
  noteEvent(ref: PureActorRef, event: EventObject | undefined, sample?: object): void {
    const { logic, options } = ref;
    if (options.syncSnapshot || this.#flows.size > MAX_MACHINES) this.#kept.add(EVERYTHING);
    if (this.#kept.has(EVERYTHING) || !isMachine(logic)) return;
    const flow = entryOf(this.#flows, logic, () => new MachineFlow(logic));
    if (parentOf(ref) && !this.#children.has(logic)) {
      this.#children.add(logic);
      Cell.changes++;
    }
    const received = flow.receive(event, sample);
    if (!this.#received.includes(received)) this.#received.push(received);
  }

  noteStep(members: readonly MemberStep[], readsClock: boolean, draws: boolean): void {
    if (readsClock) for (const { ambient } of this.#received) ambient.add(dependingOn(CLOCK));
    if (draws) for (const { ambient } of this.#received) ambient.add(dependingOn(RANDOM));
    this.#received = [];
    // Reducers run, but are not analysed.
    for (const { result } of members)
      if (result?.born.some((ref) => result.world.actors.get(ref)?.kind === 'transition')) this.#kept.add(EVERYTHING);
  }

  /** Analyses the app again if it has shown something new. Returns whether the keys have changed. */
  update(): boolean {
    const { changes, kept } = this.#analysed;
    if (changes !== Cell.changes && !this.#kept.has(EVERYTHING) && !this.#allowance.covers(() => this.#analyse()))
      this.#kept.add(EVERYTHING);
    this.#analysed = { changes: Cell.changes, kept: this.#kept.size };
    const isInUse = ({ root }: Place) => !(root instanceof EventPlace) || this.#merged.has(root);
    if (kept === this.#kept.size || (kept >= 0 && ![...this.#kept].slice(kept).some(isInUse))) return false;
    const flows = this.#kept.has(EVERYTHING) ? [] : [...this.#flows.values()];
    this.#projections = new Map(flows.map(({ machine, root }) => [machine, new Projection([root], this.#kept)]));
    const projections = this.#projections;
    const partOf = (machine: AnyStateMachine) => projections.get(machine);
    const restricted = memoizeWeak((keys: StateKeys) => keys.restrictedTo(partOf, this.#needs(INPUTS)));
    this.keyOf = flows.length > 0 ? (world) => world.keyBy(restricted(world.keys)) : ({ key }) => key;
    return true;
  }

  #needs(place: Place): boolean {
    return this.#analysed.kept < 0 || this.#kept.has(place) || this.#kept.has(EVERYTHING);
  }

  #analyse(): void {
    const flows = [...this.#flows.values()];
    const mutates = ({ use, flow }: UsedFunction) => use !== 'test' && flow.effects.mutatesContext;
    untilStable(() => {
      for (const flow of flows) flow.evaluate();
      if (flows.some(({ functions }) => functions.some(mutates))) for (const flow of flows) flow.forgetObjects();
    });
    for (const source of this.#readByProperties().sources) this.#kept.add(source);
    const needed = flows.flatMap(({ machine, root, shape, functions }) => [
      dependingOn(root),
      ...functions.flatMap((each) => [
        this.#neededOf(each, machine),
        each.flow.effects.deciding.value,
        each.flow.effects.risks.value,
      ]),
      ...[...shape.fields].map(([name, field]) => ifHoldsActor(field.at(root.at(name)))),
    ]);
    addWithOrigins(this.#kept, derived(NOTHING, ...needed), flows);
    for (const received of flows.flatMap((flow) => [...flow.received.values()])) {
      const projection = new Projection([received.root], this.#kept);
      const outlines = new Set(received.outlines);
      const keyOf = (event: EventObject) =>
        outlines.has(outlineOf(event)) ? orderedKey(projection.of(event)) : undefined;
      this.#eventKeys.set(received, memoizeWeak(keyOf));
    }
  }

  #neededOf({ use, result }: UsedFunction, machine: AnyStateMachine): Value {
    const { deploy, properties = [] } = this.#options;
    if (use === 'test') return result;
    if (use === 'update' || use === 'context') return NOTHING;
    const isNeeded = {
      effect: true,
      input: this.#kept.has(INPUTS),
      emit: deploy !== undefined,
      output: this.#children.has(machine) || properties.length > 0,
      action: false,
      none: false,
    }[use];
    return isNeeded ? deep(result) : ifHoldsActor(result);
  }

  #readByProperties(): Value {
    const contexts = either(...[...this.#flows.values()].map(({ context }) => context));
    const read = new Cell();
    for (const predicate of predicatesOf(this.#options.properties ?? [])) {
      const flow = new FunctionFlow(predicate);
      const view = viewOf((this.#flows.get(this.#main) as MachineFlow).context, contexts);
      untilStable(() => read.add(flow.call([view, view, FORMS.data])));
      read.add(derived(flow.effects.risks.value, flow.effects.deciding.value));
    }
    return read.value;
  }
}

/** Code that is not run leaves a gap if it gets an actor, so such values always count. */
const ifHoldsActor = (value: Value): Value => (mayBe(deep(value), 'actor') ? deep(value) : NOTHING);

/** Describes the state that a property gets. */
function viewOf(main: Value, contexts: Value): Value {
  const { string, data, number } = FORMS;
  const object = (fields: Readonly<Record<string, Value>>) => valueOfForm(new Created('object', fields));
  const machines = new Created('object');
  const input = derived(data, dependingOn(INPUTS));
  const context = either(contexts, FORMS.undefined);
  const actor = object({ path: string, kind: string, src: string, input, value: data, context });
  const common: Record<Exclude<keyof AppSnapshot, 'context'>, Value> = {
    value: data,
    status: string,
    output: data,
    shared: data,
    atMs: derived(number, dependingOn(CLOCK)),
    matches: BuiltIn.named('view.matches'),
    hasTag: BuiltIn.named('view.matches'),
    actors: listOf(new Site(), actor),
    machines: valueOfForm(machines),
  };
  machines.assign(EACH, object({ ...common, context: contexts }));
  return object({ ...common, context: main });
}
