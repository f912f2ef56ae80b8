import { ActorStandIn } from '@synod/statechart/internal';
import { constrainsValues, type TypeShape } from './shape.ts';

/** Whether a value matches a type. Extra fields are rejected. */
export function matchesType(value: unknown, shape: TypeShape): boolean {
  switch (shape.kind) {
    case 'unknown':
    case 'cut':
      return true;
    case 'function':
      return (value === undefined && !shape.result) || typeof value === 'function';
    case 'actor':
      return value instanceof ActorStandIn;
    case 'literal':
      return Object.is(value, shape.value);
    case 'string':
    case 'number':
    case 'boolean':
    case 'bigint':
      return typeof value === shape.kind;
    case 'instance':
      return Object.prototype.toString.call(value) === `[object ${shape.of}]`;
    case 'template':
      return typeof value === 'string' && patternOf(shape).test(value);
    case 'union':
      return shape.members.some((member) => matchesType(value, member));
    case 'list':
      return Array.isArray(value) && value.every((item) => matchesType(item, shape.item));
    case 'set':
      return value instanceof Set && [...value].every((item) => matchesType(item, shape.item));
    case 'map':
      return (
        value instanceof Map &&
        [...value].every(([key, item]) => matchesType(key, shape.key) && matchesType(item, shape.value))
      );
    case 'tuple':
      return Array.isArray(value) && fitsTuple(value, shape);
    case 'object':
      return typeof value === 'object' && value !== null && !Array.isArray(value) && fitsFields(value, shape);
  }
}

/** Whether a sample has a part that its type does not describe, such as a field of type `any`. */
export function hasGuessedPart(value: unknown, shape: TypeShape | undefined): boolean {
  if (!shape || !matchesType(value, shape)) return true;
  const parts = Object(value);
  switch (shape.kind) {
    case 'union':
      return shape.members.every((member) => hasGuessedPart(value, member)) || !constrainsValues(shape);
    case 'list':
    case 'set':
      return [...parts].some((item) => hasGuessedPart(item, shape.item));
    case 'map':
      return [...parts].some(([key, item]) => hasGuessedPart(key, shape.key) || hasGuessedPart(item, shape.value));
    case 'tuple':
      return [...parts].some((item, index) => hasGuessedPart(item, shape.items[index] ?? shape.rest));
    case 'object':
      return [...new Set([...shape.fields.keys(), ...Object.keys(parts)])].some((key) => {
        const field = shape.fields.get(key);
        return (
          !(field?.optional && parts[key] === undefined) && hasGuessedPart(parts[key], field?.shape ?? shape.others)
        );
      });
    default:
      return shape.kind === 'actor' || !constrainsValues(shape);
  }
}

function fitsTuple(
  list: readonly unknown[],
  { items, required, rest }: TypeShape & { readonly kind: 'tuple' },
): boolean {
  if (list.length < required || (list.length > items.length && !rest)) return false;
  return list.every((item, index) => matchesType(item, items[index] ?? (rest as TypeShape)));
}

function fitsFields(value: object, { fields, others }: TypeShape & { readonly kind: 'object' }): boolean {
  const record = value as Readonly<Record<string, unknown>>;
  const known = [...fields].every(([key, { shape, optional }]) =>
    record[key] === undefined && optional ? true : matchesType(record[key], shape),
  );
  return (
    known &&
    Object.keys(record).every((key) => fields.has(key) || (others !== undefined && matchesType(record[key], others)))
  );
}

const escaped = (text: string): string => text.replaceAll(/[\\^$.*+?()[\]{}|]/g, '\\$&');

function patternOf({ texts, parts }: TypeShape & { readonly kind: 'template' }): RegExp {
  const between = parts.map(({ kind }) =>
    kind === 'number' || kind === 'bigint' ? '-?\\d+(?:\\.\\d+)?' : '[\\s\\S]*',
  );
  return new RegExp(`^${texts.map((text, index) => escaped(text) + (between[index] ?? '')).join('')}$`);
}
