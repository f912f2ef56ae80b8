import type { FileSyntax } from '@synod/files/internal/modules';
import { stringLiteral } from '@synod/protocol/internal/values';
import type { TestSourceWriter } from './steps.ts';

/** The names that a generated file imports from one module: `{ play }` from `@synod/testgen/play`. */
export interface ImportClause {
  readonly from: string;
  readonly text: string;
}

/** Formats a statement that imports `module`. `format` gets the specifier as a string literal. */
export const importing = (
  module: string,
  syntax: FileSyntax,
  format: (specifier: string) => string,
  isDynamic = false,
): string =>
  (syntax.isUntyped(module) ? '// @ts-ignore: the module has no types.\n' : '') +
  format(stringLiteral(syntax.specifierOf(module, isDynamic)));

/** Formats the imports of a generated file. `types`, `values` and the helpers come from `entry`. */
export function formatImports(
  entry: 'play' | 'play-cluster',
  types: readonly string[],
  values: readonly string[],
  others: readonly ImportClause[],
  { helpers }: TestSourceWriter,
  syntax: FileSyntax,
): string {
  const own = [...helpers].filter((helper) => helper !== 'Sequence' && helper !== 'immutable');
  const names = [...types, ...values, ...own]
    .sort((a, b) => a.charAt(0).localeCompare(b.charAt(0), 'en', { caseFirst: 'upper' }) || (a < b ? -1 : 1))
    .map((name) => (types.includes(name) ? `type ${name}` : name));
  const imports = [
    ...(names.length === 0 ? [] : [{ from: `@synod/testgen/${entry}`, text: `{ ${names.join(', ')} }` }]),
    ...others,
    ...(helpers.has('Sequence') ? [{ from: '@synod/protocol', text: '{ Sequence }' }] : []),
    ...(helpers.has('immutable') ? [{ from: 'immutable', text: '* as immutable' }] : []),
  ];
  // Sort as formatters do: Node's modules first, then packages, then paths.
  const near = (from: string) => (from.startsWith('.') || from.startsWith('/') ? 1 : from.startsWith('node:') ? -1 : 0);
  imports.sort((a, b) => near(a.from) - near(b.from) || (a.from < b.from ? -1 : 1));
  const merged: ImportClause[] = [];
  for (const { from, text } of imports) {
    const isJoined = merged.at(-1)?.from === from && merged.at(-1)?.text.endsWith(' }') && text.startsWith('{');
    merged.push({ from, text: isJoined ? `${merged.pop()?.text.slice(0, -2)},${text.slice(1)}` : text });
  }
  return merged.map(({ from, text }) => importing(from, syntax, (path) => `import ${text} from ${path};\n`)).join('');
}
