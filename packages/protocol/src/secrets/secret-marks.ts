import type { StandardSchemaV1 } from '@standard-schema/spec';
import { assert, processWide } from '@synod/statechart/internal';

// Tracks which fields the protocols mark as secret. `hide-secrets.ts` removes them before a record leaves its host.

const marks = processWide('secretMarks', () => ({ schemas: new WeakSet<object>(), isEmpty: true }));

/**
 * Marks a field of a message as secret: `v.strictObject({ type: v.literal('Unlock'), pin: secret(v.string()) })`. No
 * trace shows a field of this name in the messages, events, input or context of the protocol. The `schema` object
 * itself is marked, so every field that reuses it is secret too.
 */
export function secret<TSchema extends StandardSchemaV1>(schema: TSchema): TSchema {
  marks.schemas.add(schema);
  marks.isEmpty = false;
  return schema;
}

/** Standard Schema does not expose the fields of an object. Valibot keeps them in `entries`, Zod in `shape`. */
const FIELDS = new Set(['entries', 'shape']);

/** The names of the marked fields of a schema, at any depth. `what` names the schema in an error. */
export function secretFieldsOfSchema(schema: StandardSchemaV1, what: string): readonly string[] {
  if (marks.isEmpty) return [];
  const names = new Set<string>();
  // Fields may share a schema, so a part is visited once for each name.
  const seen = new Map<object, Set<string | undefined>>();
  const visit = (part: unknown, field: string | undefined): void => {
    if (typeof part !== 'object' || part === null || seen.get(part)?.has(field)) return;
    seen.set(part, (seen.get(part) ?? new Set<string | undefined>()).add(field));
    if (marks.schemas.has(part)) {
      assert(field !== undefined, `${what} has secret() outside a field; mark a field, or name it in "secrets"`);
      names.add(field);
      return;
    }
    // A derived Zod schema is a copy, so the secret mark may be on its parent.
    visit((part as { _zod?: { parent?: unknown } })._zod?.parent, field);
    for (const [key, inner] of Object.entries(part)) {
      if (!FIELDS.has(key)) visit(inner, field);
      else for (const [name, each] of Object.entries(inner ?? {})) visit(each, name);
    }
  };
  visit(schema, undefined);
  return [...names];
}

/**
 * Secret fields by type of event, for all protocols of this process.
 * The sender of a message does not know the protocol of its receiver, and must hide the fields all the same.
 * If two protocols have a type in common, a trace hides too much rather than too little.
 */
const byType = processWide('secretsByType', () => new Map<string, readonly string[]>());

/** Registers these fields as secret in events of these types, for every sender. */
export function declareSecrets(types: readonly string[], names: readonly string[]): void {
  for (const type of types) byType.set(type, [...new Set([...(byType.get(type) ?? []), ...names])]);
}

const NONE: readonly string[] = [];

/** How deeply hosts may nest a message in the field `message` of a wrapper, as they do for topics. */
const MAX_WRAPPERS = 3;

/** Reads a field of an object. */
export type FieldReader = (holder: object, key: string) => unknown;

/** The secret fields of an event or a message, by its type. */
export function secretsOfEvent(
  event: unknown,
  read: FieldReader = Reflect.get,
  wrappers = MAX_WRAPPERS,
): readonly string[] {
  if (byType.size === 0 || typeof event !== 'object' || event === null) return NONE;
  const own = byType.get(read(event, 'type') as string) ?? NONE;
  const inner = wrappers > 0 ? secretsOfEvent(read(event, 'message'), read, wrappers - 1) : NONE;
  return inner.length === 0 ? own : [...own, ...inner];
}

/** Whether a field has one of the marked names, and a value. */
export const isMarkedField = (marks: readonly string[], key: string, value: unknown): boolean =>
  marks.includes(key) && value !== undefined && value !== null;

/** Whether any protocol of this process has secrets. */
export const areThereSecrets = (): boolean => byType.size > 0;
