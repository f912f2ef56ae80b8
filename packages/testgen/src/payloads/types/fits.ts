import { isObject } from '@synod/protocol/internal/values';
import { ActorStandIn, isMap, isSet } from '@synod/statechart/internal';
import { constrainsValues, type TypeShape } from './shape.ts';

/** The type that each object has last matched. The samples of a large type share most of their parts. */
const matched = { any: new WeakMap<object, TypeShape>(), declared: new WeakMap<object, TypeShape>() };

/**
 * Whether a value matches a type. Extra fields are rejected.
 * With `parts` set to `declared`, so is a part that the type does not describe, such as a field of type `any`.
 */
export function matchesType(value: unknown, shape: TypeShape, parts: 'any' | 'declared' = 'any'): boolean {
  if (parts === 'declared' && (shape.kind === 'actor' || !constrainsValues(shape))) return false;
  const fits = (part: unknown, type: TypeShape | undefined) => type !== undefined && matchesType(part, type, parts);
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
      return shape.members.some((member) => fits(value, member));
    case 'list':
      // Without the copy, `every` would skip the holes of a sparse array.
      return Array.isArray(value) && [...value].every((item) => fits(item, shape.item));
    case 'set':
      return isSet(value) && [...value].every((item) => fits(item, shape.item));
    case 'map':
      return isMap(value) && [...value].every(([key, item]) => fits(key, shape.key) && fits(item, shape.value));
    case 'tuple':
      if (!Array.isArray(value) || value.length < shape.required) return false;
      return [...value].every((item, index) => fits(item, shape.items[index] ?? shape.rest));
    case 'object':
      if (!isObject(value) || Array.isArray(value)) return false;
      if (matched[parts].get(value) === shape) return true;
      for (const [key, field] of shape.fields)
        if (!(field.optional && value[key] === undefined) && !fits(value[key], field.shape)) return false;
      if (!Object.keys(value).every((key) => shape.fields.has(key) || fits(value[key], shape.others))) return false;
      matched[parts].set(value, shape);
      return true;
  }
}

const escaped = (text: string): string => text.replaceAll(/[\\^$.*+?()[\]{}|]/g, '\\$&');

function patternOf({ texts, parts }: TypeShape & { readonly kind: 'template' }): RegExp {
  const between = parts.map(({ kind }) =>
    kind === 'number' || kind === 'bigint' ? '-?\\d+(?:\\.\\d+)?' : '[\\s\\S]*',
  );
  return new RegExp(`^${texts.map((text, index) => escaped(text) + (between[index] ?? '')).join('')}$`);
}
