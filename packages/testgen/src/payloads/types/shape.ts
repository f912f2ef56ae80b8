import { TEMPORAL_TYPES, type TemporalType, temporalOn } from '@synod/statechart/internal';

/** A TypeScript type as plain data. */
export type TypeShape = ShapeByKind & {
  /** The names of the unresolved types that this type is built from. */
  readonly unresolved?: readonly string[];
};

type ShapeByKind =
  /** `any`, `unknown`, or an object with methods whose usage is not known. */
  | { readonly kind: 'unknown' }
  /** The point where a recursive type is truncated. It generates no value and accepts any. */
  | { readonly kind: 'cut' }
  /** A function. It is generated only if the machine uses it, in which case `result` is set. */
  | { readonly kind: 'function'; readonly result?: TypeShape }
  /** An actor reference that is passed to the machine. */
  | { readonly kind: 'actor'; readonly context?: TypeShape }
  /** A literal, `null` or `undefined`. */
  | { readonly kind: 'literal'; readonly value: unknown }
  | { readonly kind: 'string' | 'number' | 'boolean' | 'bigint' }
  | { readonly kind: 'instance'; readonly of: BuiltInClassName }
  /** A template literal type, such as `item-${number}`. */
  | { readonly kind: 'template'; readonly texts: readonly string[]; readonly parts: readonly TypeShape[] }
  | { readonly kind: 'list' | 'set'; readonly item: TypeShape }
  | {
      readonly kind: 'tuple';
      readonly items: readonly TypeShape[];
      readonly required: number;
      readonly rest?: TypeShape;
    }
  | { readonly kind: 'map'; readonly key: TypeShape; readonly value: TypeShape }
  | { readonly kind: 'object'; readonly fields: ReadonlyMap<string, FieldShape>; readonly others?: TypeShape }
  | { readonly kind: 'union'; readonly members: readonly TypeShape[] };

export interface FieldShape {
  readonly shape: TypeShape;
  readonly optional: boolean;
}

/** Built-in classes whose instances can be written in generated tests. */
export type BuiltInClassName = 'Date' | 'Error' | 'Uint8Array' | 'RegExp' | 'URL' | TemporalType;

/** A sample for each type of Temporal. */
export const temporalSamples = (day: string, days: number) =>
  Object.fromEntries(TEMPORAL_TYPES.map((type) => [type, () => temporalOn(type, day, days)])) as Record<
    TemporalType,
    () => object
  >;

export const BUILT_IN_SAMPLES: Readonly<Record<BuiltInClassName, () => unknown>> = {
  Date: () => new Date('2030-01-01T00:00:00Z'),
  ...temporalSamples('2030-01-01', 1),
  Error: () => new Error('failed'),
  Uint8Array: () => new Uint8Array([1]),
  RegExp: () => /a/,
  URL: () => new URL('https://example.com/'),
};

/** The types of a machine's input, events and actors. */
export interface MachineTypes {
  readonly input?: TypeShape;
  /** Payload types by event type, without the `type` field. */
  readonly events: ReadonlyMap<string, TypeShape>;
  /** Like `events`, for each machine that is passed directly to `spawn` or `spawnChild`. */
  readonly spawnedEvents?: readonly ReadonlyMap<string, TypeShape>[];
  /** The line that declares each event. */
  readonly eventLines?: ReadonlyMap<string, { readonly file: string; readonly line: number }>;
  /** The types of outputs and yielded values, by actor name. */
  readonly actors: ReadonlyMap<string, { readonly done?: TypeShape; readonly next?: TypeShape }>;
  /** Explanations for types that could not be read. */
  readonly notes: readonly string[];
  readonly unresolved?: readonly UnresolvedType[];
}

/** A type that the compiler cannot resolve, and the values that have it. */
export interface UnresolvedType {
  readonly name: string;
  readonly of: 'input' | 'events' | 'actors';
  /** The event's type or the actor's name. Without it, all are affected. */
  readonly key: string | undefined;
  /** The fields that lead to the part with this type. */
  readonly path: readonly string[];
}

export const UNKNOWN_SHAPE: TypeShape = { kind: 'unknown' };

/** The assumed type of actor errors, which XState leaves untyped. Most machines read only these fields. */
export const ERROR_SHAPE: TypeShape = {
  kind: 'object',
  fields: new Map(['name', 'message'].map((name) => [name, { shape: { kind: 'string' }, optional: true }])),
  others: UNKNOWN_SHAPE,
};

/** Builds a flattened union. */
export function unionShape(shapes: readonly TypeShape[]): TypeShape {
  const members = shapes.flatMap((shape) => (shape.kind === 'union' ? shape.members : [shape]));
  const [only] = members;
  return members.length === 1 && only ? only : { kind: 'union', members };
}

export function withoutUndefined(shape: TypeShape | undefined): TypeShape | undefined {
  const members = shape?.kind === 'union' ? shape.members : shape ? [shape] : [];
  const present = members.filter((each) => each.kind !== 'literal' || each.value !== undefined);
  return present.length > 0 ? unionShape(present) : undefined;
}

/** Whether a type constrains its values. For example, `{} | null | undefined` does not. */
export const constrainsValues = (shape: TypeShape): boolean =>
  shape.kind === 'union'
    ? !shape.members.some(({ kind }) => kind === 'unknown') ||
      shape.members.some((each) => constrainsValues(each) && !(each.kind === 'literal' && each.value == null))
    : shape.kind !== 'unknown' && shape.kind !== 'cut' && shape.kind !== 'function';

/** Whether the type at a path is unknown. */
export function isUnknownAt(shape: TypeShape, path: readonly string[]): boolean {
  const [key, ...rest] = path;
  if (shape.kind === 'union') return shape.members.some((member) => isUnknownAt(member, path));
  if (shape.kind === 'unknown') return true;
  if (key === undefined) return false;
  if (shape.kind === 'list') return key === '*' && isUnknownAt(shape.item, rest);
  if (shape.kind !== 'object') return false;
  const field = shape.fields.get(key)?.shape ?? shape.others;
  return field !== undefined && isUnknownAt(field, rest);
}

/** Removes the optional fields of a type at every depth, except those with a name in `kept`. */
export function withoutOptionalFields(shape: TypeShape, kept?: ReadonlySet<string>): TypeShape {
  const inner = (part: TypeShape) => withoutOptionalFields(part, kept);
  if (shape.kind === 'union') return { ...shape, members: shape.members.map(inner) };
  if (shape.kind === 'list' || shape.kind === 'set') return { ...shape, item: inner(shape.item) };
  if (shape.kind === 'map') return { ...shape, value: inner(shape.value) };
  if (shape.kind !== 'object') return shape;
  const fields = [...shape.fields]
    .filter(([name, { optional }]) => !optional || kept?.has(name))
    .map(([name, field]) => [name, { ...field, shape: inner(field.shape) }] as const);
  return { ...shape, fields: new Map(fields), ...(shape.others && { others: inner(shape.others) }) };
}
