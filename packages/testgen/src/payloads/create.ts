import { checkSupported } from '@synod/protocol/internal';
import type { AnyStateMachine, EventObject } from 'xstate';
import { unbound } from '../code/captured.ts';
import { membersUsedBy, membersUsedByFunction } from '../influence/used.ts';
import type { ActorView, Payloads, PayloadVariants, SubjectState } from '../steps/subject.ts';
import { memoizeWeak } from '../values/memoize.ts';
import type { StubCalls } from '../values/returns.ts';
import type { Predicates } from './callers/analyse.ts';
import { createCallers } from './callers/callers.ts';
import { CheckSamples } from './check-samples.ts';
import { atStart, parentContextOf } from './contexts.ts';
import { inputsOf } from './inputs.ts';
import { contextLookup } from './lookup.ts';
import { inferenceNotes } from './notes.ts';
import {
  checkPayloadFields,
  type MachineSchemas,
  type PayloadOptions,
  rejectUnknownPayloads,
  schemasOf,
} from './options.ts';
import { eventTypesSentToParent } from './relay.ts';
import { proposalsOf, samplesForTests } from './samples.ts';
import type { PayloadSlot } from './slot.ts';
import { type ActorValueKind, PayloadSlots } from './slots.ts';
import { type SampleSpace, sampleSpaceOf } from './space.ts';
import { createPayloadVariants } from './variants.ts';
import { WildcardExpander } from './wildcard.ts';
import { writtenEventsOf } from './written.ts';

export interface PayloadSource extends Payloads {
  /** Notes on values that had to be inferred, each with advice on how to supply them. */
  readonly notes: readonly string[];
  readonly options?: PayloadOptions;
}

/**
 * Creates values for the events, inputs and actors of a machine. It uses given cases first, then schemas or fast-check arbitraries, then
 * types and the source code of guards and actions. The result is deterministic.
 * @throws SynodError `SCHEMA_INVALID`, `SCHEMA_ASYNC`, `SCHEMA_FAILED`, `SCHEMA_OPAQUE`, `PAYLOAD_UNKNOWN`, `PAYLOAD_INVALID`,
 * `PAYLOAD_REFUSED`.
 */
export function createPayloads(machine: AnyStateMachine, options: PayloadOptions = {}): PayloadSource {
  checkSupported(machine);
  return sourceOf(
    atStart(() => new PayloadGenerator(machine, options, samplesForTests, false)),
    options,
  );
}

/** The values of a check, which can search for further ones. A payload with cases has no space. */
export interface CheckPayloads extends PayloadSource {
  readonly slots: PayloadSlots;
  readonly inputSpace: SampleSpace | undefined;
  spaceOf(slot: PayloadSlot): SampleSpace | undefined;
}

/** Like `createPayloads`. With `isBounded`, only a few values are derived from earlier ones, so that a search can end. */
export function createCheckPayloads(
  machine: AnyStateMachine,
  options: PayloadOptions,
  isBounded: boolean,
  properties: readonly Predicates[] = [],
): CheckPayloads {
  const predicates = properties
    .flatMap(({ holds, when }) => [holds, when])
    .filter((each) => typeof each === 'function');
  const names = new Set([
    ...membersUsedBy(machine),
    ...predicates.flatMap((each) => [...membersUsedByFunction(unbound(each))]),
  ]);
  const written = writtenEventsOf(machine);
  const samplesOf = memoizeWeak((slot: PayloadSlot) => new CheckSamples(slot, names, written));
  const samplesForCheck: typeof samplesForTests = (slot, context, limit) => samplesOf(slot).in(context, limit);
  const source = atStart(() => new PayloadGenerator(machine, options, samplesForCheck, isBounded, properties, names));
  return {
    ...sourceOf(source, options),
    slots: source.slots,
    inputSpace: source.inputSpace,
    spaceOf: (slot) =>
      slot.cases
        ? undefined
        : sampleSpaceOf(slot, (context) => atStart(() => proposalsOf(slot, contextLookup(context)))),
  };
}

function sourceOf(source: PayloadGenerator, options: PayloadOptions): PayloadSource {
  return {
    inputs: source.inputs,
    notes: source.notes,
    ...(source.callers && { callers: source.callers }),
    options,
    events: (type, world, limit, to) => source.events(type, to ?? world, limit),
    values: (kind, actor, world, limit) => atStart(() => source.values(kind, actor, world, limit)),
    states: (actor, world, limit) => atStart(() => source.states(actor, world, limit)),
    variants: (calls, texts) => source.variants(calls, texts),
  };
}

class PayloadGenerator implements PayloadSource {
  readonly inputs: readonly unknown[];
  readonly notes: readonly string[];
  readonly inputSpace: SampleSpace | undefined;
  readonly slots: PayloadSlots;
  readonly callers: Payloads['callers'];
  readonly #machine: AnyStateMachine;
  readonly #options: PayloadOptions;
  readonly #schemas: MachineSchemas;
  readonly #values: typeof samplesForTests;
  readonly #wildcards: WildcardExpander;

  constructor(
    machine: AnyStateMachine,
    options: PayloadOptions,
    samplesOf: typeof samplesForTests,
    isBounded: boolean,
    properties: readonly Predicates[] = [],
    names?: ReadonlySet<string>,
  ) {
    rejectUnknownPayloads(machine, options);
    this.#machine = machine;
    this.#options = options;
    this.#schemas = schemasOf(machine, options.schemas);
    this.#values = samplesOf;
    this.#wildcards = new WildcardExpander(machine, options);
    this.callers = createCallers(machine, options.callers, properties);
    const infersCallers = this.callers?.isGiven === false;
    checkPayloadFields(options, infersCallers);
    const { inputs, space } = inputsOf(machine, options, this.#schemas.input, names);
    this.inputs = inputs;
    this.inputSpace = space;
    this.slots = new PayloadSlots(machine, options, this.inputs[0], isBounded, this.callers?.known);
    // Report invalid cases and schemas before anything runs.
    for (const type of Object.keys({ ...options.events, ...this.#schemas.events })) this.slots.event(type);
    const ofCallers = infersCallers ? ['Callers were inferred from the code; give cases as "callers".'] : [];
    this.notes = [...inferenceNotes(machine, options, this.#schemas), ...ofCallers];
  }

  events(descriptor: string, { context }: Pick<ActorView, 'context'>, limit: number): readonly EventObject[] {
    if (!descriptor.endsWith('*')) return this.#eventsOf(descriptor, context, limit);
    const types = atStart(() => this.#wildcards.typesOf(descriptor));
    const each = Math.max(1, Math.floor(limit / types.length));
    const lists = types.map((type) => this.#eventsOf(type, context, each));
    return this.#wildcards.joined(descriptor, lists);
  }

  #eventsOf(type: string, context: unknown, limit: number): readonly EventObject[] {
    return this.#values(this.slots.event(type), context, limit) as readonly EventObject[];
  }

  values(kind: ActorValueKind, actor: ActorView, world: SubjectState, limit: number): readonly unknown[] {
    const place = this.slots.actor(kind, actor);
    return place ? this.#values(place, parentContextOf(actor, world), limit) : this.#relayed(actor, world, limit);
  }

  states(actor: ActorView, world: SubjectState, limit: number): readonly unknown[] {
    const isSeen = ['getSnapshot', 'snapshot'].some((name) => membersUsedBy(this.#machine).has(name));
    return isSeen && this.#options.types?.actors.get(actor.src)?.next ? this.values('next', actor, world, limit) : [];
  }

  variants(calls: StubCalls, texts: readonly string[] = []): PayloadVariants {
    const { inputs = this.#schemas.input, types } = this.#options;
    return createPayloadVariants(
      this.#machine,
      inputs ? undefined : types?.input,
      (key) => this.slots.known(key)?.typed?.shape,
      {
        calls,
        texts,
      },
    );
  }

  #relayed(actor: ActorView, world: SubjectState, limit: number): readonly unknown[] {
    const types = eventTypesSentToParent(this.#machine, actor);
    return types
      .flatMap((type) => this.events(type, world, Math.max(1, Math.floor(limit / types.length))))
      .slice(0, limit);
  }
}
