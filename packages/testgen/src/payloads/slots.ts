import { actorLabel } from '@synod/statechart/internal';
import type { AnyStateMachine } from 'xstate';
import type { Callable } from '../code/source.ts';
import type { ActorView, SenderSource } from '../steps/subject.ts';
import { withErrorClasses } from '../summary/error-classes.ts';
import { errorClassesUsedBy } from '../summary/used.ts';
import { deepCopy } from '../values/deep-copy.ts';
import { structuralKey } from '../values/identity.ts';
import { ValueInterner } from '../values/interner.ts';
import { entryOf } from '../values/memoize.ts';
import { PayloadCache } from './cache.ts';
import { evaluatorsWithCallers, modelWithCallers } from './callers/slot.ts';
import { eventEvaluatorsOf } from './choose.ts';
import { atStart, tryInitialContext } from './contexts.ts';
import { eventFromCase, toActorError, withoutType } from './events.ts';
import { withFiniteValues } from './finite.ts';
import { EMPTY_MODEL, inferEventModel, inferInputModel, type PayloadModel } from './infer/model.ts';
import { type ChosenInputs, inputsOf } from './inputs.ts';
import {
  ACTOR_RESULT_EVENTS,
  classifyValueSource,
  entryForActor,
  type MachineSchemas,
  type PayloadOptions,
  type SuppliedValues,
  schemasOf,
} from './options.ts';
import { payloadValidatorOf } from './schema/standard.ts';
import { evaluatorsWithSenders } from './senders.ts';
import type { PayloadSlot } from './slot.ts';
import { receiverOf } from './spawned.ts';
import { ASK_ERRORS, systemKindIn } from './system-actors.ts';
import type { TypeShape } from './types/shape.ts';
import { payloadSamplesOfType } from './types/values.ts';
import { drawValues, validateCases } from './values.ts';

/** A check needs the same inputs again for each of its findings. For a large type, choosing them takes seconds. */
const lastInputs = new WeakMap<AnyStateMachine, { readonly key: readonly unknown[]; readonly chosen: ChosenInputs }>();

type ActorValueKind = 'done' | 'fail' | 'relay' | 'next';

export interface SlotUse {
  /** Whether only a few values are derived from earlier ones. */
  readonly isBounded: boolean;
  readonly callers: readonly unknown[];
  readonly senders: SenderSource | undefined;
  /** The functions of the properties. */
  readonly predicates: readonly Callable[];
  /** The fields that code reads. Only a check has them. */
  readonly names?: ReadonlySet<string>;
}

/** Chooses the inputs, and builds the slot of each event type and actor result on first use. */
export class PayloadSlots {
  readonly start: ChosenInputs;
  readonly #machine: AnyStateMachine;
  readonly #options: PayloadOptions;
  readonly #schemas: MachineSchemas;
  /** The machine's initial context, used to infer the types of fields. */
  readonly #context: unknown;
  readonly #use: SlotUse;
  readonly #places = new Map<string, PayloadSlot>();
  readonly #contexts = new ValueInterner();

  constructor(machine: AnyStateMachine, options: PayloadOptions, use: SlotUse) {
    this.#machine = machine;
    this.#options = options;
    this.#schemas = schemasOf(machine, options.schemas);
    this.#use = use;
    this.start = this.#inputs();
    this.#context = deepCopy(tryInitialContext(machine, this.start.inputs[0]));
  }

  /** Returns a slot that was already built, by its event type, or by its kind and actor path. */
  known(key: string): PayloadSlot | undefined {
    return this.#places.get(key);
  }

  /** Names the payloads with throwing samples that a check has not tried. */
  namesWithSamplesLeftOut(): readonly string[] {
    return [...this.#places.values()].flatMap(({ what, leftOut, found }) => {
      const tried = new Set(found.map((value) => structuralKey(value)));
      return [...leftOut].every((key) => tried.has(key)) ? [] : what;
    });
  }

  /** Returns undefined for relayed events without cases or a schema, which use the slots of their types. */
  actor(kind: ActorValueKind, actor: ActorView): PayloadSlot | undefined {
    const key = `${kind} ${actor.path}`;
    const slot = this.#places.get(key) ?? this.#actor(kind, actor);
    if (slot) this.#places.set(key, slot);
    return slot;
  }

  event(type: string): PayloadSlot {
    return entryOf(this.#places, type, () => atStart(() => this.#event(type)));
  }

  #inputs(): ChosenInputs {
    const what = 'the input';
    const given = classifyValueSource(this.#options.inputs, this.#schemas.input, what);
    if (given.cases) return { inputs: validateCases(given.cases, payloadValidatorOf(given.schema, what), what) };
    const model = inferInputModel(this.#machine, this.#use.predicates);
    const { types, inputs, seed } = this.#options;
    const { names, predicates } = this.#use;
    const slot = this.#slot(what, given, types?.input, { model });
    const key = [types, inputs, seed, names && [...names].join(), ...predicates];
    const last = lastInputs.get(this.#machine);
    if (names && last?.key.length === key.length && key.every((each, at) => each === last.key[at])) return last.chosen;
    const chosen = inputsOf(this.#machine, slot, names);
    lastInputs.set(this.#machine, { key, chosen });
    return chosen;
  }

  #event(type: string): PayloadSlot {
    const what = `event "${type}"`;
    const given = classifyValueSource(this.#options.events?.[type], this.#schemas.events?.[type], what);
    const validate = payloadValidatorOf(given.schema, what);
    const { types } = this.#options;
    // Only a check looks into spawned machines, so that generated files stay as they are.
    const { machine, declared, isOfSpawned } = this.#use.names
      ? receiverOf(this.#machine, types, type)
      : { machine: this.#machine, declared: types?.events.get(type) };
    const own: Partial<PayloadSlot> = {
      type,
      model: this.#model(type, [], machine),
      evaluators: evaluatorsWithCallers(
        evaluatorsWithSenders(eventEvaluatorsOf(machine, type), this.#use.senders),
        this.#use.callers,
      ),
      isEvent: true,
      isOfSpawned,
      // A schema may describe the event with or without its `type`.
      validate: validate && ((event) => (validate(event) === undefined ? undefined : validate(withoutType(event)))),
      shape: (value) => eventFromCase(type, value, what),
      eventOf: errorClassesUsedBy(this.#machine).size === 0 ? same : (event) => withErrorClasses(this.#machine, event),
    };
    return this.#slot(what, given, declared, own, machine);
  }

  #actor(kind: ActorValueKind, actor: ActorView): PayloadSlot | undefined {
    const { path, src } = actor;
    const id = path.split('/').at(-1) ?? path;
    const names = [path, id, src];
    const what = `${{ done: 'the output', fail: 'the error', relay: 'events', next: 'values' }[kind]} of ${actorLabel(id)}`;
    const [source, schema] = [this.#options, this.#schemas].map(({ actors }) => entryForActor(actors, names, kind));
    const isGiven = source !== undefined || schema !== undefined;
    const isOfAsk = !isGiven && kind === 'fail' && systemKindIn(this.#machine, actor) === 'ask';
    const given = classifyValueSource(isOfAsk ? ASK_ERRORS : source, schema, what);
    if (kind === 'relay') return isGiven ? this.#slot(what, given, undefined, { isEvent: true }) : undefined;
    const types = names.map((name) => this.#options.types?.actors.get(name)).find((each) => each !== undefined);
    const { event, at } = ACTOR_RESULT_EVENTS[kind];
    const type = `${event}${id}`;
    const nested = (value: unknown) => at.reduceRight((inner, key) => ({ [key]: inner }), value) as object;
    return this.#slot(what, given, kind === 'fail' ? undefined : types?.[kind], {
      model: this.#model(type, at),
      evaluators: eventEvaluatorsOf(this.#machine, type),
      ...(kind === 'fail' && { errorClasses: [...errorClassesUsedBy(this.#machine).keys()] }),
      shape: kind === 'fail' && !isGiven ? toActorError : same,
      eventOf: (value) => ({ type, ...nested(withErrorClasses(this.#machine, value)) }),
    });
  }

  /** Completes the parts of a slot with the given values, or else with samples of the `declared` type. */
  #slot(
    what: string,
    given: SuppliedValues,
    declared: TypeShape | undefined,
    own: Partial<PayloadSlot>,
    machine = this.#machine,
  ): PayloadSlot {
    const { cases, schema, arbitrary } = given;
    const { model = EMPTY_MODEL, shape = same, validate = payloadValidatorOf(schema, what) } = own;
    const { seed = 0 } = this.#options;
    const source = schema ?? arbitrary;
    const typed = declared && !cases && !source ? payloadSamplesOfType(declared, model, machine) : undefined;
    return {
      evaluators: { guards: [], assigns: [], later: [] },
      isEvent: false,
      eventOf: same,
      ...own,
      what,
      model,
      shape,
      validate,
      seed,
      cases: cases && validateCases(cases.map(shape), validate, what),
      drawn: source && drawValues(given, seed, validate && ((value) => validate(shape(value)))).map(shape),
      schema: arbitrary ? undefined : schema,
      typed,
      named: typed && new Set(typed.named.map((value) => structuralKey(shape(value)))),
      found: [],
      lists: new Set(),
      leftOut: new Set(),
      cached: new PayloadCache(this.#contexts),
    };
  }

  #model(type: string, at: readonly string[], machine = this.#machine): PayloadModel {
    const { isBounded, callers, predicates } = this.#use;
    const model = modelWithCallers(inferEventModel(machine, type, at, this.#context, predicates), callers);
    if (!isBounded) return model;
    return withFiniteValues(at[0] === 'error' ? withTextMessage(model) : model, machine, this.#contexts);
  }
}

/** An error's message is a string, unless the code uses it as something else. */
const withTextMessage = (model: PayloadModel): PayloadModel => ({
  ...model,
  fields: model.fields.map((field) =>
    field.path.join() === 'message' && field.kinds.size === 0 ? { ...field, kinds: new Set(['string']) } : field,
  ),
});

const same = (value: unknown): unknown => value;
