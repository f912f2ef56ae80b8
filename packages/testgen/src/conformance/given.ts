import type { PayloadSource } from '../payloads/create.ts';
import { withoutType } from '../payloads/events.ts';
import { classifyValueSource, schemasOf } from '../payloads/options.ts';
import { payloadValidatorOf } from '../payloads/schema/standard.ts';
import { coerceToType } from '../payloads/types/coerce.ts';
import { matchesType } from '../payloads/types/fits.ts';
import type { TypeShape } from '../payloads/types/shape.ts';
import type { Payloads, SubjectState, TestSubject } from '../steps/subject.ts';
import type { AnyEvent, Stimulus } from '../steps/test-case.ts';
import { splitInput } from '../values/guarded-input.ts';
import { structuralKey } from '../values/identity.ts';
import { toPureStepInput } from '../world/subject.ts';

/** The user's cases, schema and type for one payload. */
interface Declaration {
  readonly source?: unknown;
  readonly schema?: unknown;
  readonly type?: TypeShape | undefined;
}

/** Answers which payloads the user has listed, and which others the user's schemas and types allow. */
export class GivenValues {
  readonly #options: PayloadSource['options'];
  readonly #schemas: ReturnType<typeof schemasOf>;

  constructor({ machine }: TestSubject, payloads: Payloads) {
    this.#options = (payloads as Partial<PayloadSource>).options;
    this.#schemas = schemasOf(machine, this.#options?.schemas);
  }

  get hasInputCases(): boolean {
    return Array.isArray(this.#options?.inputs);
  }

  hasCases(stimulus: Stimulus, world: SubjectState): boolean {
    return Array.isArray(this.#declarationOf(stimulus, world).source);
  }

  get hasDeclaredInput(): boolean {
    return Boolean(this.#schemas.input ?? this.#options?.types?.input);
  }

  isDeclared(stimulus: Stimulus, world: SubjectState): boolean {
    return Object.values(this.#declarationOf(stimulus, world)).some(Boolean);
  }

  /** Changes the parts of an input that do not match its type. */
  coercedInput(input: unknown): unknown {
    const type = this.#options?.types?.input;
    const isTyped = type && !this.#options?.inputs && !this.#schemas.input && splitInput(input).input === input;
    return isTyped ? coerceToType(input, type) : input;
  }

  /** Changes the parts of a payload that do not match its type. Returns `stimulus` if there are none. */
  coerced(stimulus: Stimulus, world: SubjectState): Stimulus {
    const { source, schema, type } = this.#declarationOf(stimulus, world);
    if (!type || source || schema || this.allows(stimulus, world)) return stimulus;
    const ofEvent = (event: AnyEvent) => ({ type: event.type, ...(coerceToType(withoutType(event), type) as object) });
    if ('send' in stimulus) return { ...stimulus, send: ofEvent(stimulus.send) };
    if ('relay' in stimulus) return { ...stimulus, event: ofEvent(stimulus.event) };
    if ('done' in stimulus) return { ...stimulus, output: coerceToType(stimulus.output, type) };
    return 'next' in stimulus ? { ...stimulus, value: coerceToType(stimulus.value, type) } : stimulus;
  }

  allowsInput(input: unknown): boolean {
    if (splitInput(input).from) return false;
    const options = this.#options;
    return this.#allows({ source: options?.inputs, schema: this.#schemas.input, type: options?.types?.input }, [input]);
  }

  /** Whether a test may use a stimulus with a changed payload. Lists of cases and arbitraries allow no other values. */
  allows(stimulus: Stimulus, world: SubjectState): boolean {
    if ('wait' in stimulus) return Number.isInteger(stimulus.wait) && stimulus.wait > 0;
    const callers = this.#options?.callers;
    if (stimulus.by !== undefined && callers?.every((each) => structuralKey(each) !== structuralKey(stimulus.by)))
      return false;
    const event = 'send' in stimulus ? stimulus.send : 'relay' in stimulus ? stimulus.event : undefined;
    const value = 'done' in stimulus ? stimulus.output : 'next' in stimulus ? stimulus.value : undefined;
    return this.#allows(this.#declarationOf(stimulus, world), event ? [withoutType(event), event] : [value]);
  }

  #allows({ source, schema, type }: Declaration, forms: readonly unknown[]): boolean {
    const given = classifyValueSource(source, schema, 'a payload');
    if (!this.#options || given.cases || given.arbitrary) return false;
    const validate = payloadValidatorOf(given.schema, 'a payload');
    return forms.some((value) => (validate ? validate(value) === undefined : !type || matchesType(value, type)));
  }

  #declarationOf(stimulus: Stimulus, world: SubjectState): Declaration {
    const { events, actors, types } = this.#options ?? {};
    const ofEvent = (type: string) => ({
      source: events?.[type],
      schema: this.#schemas.events?.[type],
      type: types?.events.get(type),
    });
    const step = toPureStepInput(stimulus);
    if (step.kind === 'send') return ofEvent(step.event.type);
    if (step.kind === 'wait') return {};
    const { kind, path } = step;
    const names = [path, path.split('/').at(-1) ?? '', world.actors.find((each) => each.path === path)?.src ?? ''];
    const find = <T>(read: (name: string) => T) => names.map(read).find((each) => each !== undefined);
    const source = find((name) => actors?.[name]?.[kind]);
    const schema = find((name) => this.#schemas.actors?.[name]?.[kind]);
    if (step.kind === 'relay' && !source && !schema) return ofEvent(step.event.type);
    return { source, schema, type: find((name) => types?.actors.get(name)?.[kind as 'done' | 'next']) };
  }
}
