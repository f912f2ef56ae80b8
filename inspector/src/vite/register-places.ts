import { SourceMap, type SourceMapPayload, type SourceMapping } from 'node:module';
import { isObject } from '@synod/protocol/internal/values';
import type { ESTree } from 'vite';
import { PLACE_REGISTRY } from '../record/action-places.ts';

/** The functions and methods of XState whose arguments define a machine. */
const DEFINERS: ReadonlySet<unknown> = new Set(['createMachine', 'createStateConfig', 'extend', 'provide', 'setup']);

/** The parts of a literal, each with its position and its own parts. */
type Parts = readonly (readonly [key: string, line: number, column: number, parts: Parts])[];

/** The literals that define machines. Those within an action or a guard are left out, so that its text stays. */
function literalsIn(node: unknown, isInLiteral = false): readonly ESTree.Node[] {
  if (Array.isArray(node)) return node.flatMap((each) => literalsIn(each, isInLiteral));
  if (!isObject(node) || (isInLiteral && /Function/.test(String(node.type)))) return [];
  const { name, property } = Object(node.callee);
  if (!DEFINERS.has(name ?? property?.name)) return literalsIn(Object.values(node), isInLiteral);
  const values = node.arguments as ESTree.Node[];
  const own = values.filter(({ type }) => type === 'ObjectExpression');
  return [...literalsIn(node.callee, isInLiteral), ...own, ...literalsIn(values, true)];
}

/** The keys of a literal that a spread cannot change, each with its node and its value. */
function membersOf(node: ESTree.Node): readonly (readonly [string, ESTree.Node, ESTree.Node])[] {
  if (node.type === 'ArrayExpression') {
    const spread = node.elements.findIndex((item) => item?.type === 'SpreadElement');
    return node.elements.flatMap((item, at) => (item && (spread < 0 || at < spread) ? [[`${at}`, item, item]] : []));
  }
  // The result of `assign` keeps its argument in this field.
  if (node.type === 'CallExpression')
    return node.arguments[0]?.type === 'ObjectExpression' ? [['assignment', node, node.arguments[0]]] : [];
  if (node.type !== 'ObjectExpression') return [];
  return node.properties
    .slice(node.properties.findLastIndex(({ type }) => type === 'SpreadElement') + 1)
    .flatMap((each) =>
      each.type === 'Property' && !each.computed
        ? [[String(Object(each.key).name ?? Object(each.key).value), each, each.value]]
        : [],
    );
}

/** Makes a module register the source position of each part of its machines. All code stays on its line. */
export function registerPlaces(code: string, file: string, program: ESTree.Program, payload: unknown): string {
  const literals = literalsIn(program);
  const map = Object(payload).mappings ? new SourceMap(payload as SourceMapPayload) : undefined;
  const lineStarts = [0, ...[...code.matchAll(/\n/g)].map(({ index }) => index + 1)];
  const partsOf = (node: ESTree.Node): Parts =>
    membersOf(node).flatMap(([key, { start }, value]) => {
      const line = lineStarts.findLastIndex((each) => each <= start);
      const column = start - (lineStarts[line] ?? 0);
      const entry = map ? map.findEntry(line, column) : { originalLine: line, originalColumn: column };
      const { originalLine, originalColumn = 0 }: Partial<SourceMapping> = entry;
      return originalLine === undefined ? [] : [[key, originalLine + 1, originalColumn + 1, partsOf(value)]];
    });
  const insertions = literals.flatMap(({ start, end }, at) => [
    { offset: start, text: '__synodPlaces(' },
    { offset: end, text: `, ${at})` },
  ]);
  let result = code;
  for (const { offset, text } of insertions.sort((a, b) => b.offset - a.offset))
    result = result.slice(0, offset) + text + result.slice(offset);
  return `${result}
function __synodPlaces(literal, at) {
  const { Map, Object, Symbol, WeakMap } = globalThis;
  const places = (globalThis[Symbol.for(${JSON.stringify(PLACE_REGISTRY)})] ??= { keys: new WeakMap(), values: new WeakMap() });
  const visit = (holder, parts) => {
    if (parts.length > 0) places.keys.set(holder, new Map());
    for (const [key, line, column, inner] of parts) {
      const position = { file: ${JSON.stringify(file)}, line, column };
      const value = Object.getOwnPropertyDescriptor(holder, key)?.value;
      places.keys.get(holder).set(key, position);
      if (Object(value) !== value) continue;
      if (!places.values.has(value)) places.values.set(value, position);
      visit(value, inner);
    }
  };
  visit(literal, ${JSON.stringify(literals.map(partsOf))}[at]);
  return literal;
}
`;
}
