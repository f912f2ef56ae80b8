import { type Protocol, SynodError } from '@synod/protocol';
import { describeIssues } from '@synod/protocol/internal/host';
import { describeError } from '@synod/statechart/internal';
import type { AnyStateMachine, EventObject } from 'xstate';
import { entityInvalidError } from '../shared/errors.ts';

type Schema = Protocol['messages'][string];
type Issues = Parameters<typeof describeIssues>[0];

/** The text of an issue may quote a large value. */
const MAX_ISSUES_LENGTH = 500;

/**
 * The Standard Schemas in a machine's `setup({ schemas })`.
 * They run synchronously, so requests keep the order of their calls.
 */
export class ArgumentSchemas {
  readonly #input: Schema | undefined;
  readonly #events = new Map<string, Schema>();

  /** @throws SynodError `ENTITY_INVALID`. */
  constructor(machine: AnyStateMachine) {
    const { input, events } = Object(machine.schemas);
    if (input !== undefined) this.#input = checkSchema(input, 'input');
    if (isSchema(events) || Array.isArray(events))
      throw entityInvalidError('schemas.events', 'give a schema for each type, such as { PAY: schema }');
    for (const [type, schema] of Object.entries(events ?? {})) {
      if (type === '*' || type.endsWith('.*'))
        throw entityInvalidError(`schemas.events.${type}`, 'name each type in full');
      this.#events.set(type, checkSchema(schema, `events.${type}`));
    }
    if (!this.#input && this.#events.size === 0)
      throw entityInvalidError(
        'option validate',
        'give the machine schemas, such as setup({ schemas: { input: schema, events: { PAY: schema } } })',
      );
  }

  /** @throws SynodError `ENTITY_INVALID`, `SCHEMA_ASYNC`, `SCHEMA_FAILED`. */
  checkInput(label: string, input: unknown): void {
    const what = `input for ${label}`;
    const issues = this.#input && issuesOf(this.#input, input, what);
    if (issues) throw mismatchError(what, issues);
  }

  /** A schema may describe the event with or without its `type`. It throws like `checkInput`. */
  checkEvent(label: string, event: EventObject): void {
    const { type, ...payload } = event;
    const schema = this.#events.get(type);
    if (!schema) return;
    const what = `event "${type}" for ${label}`;
    const ofEvent = issuesOf(schema, event, what);
    const ofPayload = ofEvent && issuesOf(schema, payload, what);
    if (!ofEvent || !ofPayload) return;
    const needsType = ofPayload.some((issue) => fieldOfIssue(issue) === 'type');
    throw mismatchError(what, needsType ? ofEvent : ofPayload);
  }
}

const isSchema = (value: unknown): value is Schema => typeof Object(value)['~standard']?.validate === 'function';

function checkSchema(value: unknown, path: string): Schema {
  if (isSchema(value)) return value;
  throw entityInvalidError(`schemas.${path}`, 'use a Standard Schema, such as one of Valibot or Zod');
}

function issuesOf(schema: Schema, value: unknown, what: string): Issues | undefined {
  let result: ReturnType<Schema['~standard']['validate']>;
  try {
    result = schema['~standard'].validate(value);
  } catch (cause) {
    const text = `The schema of the ${what} threw "${describeError(cause)}"; make it return issues.`;
    throw new SynodError('SCHEMA_FAILED', text, { cause });
  }
  // `instanceof` would miss a promise of another realm, which would then pass as a result without issues.
  if (!('then' in result)) return result.issues;
  result.then(undefined, () => {});
  throw new SynodError('SCHEMA_ASYNC', `The schema of the ${what} returned a promise; use a synchronous schema.`);
}

export const fieldOfIssue = (issue: Issues[number] | undefined): string =>
  Array.from(issue?.path ?? [], (part) => String(typeof part === 'object' ? part.key : part)).join('.');

const mismatchError = (what: string, issues: Issues) =>
  new SynodError('ENTITY_INVALID', `Invalid ${what}: ${describeIssues(issues).slice(0, MAX_ISSUES_LENGTH)}.`, {
    details: { field: fieldOfIssue(issues[0]) },
  });
