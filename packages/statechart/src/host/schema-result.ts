import { unlessThrown } from '../errors.ts';

export interface SchemaResult {
  readonly value?: unknown;
  readonly issues?: readonly { readonly path?: readonly (PropertyKey | { readonly key: PropertyKey })[] }[];
}

/** Runs a Standard Schema. Undefined if it throws or is asynchronous. */
export function resultOf(validate: () => SchemaResult | Promise<unknown>): SchemaResult | undefined {
  const result = unlessThrown(validate);
  return result && 'then' in result ? void result.then(undefined, () => {}) : result;
}

export type Path = readonly PropertyKey[];

export const pathsOf = ({ issues = [] }: SchemaResult = {}): Path[] =>
  issues.map(({ path = [] }) => Array.from(path, (part) => (typeof part === 'object' ? part.key : part)));
