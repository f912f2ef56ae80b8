import { isObject } from '@synod/protocol/internal/values';
import { CUSTOM_TYPE_KEYWORD, type JsonSchema } from '../payloads/schema/json-schema.ts';
import { isStandardSchema, jsonSchemaOf } from '../payloads/schema/standard.ts';
import { ANY, type FieldsType, optionalOf, type StoredType, unionOf } from './stored-type.ts';

type Keywords = Readonly<Record<string, unknown>>;

const BOOLEAN = unionOf([true, false].map((value) => ({ kind: 'literal', value })));

const SIMPLE = new Map<unknown, StoredType>([
  ...(['string', 'number', 'bigint', 'null', 'undefined'] as const).map((kind) => [kind, { kind }] as const),
  ['integer', { kind: 'number' }],
  ['boolean', BOOLEAN],
  ['date', { kind: 'Date' }],
  ['set', { kind: 'set', parts: [ANY] }],
  ['map', { kind: 'map', parts: [ANY, ANY] }],
]);

const listOf = (value: unknown): readonly unknown[] | undefined => (Array.isArray(value) ? value : undefined);

const constantOf = (value: unknown): StoredType =>
  value === null ? { kind: 'null' } : typeof value === 'object' ? ANY : { kind: 'literal', value: value as string };

/** The type that a Standard Schema describes. Undefined for any other value, and for a schema without a JSON Schema. */
export function typeOfSchema(schema: unknown): StoredType | undefined {
  const root = isStandardSchema(schema) ? jsonSchemaOf(schema) : undefined;
  return root === undefined ? undefined : new SchemaTypes(root).of(root);
}

class SchemaTypes {
  readonly #root: JsonSchema;
  readonly #known = new Map<unknown, StoredType>();

  constructor(root: JsonSchema) {
    this.#root = root;
  }

  of(schema: unknown): StoredType {
    const known = this.#known.get(schema);
    if (known || !isObject(schema)) return known ?? ANY;
    const { $ref, anyOf, oneOf, allOf, type, [CUSTOM_TYPE_KEYWORD]: custom } = schema as Keywords;
    if (typeof $ref === 'string') return this.of(this.#find($ref));
    if ('const' in schema) return constantOf(schema.const);
    const values = listOf(Object(schema).enum);
    if (values) return unionOf(values.map(constantOf));
    const choices = listOf(anyOf) ?? listOf(oneOf);
    if (choices) return unionOf(choices.map((each) => this.of(each)));
    const parts = listOf(allOf)?.map((each) => this.of(each));
    if (parts?.every((each) => each.kind === 'fields'))
      return { kind: 'fields', fields: new Map(parts.flatMap(({ fields }) => [...fields])), isDeclared: true };
    return unionOf((listOf(type) ?? [custom ?? type]).map((each) => this.#typed(schema as Keywords, each)));
  }

  #find(ref: string): unknown {
    const keys = ref
      .split('/')
      .slice(1)
      .map((step) => step.replaceAll('~1', '/').replaceAll('~0', '~'));
    return keys.reduce<unknown>((at, key) => Object(at)[key], this.#root);
  }

  #typed(schema: Keywords, type: unknown): StoredType {
    if (type === 'object') return this.#fields(schema);
    if (type !== 'array') return SIMPLE.get(type) ?? ANY;
    const tuple = listOf(schema.prefixItems) ?? listOf(schema.items);
    const result = { kind: tuple ? 'tuple' : 'list', parts: [] as StoredType[] } as const;
    this.#known.set(schema, result);
    result.parts.push(...(tuple ?? [schema.items]).map((each) => this.of(each)));
    return result;
  }

  #fields(schema: Keywords): StoredType {
    const { properties = {}, required, additionalProperties: others } = schema;
    const result: FieldsType = { kind: 'fields', fields: new Map(), isDeclared: true };
    this.#known.set(schema, result);
    for (const [name, field] of Object.entries(Object(properties))) {
      const own = this.of(field);
      result.fields.set(name, listOf(required)?.includes(name) ? own : optionalOf(own));
    }
    if (isObject(others) && (result.fields.size === 0 || Object.keys(others).length > 0))
      result.others = this.of(others);
    return result;
  }
}
