import { isObject } from '@synod/protocol/internal/values';
import { referencedName } from '../app/names.ts';
import { decodeFieldName, isTaggedValue, type OmittedValue, type TaggedValue } from '../app/values.ts';

// Presents a trace's values as a browser's console does.
// A value is JSON, with the tags of `EncodedValue` if an app sent it.

/** How a value is written: a title such as `Map(2)`, then its children in brackets. */
interface ValueShape {
  readonly title: string;
  readonly content?: object;
  /** The kind of brackets. Without it, the title stands for the whole value until it is expanded. */
  readonly kind?: 'list' | 'fields' | 'map';
}

export const isOmitted = (value: unknown): value is OmittedValue => isTaggedValue(value) && value.$ === 'more';

const listIn = (value: unknown): readonly unknown[] => (Array.isArray(value) ? value : []);

/** The length of a list, including its omitted items. */
function fullLength(items: readonly unknown[]): number {
  const last = items.at(-1);
  return items.length + (isOmitted(last) ? (last.count ?? 1) - 1 : 0);
}

export function shapeOf(value: unknown): ValueShape {
  if (Array.isArray(value)) return { title: '', content: value, kind: 'list' };
  if (!isObject(value)) return { title: JSON.stringify(value) ?? '' };
  return (isTaggedValue(value) && taggedShape(value)) || { title: '', content: value, kind: 'fields' };
}

function taggedShape(value: TaggedValue): ValueShape | undefined {
  switch (value.$) {
    case 'undefined':
      return { title: 'undefined' };
    case 'actor':
      return { title: `Actor ${referencedName(value, value.text)}` };
    case 'cycle':
      return { title: '(cycle)' };
    case 'more':
      return { title: value.count === undefined ? `${value.text ?? '…'}` : `${value.count} more` };
    case 'map': {
      const entries = listIn(value.entries);
      const content = entries.map((entry) => (Array.isArray(entry) ? { key: entry[0], value: entry[1] } : entry));
      return { title: `${value.name ?? 'Map'}(${fullLength(entries)}) `, content, kind: 'map' };
    }
    case 'list':
      return {
        title: `${value.name}(${fullLength(listIn(value.items))}) `,
        content: listIn(value.items),
        kind: 'list',
      };
    case 'instance':
      return { title: `${value.name} `, content: Object(value.fields), kind: 'fields' };
    case 'error': {
      const stack = `${value.stack}`.split('\n').flatMap((line) => line.trim() || []);
      return { title: `${value.name}: ${value.message}`, content: { ...value.fields, stack } };
    }
    case 'file': {
      const { $: _, ...content } = value;
      return { title: value.name === undefined ? 'Blob ' : 'File ', content, kind: 'fields' };
    }
    default:
      return typeof value.text === 'string' ? { title: taggedText(value.$, value.text) } : undefined;
  }
}

function taggedText(tag: string, text: string): string {
  if (tag === 'bigint') return text.replace(/n?$/, 'n');
  return tag === 'function' ? `ƒ ${text}` : text;
}

/** Maximum number of items in a preview, at the top level and in nested values. */
const PREVIEWED = 8;
const WITHIN = 4;

/** A value in one line: `{free: [1, 2], rest: {…}}`. */
export function previewOf(value: unknown, length = 160): string {
  if (typeof value === 'string' && value.length > length) return `"${value.slice(0, length)}…"`;
  const shape = shapeOf(value);
  const parts = partsOf(shape, nestedPreview, PREVIEWED + 1);
  const text = enclosed(shape, (parts.length > PREVIEWED ? parts.with(PREVIEWED, '…') : parts).join(', '));
  return text.length > length + 2 ? `${text.slice(0, length)}…` : text;
}

/** Previews a nested value, in full only if it is small and flat. */
function nestedPreview(value: unknown): string {
  const shape = shapeOf(value);
  if (!shape.kind) return previewOf(value, typeof value === 'string' ? 24 : 48);
  const children = Object.values(shape.content ?? {});
  const isFlat = children.length <= WITHIN && !children.some((child) => shapeOf(child).kind);
  return isFlat ? previewOf(value) : enclosed(shape, '…');
}

/** Values nested deeper than this are not compared, searched or copied. */
export const MAX_VALUE_DEPTH = 100;

/** A whole value as indented text, which is JSON if the value is. */
export function fullTextOf(value: unknown, depth = 0): string {
  if (depth > MAX_VALUE_DEPTH) return '…';
  const found = shapeOf(value);
  const shape: ValueShape =
    found.content && !found.kind ? { ...found, title: `${found.title} `, kind: 'fields' } : found;
  const parts = partsOf(shape, (child) => fullTextOf(child, depth + 1), undefined, JSON.stringify);
  const lineStart = `\n${'  '.repeat(depth)}`;
  return enclosed(
    shape,
    parts.length === 0 ? '' : `${parts.map((part) => `${lineStart}  ${part}`).join()}${lineStart}`,
  );
}

const enclosed = ({ title, kind }: ValueShape, text: string): string =>
  kind === undefined ? title : kind === 'list' ? `${title}[${text}]` : `${title}{${text}}`;

function partsOf(
  { kind, content = {} }: ValueShape,
  write: (child: unknown) => string,
  most?: number,
  writeName = (name: string) => name,
): string[] {
  if (kind === 'fields')
    return Object.entries(content)
      .slice(0, most)
      .map(([name, child]) => `${writeName(decodeFieldName(name))}: ${write(child)}`);
  return listIn(content)
    .slice(0, most)
    .map((item) =>
      kind === 'map' && isObject(item) && 'key' in item ? `${write(item.key)} => ${write(item.value)}` : write(item),
    );
}
