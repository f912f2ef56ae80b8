import type { AnyStateMachine, EventObject } from 'xstate';
import { describeError, SynodError } from '../base/errors.ts';
import { misspeltName } from '../base/option-names.ts';
import { isPlainObject } from '../base/realms.ts';
import { describeIssues, fieldOfIssue, type SchemaIssue } from '../base/schema-issues.ts';

type Issues = readonly SchemaIssue[];

type Result = { readonly value?: unknown; readonly issues?: Issues | undefined };

interface Schema {
  readonly '~standard': { validate(value: unknown): Result | Promise<Result> };
}

/** How a host reports a value that does not fit. */
interface Reporting {
  readonly code: string;
  /** Set if the error may reach a log. The text of an issue, which may quote a secret, is then left out. */
  readonly hidesValues?: boolean;
}

/** The text of an issue may quote a large value. */
const MAX_ISSUES_LENGTH = 500;

/**
 * The Standard Schemas for events and input in a machine's `setup({ schemas })`.
 * They run synchronously, so requests keep the order of their calls.
 */
export class ArgumentSchemas {
  readonly #input: Schema | undefined;
  /** By the type of an event, or by a wildcard such as `pay.*` or `*`. */
  readonly #events: ReadonlyMap<string, Schema>;
  readonly #reporting: Reporting;

  /** Undefined if the machine has none. XState lets `schemas` hold anything, such as the JSON Schemas of an editor. */
  static of({ schemas, events: types }: AnyStateMachine, reporting: Reporting): ArgumentSchemas | undefined {
    checkPlaces(Object(schemas), types);
    const { input, events } = Object(schemas);
    const entries = isSchema(events) ? [['*', events]] : Object.entries(events ?? {});
    const own = new Map(entries.filter(([, schema]) => isSchema(schema)) as [string, Schema][]);
    if (own.size === 0 && !isSchema(input)) return undefined;
    return new ArgumentSchemas(isSchema(input) ? input : undefined, own, reporting);
  }

  private constructor(input: Schema | undefined, events: ReadonlyMap<string, Schema>, reporting: Reporting) {
    this.#input = input;
    this.#events = events;
    this.#reporting = reporting;
  }

  /**
   * Returns the input for the machine: the output of its schema, if it has one. `label` names the receiver.
   * @throws SynodError with the host's code, `SCHEMA_ASYNC` or `SCHEMA_FAILED`.
   */
  parseInput(label: string, input: unknown): unknown {
    if (!this.#input) return input;
    const what = `input for ${label}`;
    const { value, issues } = resultOf(this.#input, input, what);
    if (issues) throw this.#mismatch(what, issues);
    return value;
  }

  /** As `parseInput`, for an event. A schema may describe it with or without its `type`. */
  parseEvent<E extends EventObject>(label: string, event: E): E {
    const schema = this.schemaOf(event.type);
    if (!schema) return event;
    const { type, ...payload } = event;
    const what = `event "${type}" for ${label}`;
    // The copy lacks the hidden fields that a host has added.
    const ofEvent = resultOf(schema, isPlainObject(event) ? { ...event } : event, what);
    const ofPayload = ofEvent.issues ? resultOf(schema, payload, what) : ofEvent;
    if (!ofPayload.issues) return ofPayload.value === event ? event : withOutput(event, ofPayload.value);
    const needsType = ofPayload.issues.some((issue) => fieldOfIssue(issue) === 'type');
    throw this.#mismatch(what, (needsType && ofEvent.issues) || ofPayload.issues);
  }

  /** Whether `schema` is the one for events of this type, or without a type the one for the input. */
  has(schema: unknown, type?: string): boolean {
    return isSchema(schema) && schema === (type === undefined ? this.#input : this.schemaOf(type));
  }

  /** The schema of the type itself, or else that of the longest wildcard which matches it. */
  schemaOf(type: string): Schema | undefined {
    let schema = this.#events.get(type);
    for (let end = type.length; !schema && end > 0; end = type.lastIndexOf('.', end - 1))
      schema = this.#events.get(`${type.slice(0, end)}.*`);
    return schema ?? this.#events.get('*');
  }

  #mismatch(what: string, issues: Issues): SynodError {
    const { code, hidesValues } = this.#reporting;
    const shown = hidesValues ? issues.map(({ path }) => ({ path, message: 'does not fit its schema' })) : issues;
    return new SynodError(code, `Invalid ${what}: ${describeIssues(shown).slice(0, MAX_ISSUES_LENGTH)}.`, {
      details: { field: fieldOfIssue(issues[0]) },
    });
  }
}

const isSchema = (value: unknown): value is Schema => typeof Object(value)['~standard']?.validate === 'function';

const holdsSchemas = (value: unknown): boolean => !isSchema(value) && Object.values(Object(value)).some(isSchema);

/** @throws SynodError `OPTION_UNKNOWN` for schemas that would check nothing, because they are in the wrong place. */
function checkPlaces(schemas: { readonly events?: unknown; readonly input?: unknown }, types: readonly string[]): void {
  const refuse = (path: string, advice: string) => {
    throw new SynodError('OPTION_UNKNOWN', `The schemas in "schemas.${path}" would check nothing; ${advice}.`);
  };
  const missing = ['events', 'input'].filter((name) => !(name in schemas));
  for (const [key, value] of Object.entries(schemas)) {
    const meant = misspeltName(key, missing);
    if (meant && (isSchema(value) || holdsSchemas(value))) refuse(key, `the closest name is "${meant}"`);
  }
  const events = isSchema(schemas.events) ? [] : Object.entries(Object(schemas.events));
  const unchecked = types.filter((type) => !events.some(([key]) => key === type));
  for (const [key, value] of events) {
    const meant = !types.includes(key) && unchecked.find((type) => type.toLowerCase() === key.toLowerCase());
    if (meant && isSchema(value)) refuse(`events.${key}`, `the closest name is "${meant}"`);
  }
  for (const [path, value] of [['input', schemas.input], ...events.map(([type, each]) => [`events.${type}`, each])])
    if (holdsSchemas(value)) refuse(`${path}`, 'give one schema for the whole object, such as z.object({ … })');
}

/** The output of a schema, with the type and the hidden fields of its event, such as the caller. */
function withOutput<E extends EventObject>(event: E, output: unknown): E {
  const result = Object.assign({ type: event.type }, output, { type: event.type });
  for (const key of Reflect.ownKeys(event)) {
    const field = Object.getOwnPropertyDescriptor(event, key) as PropertyDescriptor;
    if (!field.enumerable && !(key in result)) Object.defineProperty(result, key, field);
  }
  return result as E;
}

function resultOf(schema: Schema, value: unknown, what: string): Result {
  let result: Result | Promise<Result>;
  try {
    result = schema['~standard'].validate(value);
  } catch (cause) {
    const text = `The schema of the ${what} threw "${describeError(cause)}"; make it return issues.`;
    throw new SynodError('SCHEMA_FAILED', text, { cause });
  }
  // `instanceof` would miss a promise of another realm, which would then pass as a result without issues.
  if (!('then' in result)) return result;
  result.then(undefined, () => {});
  throw new SynodError('SCHEMA_ASYNC', `The schema of the ${what} returned a promise; use a synchronous schema.`);
}
