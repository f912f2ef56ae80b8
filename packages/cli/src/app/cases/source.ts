// Writes the source of a file of cases.
import { parse } from 'node:path';
import { isIdentifier, stringLiteral } from '@synod/protocol/internal/values';
import { literal, type MachineImport } from '@synod/testgen/internal';
import { type CasesEntry, MAX_LENGTH } from './entries.ts';

const HEADER = [
  '// Example values for synod check, sim, generate and property. Only the export "cases" takes effect.',
  '// A payload with a list there gets exactly those values. For any other, Synod infers values.',
];
const RECORDED = '// Some values come from a real run. Look for secrets and personal data before you commit this file.';
const DRAFTS = '// The check needs these entries. Put in what your app produces, and move each into "cases".';
const SAMPLES = '// Other values that the check has inferred. To choose your own, move an entry into "cases".';
const FIRST_EVENTS = ['// The events with which every run begins, in this order:', '// firstEvents: [],'];

/** Inferred entries stay outside `cases`, because the check takes each value there as one that the app produces. */
export function casesSourceOf(
  recorded: readonly CasesEntry[],
  inferred: readonly CasesEntry[],
  machine: MachineImport,
  path: string,
): string {
  const { imports, declare } = syntaxOf(machine, path);
  const section = (name: string, comments: readonly string[], body: readonly string[]) => [
    '',
    ...comments,
    declare(name) + (body.length > 0 ? ['{', ...indented(body), '};'].join('\n') : '{};'),
  ];
  const drafts = inferred.filter(({ need }) => need);
  const hasFirstEvents = drafts.some(({ path: [key] }) => key === 'firstEvents');
  const others = inferred.filter(({ need }) => !need);
  const samples = [...(hasFirstEvents ? [] : FIRST_EVENTS), ...linesOf(others, 0)];
  return [
    ...HEADER,
    ...(recorded.length > 0 ? [RECORDED] : []),
    ...imports,
    ...(drafts.length > 0 ? section('drafts', [DRAFTS], linesOf(drafts, 0)) : []),
    ...section('cases', [], linesOf(recorded, 0)),
    ...(samples.length > 0 ? section('samples', [SAMPLES], samples) : []),
    '',
  ].join('\n');
}

const indented = (lines: readonly string[]) => lines.map((line) => `  ${line}`);

/** Returns the imports of the file, and the start of a typed export. */
function syntaxOf({ module, name, isLocal }: MachineImport, path: string) {
  const { name: stem, ext } = parse(module);
  // TypeScript finds a module by this name under all its settings.
  const from = stringLiteral(`./${stem}${ext.replace(/[jt]sx?$/, 'js')}`);
  const isTyped = !isLocal && isIdentifier(name) && /[jt]sx?$/.test(ext);
  if (path.endsWith('js')) {
    const type = `import('@synod/testgen').MachineCases${isTyped ? `<typeof import(${from}).${name}>` : ''}`;
    return { imports: [], declare: (each: string) => `/** @type {${type}} */\nexport const ${each} = ` };
  }
  const local = ['default', 'drafts', 'cases', 'samples'].includes(name) ? 'machine' : name;
  const binding = name === 'default' ? local : `{ ${name === local ? name : `${name} as ${local}`} }`;
  return {
    imports: [
      `import type { MachineCases } from '@synod/testgen';`,
      ...(isTyped ? [`import type ${binding} from ${from};`] : []),
    ],
    declare: (each: string) => `export const ${each}: MachineCases${isTyped ? `<typeof ${local}>` : ''} = `,
  };
}

/** A reason can quote the user's code, which may have several lines. */
const commentOf = (need: string | undefined) => (need ? [`// ${need.replaceAll(/\s+/g, ' ')}:`] : []);

const linesOfGap = ({ need, values }: CasesEntry) => [...commentOf(need), `${stringLiteral(String(values[0]))},`];

/** Nests the entries by their paths, from `depth` on. */
function linesOf(entries: readonly CasesEntry[], depth: number): readonly string[] {
  return [...new Set(entries.map(({ path }) => path[depth] as string))].flatMap((name) => {
    const key = isIdentifier(name) ? name : stringLiteral(name);
    const inner = entries.filter(({ path }) => path[depth] === name);
    if (depth === 0 && name === 'assume') return ['assume: [', ...indented(inner.flatMap(linesOfGap)), '],'];
    const entry = inner.find(({ path }) => path.length === depth + 1);
    return entry ? linesOfEntry(key, entry) : [`${key}: {`, ...indented(linesOf(inner, depth + 1)), '},'];
  });
}

function linesOfEntry(key: string, { path, values, reason, need, hasStandIns }: CasesEntry): readonly string[] {
  const texts = values.map((each) => literal(each, { before: 2 * path.length + 5 }).text);
  // Of inferred values that stay a comment, one is enough to show their form.
  const example = texts.find(({ length }) => length <= MAX_LENGTH) ?? texts[0] ?? '';
  const shown = reason === undefined || hasStandIns !== undefined ? texts : [example];
  const flat = `${key}: [${shown.join()}],`;
  const isFlat = shown.length <= 1 && !flat.includes('\n') && flat.length <= 100;
  const lines = isFlat ? [flat] : [`${key}: [`, ...indented(shown.flatMap((each) => `${each},`.split('\n'))), '],'];
  if (reason !== undefined) return [`Left to the check, because ${reason}:`, ...lines].map((line) => `// ${line}`);
  return hasStandIns
    ? ['// Parts that the recording hides or lacks have stand-ins:', ...lines]
    : [...commentOf(need), ...lines];
}
