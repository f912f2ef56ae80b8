// Writes the source of a file of cases.
import { parse } from 'node:path';
import { isIdentifier, sourceOf, stringLiteral } from '@synod/protocol/internal/values';
import { literal, type MachineImport } from '@synod/testgen/internal';
import { type CasesEntry, MAX_LENGTH } from './entries.ts';

const HEADER = [
  '// Example values for synod check, sim, generate and property. Replace them with values that your app produces.',
  '// A payload with a list gets exactly those values. For any other, Synod infers values.',
];
const RECORDED = '// Some values come from a real run. Look for secrets and personal data before you commit this file.';

export function casesSourceOf(
  entries: readonly CasesEntry[],
  firstEvents: readonly string[],
  machine: MachineImport,
  path: string,
): string {
  const body = [
    '// The events with which every run begins, in this order:',
    `// firstEvents: ${sourceOf(firstEvents).replaceAll(/\n\s*/g, ' ')},`,
    ...linesOf(entries, 0),
  ];
  const header = entries.some(({ hasStandIns }) => hasStandIns !== undefined) ? [...HEADER, RECORDED] : HEADER;
  return [...header, ...declarationOf(machine, path), ...indented(body), '};\n'].join('\n');
}

const indented = (lines: readonly string[]) => lines.map((line) => `  ${line}`);

function declarationOf({ module, name, isLocal }: MachineImport, path: string): readonly string[] {
  const { name: stem, ext } = parse(module);
  // TypeScript finds a module by this name under all its settings.
  const from = stringLiteral(`./${stem}${ext.replace(/[jt]sx?$/, 'js')}`);
  const isTyped = !isLocal && isIdentifier(name) && /[jt]sx?$/.test(ext);
  if (path.endsWith('js')) {
    const type = `import('@synod/testgen').MachineCases${isTyped ? `<typeof import(${from}).${name}>` : ''}`;
    return ['', `/** @type {${type}} */`, 'export const cases = {'];
  }
  const local = name === 'default' ? 'machine' : name;
  return [
    `import type { MachineCases } from '@synod/testgen';`,
    ...(isTyped ? [`import type ${name === 'default' ? local : `{ ${name} }`} from ${from};`] : []),
    '',
    `export const cases: MachineCases${isTyped ? `<typeof ${local}>` : ''} = {`,
  ];
}

/** Nests the entries by their paths, from `depth` on. */
function linesOf(entries: readonly CasesEntry[], depth: number): readonly string[] {
  return [...new Set(entries.map(({ path }) => path[depth] as string))].flatMap((name) => {
    const key = isIdentifier(name) ? name : stringLiteral(name);
    const inner = entries.filter(({ path }) => path[depth] === name);
    const entry = inner.find(({ path }) => path.length === depth + 1);
    return entry ? linesOfEntry(key, entry) : [`${key}: {`, ...indented(linesOf(inner, depth + 1)), '},'];
  });
}

function linesOfEntry(key: string, { path, values, reason, hasStandIns }: CasesEntry): readonly string[] {
  const texts = values.map((each) => literal(each, { before: 2 * path.length + 5 }).text);
  // Of inferred values that stay a comment, one is enough to show their form.
  const example = texts.find(({ length }) => length <= MAX_LENGTH) ?? texts[0] ?? '';
  const shown = reason === undefined || hasStandIns !== undefined ? texts : [example];
  const flat = `${key}: [${shown.join()}],`;
  const isFlat = shown.length <= 1 && !flat.includes('\n') && flat.length <= 100;
  const lines = isFlat ? [flat] : [`${key}: [`, ...indented(shown.flatMap((each) => `${each},`.split('\n'))), '],'];
  if (reason !== undefined) return [`Left to the check, because ${reason}:`, ...lines].map((line) => `// ${line}`);
  return hasStandIns ? ['// Parts that the recording hides or lacks have stand-ins:', ...lines] : lines;
}
