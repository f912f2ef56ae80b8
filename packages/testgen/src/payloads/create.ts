import { isObject, VirtualEnvironment, withVirtualEnvironment } from '@synod/protocol/internal';
import type { AnyStateMachine, EventObject } from 'xstate';
import { errorOfClass } from '../code/error-classes.ts';
import { membersUsedBy } from '../code/used.ts';
import type { ActorView, Payloads, PayloadVariants, SubjectState } from '../steps/subject.ts';
import { distinctByValue } from '../values/identity.ts';
import type { StubCalls } from '../values/returns.ts';
import { rankPayloads } from './choose.ts';
import { parentContextOf } from './contexts.ts';
import { limitPayloads } from './first.ts';
import { inferInputModel } from './infer/model.ts';
import { inferInputs } from './inputs.ts';
import { contextLookup } from './lookup.ts';
import { inferenceNotes } from './notes.ts';
import {
  classifyValueSource,
  type MachineSchemas,
  type PayloadOptions,
  rejectUnknownPayloads,
  schemasOf,
} from './options.ts';
import { proposePayloads } from './propose.ts';
import { eventTypesSentToParent } from './relay.ts';
import type { PayloadSlot } from './slot.ts';
import { type ActorValueKind, PayloadSlots } from './slots.ts';
import { payloadsFromType } from './types/values.ts';
import { drawValues, type PayloadValidator, payloadsFromSchema, payloadValidatorOf, validateCases } from './values.ts';
import { createPayloadVariants } from './variants.ts';
import { WildcardExpander } from './wildcard.ts';

/** Maximum proposed values per payload. The lower limit applies if they must be recomputed for each context. */
const MAX_PROPOSALS = 240;
const MAX_IN_CONTEXT = 48;
/** The number of inputs to draw from a schema or an arbitrary. */
const INPUTS = 4;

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
  return createCheckPayloads(machine, options, false);
}

/** Like `createPayloads`. With `isBounded`, only a few values are derived from earlier ones, so that a search can end. */
export function createCheckPayloads(
  machine: AnyStateMachine,
  options: PayloadOptions,
  isBounded: boolean,
): PayloadSource {
  rejectUnknownPayloads(machine, options);
  const source = atStart(() => new PayloadGenerator(machine, options, isBounded));
  return {
    inputs: source.inputs,
    notes: source.notes,
    options,
    events: (type, world, limit, to) => atStart(() => source.events(type, to ?? world, limit)),
    values: (kind, actor, world, limit) => atStart(() => source.values(kind, actor, world, limit)),
    states: (actor, world, limit) => atStart(() => source.states(actor, world, limit)),
    variants: (calls, texts) => source.variants(calls, texts),
  };
}

/** Evaluates the machine's functions at virtual time 0, so that results do not depend on the date. */
const atStart = <T>(ask: () => T): T => withVirtualEnvironment(new VirtualEnvironment({ now: 0 }, 0), ask);

class PayloadGenerator implements PayloadSource {
  readonly inputs: readonly unknown[];
  readonly notes: readonly string[];
  readonly #machine: AnyStateMachine;
  readonly #options: PayloadOptions;
  readonly #schemas: MachineSchemas;
  readonly #seed: number;
  readonly #slots: PayloadSlots;
  readonly #wildcards: WildcardExpander;

  constructor(machine: AnyStateMachine, options: PayloadOptions, isBounded: boolean) {
    this.#machine = machine;
    this.#options = options;
    this.#schemas = schemasOf(machine, options.schemas);
    this.#seed = options.seed ?? 0;
    this.#wildcards = new WildcardExpander(machine, options);
    this.inputs = this.#inputs();
    this.#slots = new PayloadSlots(machine, options, this.inputs[0], isBounded);
    // Report invalid cases and schemas before anything runs.
    for (const type of Object.keys({ ...options.events, ...this.#schemas.events })) this.#slots.event(type);
    this.notes = inferenceNotes(machine, options, this.#schemas);
  }

  events(descriptor: string, { context }: Pick<ActorView, 'context'>, limit: number): readonly EventObject[] {
    if (!descriptor.endsWith('*')) return this.#eventsOf(descriptor, context, limit);
    const types = this.#wildcards.typesOf(descriptor);
    const each = Math.max(1, Math.floor(limit / types.length));
    const lists = types.map((type) => this.#eventsOf(type, context, each));
    return this.#wildcards.joined(descriptor, lists);
  }

  #eventsOf(type: string, context: unknown, limit: number): readonly EventObject[] {
    return this.#values(this.#slots.event(type), context, limit) as readonly EventObject[];
  }

  values(kind: ActorValueKind, actor: ActorView, world: SubjectState, limit: number): readonly unknown[] {
    const place = this.#slots.actor(kind, actor);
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
      (key) => this.#slots.known(key)?.typed?.shape,
      {
        calls,
        texts,
      },
    );
  }

  #values(place: PayloadSlot, context: unknown, limit: number): readonly unknown[] {
    const { cases, model, cached } = place;
    const values = cached.of(model.usesContext ? context : undefined, () =>
      cases && !place.drawn ? cases : distinctByValue([...(cases ?? []), ...this.#propose(place, context)]),
    );
    // Explicit cases are all used, regardless of the limit.
    return limitPayloads(values, Math.max(limit, cases?.length ?? 0), place.named);
  }

  #propose(place: PayloadSlot, context: unknown): readonly unknown[] {
    const { model, drawn, validate, what, evaluators } = place;
    const most = model.usesContext && !model.names ? MAX_IN_CONTEXT : MAX_PROPOSALS;
    const look = contextLookup(context);
    if (drawn && !validate) return rankPayloads(drawn, place.eventOf, evaluators, context);
    if (drawn && validate) {
      const validateShaped: PayloadValidator = (value) =>
        isObject(value) || !place.isEvent ? validate(place.shape(value)) : 'no event';
      const settings = { seed: this.#seed, most, what };
      return rankPayloads(
        payloadsFromSchema(drawn, model, look, validateShaped, settings).map(place.shape),
        place.eventOf,
        evaluators,
        context,
      );
    }
    const values = place.cached.ofParts(context, (recordingLookup) =>
      place.typed
        ? payloadsFromType(place.typed, model, recordingLookup, { seed: this.#seed, most }).map(place.shape)
        : proposePayloads(model, recordingLookup, this.#seed, most).flatMap(({ value }) => [
            place.shape(value),
            ...(place.errorClasses ?? []).map((name) => errorOfClass(name, value)),
          ]),
    );
    return rankPayloads(values, place.eventOf, evaluators, context);
  }

  #relayed(actor: ActorView, world: SubjectState, limit: number): readonly unknown[] {
    const types = eventTypesSentToParent(this.#machine, actor);
    return types
      .flatMap((type) => this.events(type, world, Math.max(1, Math.floor(limit / types.length))))
      .slice(0, limit);
  }

  #inputs(): readonly unknown[] {
    const what = 'the input';
    const given = classifyValueSource(this.#options.inputs, this.#schemas.input, what);
    const validate = payloadValidatorOf(given.schema, what);
    if (given.cases) return validateCases(given.cases, validate, what);
    if (given.schema && validate) {
      const model = inferInputModel(this.#machine);
      const settings = { seed: this.#seed, most: MAX_PROPOSALS, what };
      return payloadsFromSchema(
        drawValues(given, this.#seed, validate),
        model,
        contextLookup(undefined),
        validate,
        settings,
      ).slice(0, INPUTS);
    }
    if (given.arbitrary) return drawValues(given, this.#seed, undefined).slice(0, INPUTS);
    return inferInputs(this.#machine, this.#options.types?.input, { seed: this.#seed, most: MAX_PROPOSALS });
  }
}
