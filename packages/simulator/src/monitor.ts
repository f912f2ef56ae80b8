import type { Address, NodeView, Oracle, Property } from '@synod/protocol';
import type { NetworkView, StateProperty, StepProperty } from '@synod/protocol/internal/define';
import {
  evaluateProperty,
  evaluateWithoutNetwork,
  nameOfField,
  type ObservedStep,
  type PropertyFields,
} from '@synod/protocol/internal/verify';
import { propertyBit, TrackedViews } from './tracked.ts';
import type { Violation } from './violation.ts';

/** An additional condition that a run must reach: progress after all faults have healed. */
export interface ProgressGoal {
  readonly name: string;
  reached(views: readonly NodeView[]): boolean;
}

/** Checks a run's properties. Each is evaluated after every step that may have changed its result. */
export class PropertyMonitor {
  /** A bit mask of the properties that have read the network. They are evaluated after every event. */
  #readers = 0;
  /** The network, while the cluster is between two events. */
  #network: NetworkView | undefined;
  readonly #deadlocks: readonly StateProperty[];
  readonly #views: TrackedViews;
  readonly #always: readonly StateProperty[];
  readonly #steps: readonly StepProperty[];
  readonly #eventually: readonly StateProperty[];
  readonly #sometimes: readonly StateProperty[];
  readonly #responses: readonly StateProperty[];
  /** The `leadsTo` properties whose `when` has been true since `holds` last was. */
  readonly #awaited = new Set<StateProperty>();
  /** The `leadsTo` properties awaited since the faults healed. Later ones may lack the time to come true. */
  #overdue = new Set<StateProperty>();
  readonly #triggered = new Set<StateProperty>();
  readonly #properties: readonly Property[];
  readonly #fields: PropertyFields | undefined;
  readonly #numbers: ReadonlyMap<StateProperty, number>;
  readonly #reached = new Set<StateProperty>();
  readonly #onViolation: (violation: Omit<Violation, 'atMs'>) => void;
  readonly #onReached: (property: string) => void;
  #goal: ProgressGoal | undefined;
  #goalReached = false;
  /** A bit mask of the properties that must be evaluated again. */
  #due = ~0;

  constructor(
    views: readonly NodeView[],
    properties: readonly Property[],
    onViolation: (violation: Omit<Violation, 'atMs'>) => void,
    onReached: (property: string) => void = () => {},
    fields?: PropertyFields,
  ) {
    this.#properties = properties;
    this.#fields = fields;
    this.#views = new TrackedViews(views);
    this.#onViolation = onViolation;
    this.#onReached = onReached;
    this.#steps = properties.filter((property) => property.kind === 'step');
    const ofStates = properties.filter((property) => property.kind !== 'step');
    const of = (kind: StateProperty['kind']) => ofStates.filter((property) => property.kind === kind);
    this.#responses = of('leadsTo');
    this.#deadlocks = of('deadlock');
    [this.#always, this.#eventually, this.#sometimes] = [of('always'), of('eventually'), of('sometimes')];
    // Bit 0 is reserved for the progress goal.
    this.#numbers = new Map(ofStates.map((property, index) => [property, index + 1]));
  }

  get views(): readonly NodeView[] {
    return this.#views.plain;
  }

  /** Whether each `sometimes` property was reached, by name. */
  get sometimes(): Readonly<Record<string, boolean>> {
    return Object.fromEntries(this.#sometimes.map((property) => [property.name, this.#reached.has(property)]));
  }

  /** See `Coverage.premises`. */
  get premises(): readonly (readonly [name: string, isMet: boolean])[] {
    const read = this.#properties.flatMap((property) => this.#fields?.readBy(property) ?? []);
    return [
      ...[...this.#sometimes, ...this.#responses].map(
        (each) => [`unused:${each.name}`, this.#reached.has(each) || this.#triggered.has(each)] as const,
      ),
      ...read.map(([field, isPresent]) => [nameOfField(field), isPresent] as const),
    ];
  }

  /** Whether the run has had to satisfy an `eventually` or `leadsTo` property. */
  get hasLiveness(): boolean {
    return this.#eventually.length > 0 || this.#triggered.size > 0;
  }

  get goalReached(): boolean {
    return this.#goalReached;
  }

  setGoal(goal: ProgressGoal): void {
    this.#goal = goal;
    this.#overdue = new Set(this.#awaited);
    this.#goalReached = false;
    this.#due |= propertyBit(0);
    this.check();
  }

  /** Evaluates the progress goal again. Call after a change that is not part of any actor's state. */
  checkGoal(): void {
    if (!this.#goal) return;
    this.#due |= propertyBit(0);
    this.check();
  }

  /** Updates an actor's view. `stepped` is false for a start or a crash. */
  update(actor: number, view: NodeView, stepped: boolean): void {
    const before = this.#views.at(actor);
    this.#due |= this.#views.update(actor, view);
    this.#fields?.see(this.#properties, this.#views.plain);
    if (stepped) {
      for (const property of this.#steps) {
        if (!evaluateProperty(property.name, () => property.holds(before, view))) this.#broken(property, view.actor);
      }
    }
    if (this.#due !== 0) this.check(view.actor);
  }

  /** Evaluates the properties whose inputs have changed. */
  check(actor?: Address): void {
    const due = this.#due;
    this.#due = 0;
    for (const property of this.#always) {
      if ((due & this.#bit(property)) !== 0 && this.#holds(property) === false) this.#broken(property, actor);
    }
    for (const property of this.#sometimes) {
      if (this.#reached.has(property) || (due & this.#bit(property)) === 0) continue;
      if (!this.#holds(property)) continue;
      this.#reached.add(property);
      this.#onReached(property.name);
    }
    for (const property of this.#responses) if ((due & this.#bit(property)) !== 0) this.#follow(property);
    const goal = this.#goal;
    if (goal && !this.#goalReached && (due & propertyBit(0)) !== 0) {
      this.#goalReached = this.#views.ask(propertyBit(0), (views) =>
        evaluateProperty(goal.name, () => goal.reached(views)),
      );
    }
  }

  /** Evaluates the properties that read the network. Within an event, a step's messages may not be sent yet. */
  checkNetwork(network: NetworkView): void {
    if (this.#readers === 0) return;
    this.#due |= this.#readers;
    this.#network = network;
    this.check();
    this.#network = undefined;
  }

  /** Evaluates the `deadlock` properties of a cluster that has come to rest. */
  checkEnd(network: NetworkView): void {
    for (const property of this.#deadlocks)
      if (!this.#holds(property, property.holds, network)) this.#broken(property, undefined);
  }

  #follow(property: StateProperty): void {
    if (this.#holds(property, property.when)) {
      this.#triggered.add(property);
      this.#awaited.add(property);
    }
    if (!this.#awaited.has(property) || !this.#holds(property)) return;
    this.#awaited.delete(property);
    this.#overdue.delete(property);
  }

  /** Returns the `eventually` properties that do not hold now, and the `leadsTo` properties that are overdue. */
  missing(network: NetworkView): readonly StateProperty[] {
    return [
      ...this.#eventually.filter((property) => !this.#holds(property, property.holds, network)),
      ...this.#overdue,
    ];
  }

  #bit = (property: StateProperty): number => propertyBit(this.#numbers.get(property) as number);

  /** Evaluates a property's condition. Returns undefined if it needs the network and must wait for `checkNetwork`. */
  #holds(property: StateProperty, condition = property.holds, network = this.#network): boolean | undefined {
    const result = this.#views.ask(this.#bit(property), (views) => {
      const ask = (given: NetworkView) => condition.call(property, views, given);
      return network ? evaluateProperty(property.name, () => ask(network)) : evaluateWithoutNetwork(property.name, ask);
    });
    if (result === undefined) this.#readers |= this.#bit(property);
    return result;
  }

  #broken(property: Property, actor: Address | undefined): void {
    this.#onViolation(violationOf(property, actor));
  }
}

/** Starts the oracles of a run. Returns the function that shows them a step; undefined if there are none. */
export function startOracles(
  oracles: readonly Oracle[],
  onViolation: (violation: Omit<Violation, 'atMs'>) => void,
): ((step: ObservedStep) => void) | undefined {
  if (oracles.length === 0) return undefined;
  const running = oracles.map((oracle) => ({ ...oracle, kind: 'step' as const, holds: oracle.observe() }));
  return (step) => {
    for (const oracle of running)
      if (!evaluateProperty(oracle.name, () => oracle.holds(step))) onViolation(violationOf(oracle, step.after.actor));
  };
}

const violationOf = (
  { name, kind, source }: Pick<Property, 'name' | 'kind' | 'source'>,
  actor: Address | undefined,
): Omit<Violation, 'atMs'> => ({
  property: name,
  kind: kind as Violation['kind'],
  message: `${name} (${source}) does not hold${actor === undefined ? '' : ` after a step of ${actor}`}.`,
  ...(actor === undefined ? {} : { part: actor }),
});
