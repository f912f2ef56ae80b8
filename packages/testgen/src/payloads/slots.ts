import type { AnyStateMachine } from 'xstate';
import type { Callable } from '../code/source.ts';
import { withErrorClasses } from '../influence/error-classes.ts';
import { errorClassesUsedBy } from '../influence/used.ts';
import type { ActorView } from '../steps/subject.ts';
import { deepCopy } from '../values/deep-copy.ts';
import { structuralKey } from '../values/identity.ts';
import { ValueInterner } from '../values/interner.ts';
import { PayloadCache } from './cache.ts';
import { evaluatorsWithCallers, modelWithCallers } from './callers/slot.ts';
import { type EventEvaluators, eventEvaluatorsOf } from './choose.ts';
import { atStart, tryInitialContext } from './contexts.ts';
import { eventFromCase, toActorError, withoutType } from './events.ts';
import { withFiniteValues } from './finite.ts';
import { inferEventModel, type PayloadModel } from './infer/model.ts';
import {
  ACTOR_RESULT_EVENTS,
  classifyValueSource,
  type MachineSchemas,
  type PayloadOptions,
  type SuppliedValues,
  schemasOf,
} from './options.ts';
import { type PayloadSlot, withTypeSamples } from './slot.ts';
import { drawValues, type PayloadValidator, payloadValidatorOf, validateCases } from './values.ts';

export type ActorValueKind = 'done' | 'fail' | 'relay' | 'next';

interface SlotUse {
  /** Whether only a few values are derived from earlier ones. */
  readonly isBounded: boolean;
  readonly callers: readonly unknown[];
  /** The functions of the properties. */
  readonly predicates: readonly Callable[];
}

/** Builds the slot of each event type and actor result on first use. */
export class PayloadSlots {
  readonly #machine: AnyStateMachine;
  readonly #options: PayloadOptions;
  readonly #schemas: MachineSchemas;
  /** The machine's initial context, used to infer the types of fields. */
  readonly #context: unknown;
  readonly #use: SlotUse;
  readonly #places = new Map<string, PayloadSlot>();
  readonly #contexts = new ValueInterner();

  constructor(machine: AnyStateMachine, options: PayloadOptions, input: unknown, use: SlotUse) {
    this.#machine = machine;
    this.#options = options;
    this.#schemas = schemasOf(machine, options.schemas);
    this.#context = deepCopy(tryInitialContext(machine, input));
    this.#use = use;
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
    const known = this.#places.get(key);
    if (known) return known;
    const id = actor.path.split('/').at(-1) ?? actor.path;
    const names = [actor.path, id, actor.src];
    const { actors = {} } = this.#options;
    const source = names.map((name) => actors[name]?.[kind]).find((each) => each !== undefined);
    const schema = names.map((name) => this.#schemas.actors?.[name]?.[kind]).find((each) => each !== undefined);
    const what = `${{ done: 'the output', fail: 'the error', relay: 'events', next: 'values' }[kind]} of actor "${id}"`;
    if (kind === 'relay' && source === undefined && schema === undefined) return undefined;
    const given = classifyValueSource(source, schema, what);
    const types = names.map((name) => this.#options.types?.actors.get(name)).find((each) => each !== undefined);
    const place = withTypeSamples(this.#machine, this.#actor(kind, id, given, what), types?.[kind as 'done' | 'next']);
    this.#places.set(key, place);
    return place;
  }

  event(type: string): PayloadSlot {
    return this.#places.get(type) ?? atStart(() => this.#event(type));
  }

  #event(type: string): PayloadSlot {
    const what = `event "${type}"`;
    const given = classifyValueSource(this.#options.events?.[type], this.#schemas.events?.[type], what);
    const validate = payloadValidatorOf(given.schema, what);
    // A schema may describe the event with or without its `type`.
    const validateEvent: PayloadValidator | undefined =
      validate && ((event) => (validate(event) === undefined ? undefined : validate(withoutType(event))));
    const place: PayloadSlot = {
      ...this.#given(given, validateEvent, what, (value) => eventFromCase(type, value, what)),
      type,
      model: this.#model(type, []),
      evaluators: evaluatorsWithCallers(eventEvaluatorsOf(this.#machine, type), this.#use.callers),
      isEvent: true,
      eventOf: errorClassesUsedBy(this.#machine).size === 0 ? same : (event) => withErrorClasses(this.#machine, event),
    };
    const whole = withTypeSamples(this.#machine, place, this.#options.types?.events.get(type));
    this.#places.set(type, whole);
    return whole;
  }

  #actor(kind: ActorValueKind, id: string, given: SuppliedValues, what: string): PayloadSlot {
    const validate = payloadValidatorOf(given.schema, what);
    if (kind === 'relay')
      return {
        ...this.#given(given, validate, what, same),
        model: EMPTY,
        evaluators: NO_EVALUATORS,
        isEvent: true,
        eventOf: same,
      };
    const { event, at } = ACTOR_RESULT_EVENTS[kind];
    const type = `${event}${id}`;
    const inferred = !given.cases && !given.schema && !given.arbitrary;
    return {
      ...this.#given(given, validate, what, kind === 'fail' && inferred ? toActorError : same),
      model: this.#model(type, at),
      evaluators: eventEvaluatorsOf(this.#machine, type),
      ...(kind === 'fail' && { errorClasses: [...errorClassesUsedBy(this.#machine).keys()] }),
      isEvent: false,
      eventOf: (value) => ({
        type,
        ...(at.reduceRight<unknown>(
          (inner, key) => ({ [key]: inner }),
          withErrorClasses(this.#machine, value),
        ) as object),
      }),
    };
  }

  #given(
    given: SuppliedValues,
    validate: PayloadValidator | undefined,
    what: string,
    shape: (value: unknown) => unknown,
  ) {
    const { cases, schema, arbitrary } = given;
    return {
      what,
      shape,
      found: [],
      leftOut: new Set<string>(),
      seed: this.#options.seed ?? 0,
      cached: new PayloadCache(this.#contexts),
      ...(cases && { cases: validateCases(cases.map(shape), validate, what) }),
      ...((schema || arbitrary) && {
        drawn: drawValues(given, this.#options.seed ?? 0, validate && ((value) => validate(shape(value)))).map(shape),
      }),
      ...(validate && { validate }),
      ...(schema && !arbitrary && { schema }),
    };
  }

  #model(type: string, at: readonly string[]): PayloadModel {
    const { isBounded, callers, predicates } = this.#use;
    const model = modelWithCallers(inferEventModel(this.#machine, type, at, this.#context, predicates), callers);
    if (!isBounded) return model;
    return withFiniteValues(at[0] === 'error' ? withTextMessage(model) : model, this.#machine, this.#contexts);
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

const NO_EVALUATORS: EventEvaluators = { guards: [], assigns: [], later: [] };
const EMPTY: PayloadModel = { fields: [], ways: [], stored: [], usesContext: false, names: false };
