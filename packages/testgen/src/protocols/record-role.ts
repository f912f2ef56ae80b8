import { check } from '@synod/checker';
import type { Address, Member, NodeView, Protocol, Specification, TraceRecord } from '@synod/protocol';
import { type StateProperty, viewOf } from '@synod/protocol/internal/define';
import { durableState } from '@synod/protocol/internal/host';
import { canonical } from '@synod/protocol/internal/values';
import { evaluateWithoutNetwork } from '@synod/protocol/internal/verify';
import { simulate } from '@synod/simulator';
import { type Engine, engineFor } from '@synod/statechart';
import { unlessThrown } from '@synod/statechart/internal';
import type { AnyMachineSnapshot, EventObject } from 'xstate';
import type { Fields } from '../values/filled.ts';
import { entryOf } from '../values/memoize.ts';

/** Bounds for each model and simulation: enough for every message to occur, in about a second. */
const STATES = 2_000;
const DEPTH = 40;
const SECONDS = 6;
const SEEDS = [1, 2];
/**
 * Maximum events kept per member and type, and per structure. The earliest are kept, since events with low term
 * numbers and short logs reach more states.
 */
export const MAX_RECORDED_EVENTS = 300;
const MAX_ALIKE = 20;
/** Maximum contexts kept per event. */
const MAX_CONTEXTS = 4;

/** A received event, and the contexts in which it arrived. */
export interface RecordedRoleEvent {
  readonly event: EventObject;
  readonly contexts: Fields[];
  /** A key shared by events with the same structure. */
  readonly shape: string;
}

/** Runs a specification's models and simulations with their faults, and records what the members of a role receive. */
export function recordRoleInputsAndEvents(specification: Specification, role: string): RoleRecording {
  const models = specification.models
    .map((model) => model.configure(model.nodes.default))
    .filter(({ members }) => members.some((member) => member.role === role));
  const properties = [specification.roles[role], ...models].flatMap((each) => each?.properties ?? []);
  const sometimes = properties.filter((each): each is StateProperty => each.kind === 'sometimes');
  const notes = new RoleRecording(role, [...new Map(sometimes.map((each) => [each.name, each])).values()]);
  for (const model of models) {
    const configuration = { ...model, properties: [] };
    for (const order of ['breadth', 'depth'] as const) {
      check(configuration, specification.roles, {
        order,
        maxStates: STATES,
        maxDepth: DEPTH,
        symmetry: false,
        reduction: false,
        engineOf: (protocol) =>
          protocol === specification.roles[role] ? recordingEngine(protocol, notes) : engineFor(protocol.machine),
      });
    }
  }
  const simulations = specification.simulations.filter(({ swarm }) => !swarm);
  // Little happens in the first seconds of a simulation that is made for watching.
  const quick = simulations.filter(({ live }) => !live);
  for (const simulation of quick.length > 0 ? quick : simulations) {
    const { nodes, clients } = simulation;
    const { members } = simulation.configure({ nodes: nodes.default, clients: clients.default });
    const own = new Map(members.filter((member) => member.role === role).map((member) => [member.address, member]));
    if (own.size === 0) continue;
    for (const seed of SEEDS)
      simulate(specification, { simulation: simulation.name, seed, seconds: SECONDS, trace: traceReader(own, notes) });
  }
  return notes;
}

/** Whether one member satisfies a property without the other members and the network. */
export function holdsAlone(property: StateProperty, member: NodeView): boolean {
  // A property may rely on the presence of its model's other members, and then throws.
  return (
    unlessThrown(() => evaluateWithoutNetwork(property.name, (network) => property.holds([member], network))) === true
  );
}

/** The inputs and events that members of one role received in models and simulations. */
export class RoleRecording {
  readonly #role: string;
  readonly #properties: readonly StateProperty[];
  readonly #shown = new Set<StateProperty>();
  readonly #inputs = new Map<string, Fields>();
  /** The events, by member, event type and canonical text. */
  readonly events = new Map<Address, Map<string, Map<string, RecordedRoleEvent>>>();
  readonly #alike = new Map<string, number>();
  /** The input of each member's first start. */
  readonly #firsts = new Map<Address, Fields>();
  readonly #recoveredShapes = new Set<string>();

  constructor(role: string, properties: readonly StateProperty[]) {
    this.#role = role;
    this.#properties = properties;
  }

  /** The `sometimes` properties that a single member satisfied. */
  get sometimes(): readonly StateProperty[] {
    return this.#properties.filter((property) => this.#shown.has(property));
  }

  /** Records the `sometimes` properties that a member's state satisfies. */
  reached(self: Address, state: Pick<NodeView, 'value' | 'context'>): void {
    for (const property of this.#properties)
      if (!this.#shown.has(property) && holdsAlone(property, viewOf({ address: self, role: this.#role }, state, true)))
        this.#shown.add(property);
  }

  /** The distinct inputs, including `self`, `seed` and, after a crash, `recovered`. */
  get inputs(): readonly Fields[] {
    return [...this.#inputs.values()];
  }

  input(input: Fields): void {
    const { self, recovered } = input as { readonly self: Address; readonly recovered?: unknown };
    if (recovered === undefined && !this.#firsts.has(self)) this.#firsts.set(self, input);
    entryOf(this.#inputs, canonical(input), () => input);
  }

  /** Records a member's durable state as a possible input for a restart. */
  stored(self: Address, durable: readonly string[], context: Fields): void {
    const input = this.#firsts.get(self);
    if (durable.length === 0 || !input) return;
    const recovered = durableState(durable, context);
    const shape = `${self} ${canonical(valueStructure(recovered))}`;
    if (this.#recoveredShapes.has(shape)) return;
    this.#recoveredShapes.add(shape);
    this.input({ ...input, recovered });
  }

  event(self: Address, event: EventObject, context: Fields): void {
    // Skip timer events: tests trigger them by waiting.
    if (event.type.startsWith('xstate.')) return;
    const types = entryOf(this.events, self, () => new Map());
    const events = entryOf(types, event.type, () => new Map());
    const key = canonical(event);
    const known = events.get(key);
    if (known) {
      if (known.contexts.length < MAX_CONTEXTS) known.contexts.push(context);
      return;
    }
    const shape = canonical(valueStructure(event));
    const alike = this.#alike.get(`${self} ${shape}`) ?? 0;
    if (alike >= MAX_ALIKE || events.size >= MAX_RECORDED_EVENTS) return;
    this.#alike.set(`${self} ${shape}`, alike + 1);
    events.set(key, { event, contexts: [context], shape });
  }
}

/** Reduces a value to its structure. Numbers and senders are erased, and lengths become 0, 1 or 2 (several). */
export function valueStructure(value: unknown): unknown {
  if (typeof value === 'number') return 0;
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return [Math.min(value.length, 2), value.slice(0, 1).map(valueStructure)];
  if (Symbol.iterator in value) return [Math.min([...(value as Iterable<unknown>)].length, 2)];
  return Object.fromEntries(
    Object.entries(value).map(([key, part]) => [key, key === 'from' ? '' : valueStructure(part)]),
  );
}

/** Wraps a machine's engine to record its inputs and events. */
function recordingEngine({ machine, durable }: Protocol, notes: RoleRecording): Engine {
  const engine = engineFor(machine);
  const selves = new WeakMap<AnyMachineSnapshot, Address>();
  return {
    machine,
    initial: (input) => {
      const first = engine.initial(input);
      const given = input as Fields & { readonly self: Address };
      notes.input(given);
      selves.set(first.snapshot, given.self);
      return first;
    },
    step: (snapshot, event, taken) => {
      const self = selves.get(snapshot);
      if (self !== undefined) notes.event(self, event, snapshot.context);
      const next = engine.step(snapshot, event, taken);
      if (self === undefined) return next;
      selves.set(next.snapshot, self);
      notes.reached(self, next.snapshot);
      notes.stored(self, durable, next.snapshot.context);
      return next;
    },
  };
}

/** Reads a trace and records each received event with the receiver's context at that time. */
function traceReader(members: ReadonlyMap<Address, Member>, notes: RoleRecording): (record: TraceRecord) => void {
  const contexts = new Map<Address, Fields>();
  for (const [self, { input }] of members) notes.input({ self, seed: 1, ...input });
  return (record) => {
    if (!('actor' in record) || record.actor === undefined || !members.has(record.actor)) return;
    const { actor } = record;
    const context = contexts.get(actor);
    if (record.type === 'spawn') contexts.set(actor, record.context as Fields);
    else if (record.type === 'transition') contexts.set(actor, { ...context, ...record.changed });
    else if (record.type === 'receive' && context) notes.event(actor, record.event, context);
  };
}
