import type { StandardSchemaV1 } from '@standard-schema/spec';

export type Path = string[];

/** An issue with the documented fields of valibot and zod. */
interface Issue extends StandardSchemaV1.Issue {
  readonly kind?: string;
  readonly code?: string;
  readonly keys?: readonly string[];
}

const VALUE_CODES_OF_ZOD = ['custom', 'too_small', 'too_big', 'not_multiple_of', 'invalid_format', 'invalid_string'];

/**
 * Whether a schema knows the shape of a value, and only a range or a refinement refuses it. Such a rule may depend on
 * the time. False if the library does not tell.
 */
export function isAboutValue(vendor: string, { kind, code = '' }: Issue): boolean {
  if (vendor === 'valibot') return kind === 'validation' || kind === 'transformation';
  return vendor === 'zod' && VALUE_CODES_OF_ZOD.includes(code);
}

/** The paths that an issue is about. Zod reports all unknown keys of an object in one issue. */
export function pathsOf(vendor: string, { path = [], code, keys }: Issue): Path[] {
  const own = Array.from(path, (part) => String(typeof part === 'object' ? part.key : part));
  return vendor === 'zod' && code === 'unrecognized_keys' && keys ? keys.map((key) => [...own, key]) : [own];
}
