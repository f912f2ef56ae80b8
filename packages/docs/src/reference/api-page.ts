import {
  type Comment,
  type DeclarationReflection,
  ReferenceReflection,
  type Reflection,
  ReflectionKind,
} from 'typedoc';
import { escapeMarkdown } from '../markdown.ts';
import { slugOf, withInstalledImports } from './api-names.ts';
import { headOf, type Line, membersOf } from './api-types.ts';

export const apiFileOf = (name: string): string => `${slugOf(name)}.md`;

const GROUPS = [
  ['Functions', ReflectionKind.Function],
  ['Classes', ReflectionKind.Class],
  ['Constants', ReflectionKind.Variable | ReflectionKind.Namespace | ReflectionKind.Enum],
  ['Types', ReflectionKind.Interface | ReflectionKind.TypeAlias],
] as const;

export const SHAPES_FILE = 'shapes.md';

const UNSTABLE = `**Unstable.** This import shows the inside of a protocol. Its states, context, messages and models may
change in any release, unless another page of the manual describes them.`;

const SHAPES_HEAD = `---
search: false
aside: false
---

# Shapes

Public signatures use these types, but their names are not public. Do not import them. To name such a type, derive it
from a public name, as in \`Parameters<typeof createMemoryStorage>[0]\`.

Their fields may change in any release, unless another page of the manual describes them.`;

/** Gives the address of each declaration, and collects the shapes: the linked declarations that are not public. */
export class ApiLinks {
  /** The anchor of each shape. */
  readonly shapes = new Map<DeclarationReflection, string>();
  readonly #modules: ReadonlyMap<Reflection, string>;

  /** `modules` maps every module to its import path. */
  constructor(modules: ReadonlyMap<Reflection, string>) {
    this.#modules = modules;
  }

  urlOf(target: Reflection): string | undefined {
    if (!target.isDeclaration() || !target.parent?.kindOf(ReflectionKind.Module)) return undefined;
    const home = this.#modules.get(target.parent);
    if (home) return `${apiFileOf(home)}#${anchorOf(target)}`;
    if (!this.shapes.has(target)) {
      const namesakes = [...this.shapes.keys()].filter(({ name }) => name === target.name).length;
      this.shapes.set(target, anchorOf(target) + (namesakes > 0 ? `-${namesakes}` : ''));
    }
    return `${SHAPES_FILE}#${this.shapes.get(target)}`;
  }
}

/** The page of the shapes. Write it after the pages that link to them. */
export function shapesPage(links: ApiLinks): string {
  const entries: string[] = [];
  // The loop also visits the shapes that its own entries add.
  for (const [shape, anchor] of links.shapes)
    entries.push(`## ${escapeMarkdown(shape.name)} {#${anchor}}\n\n${entry(shape, shape, links)}`);
  return [SHAPES_HEAD, ...entries.sort()].join('\n\n');
}

/** The page of one module. */
export function modulePage(name: string, module: DeclarationReflection, links: ApiLinks, example: string): string {
  const exported = module.children ?? [];
  const sections = GROUPS.flatMap(([title, kinds]) => {
    const entries = exported
      .filter((each) => targetOf(each).kindOf(kinds))
      .map((each) => `### ${escapeMarkdown(each.name)} {#${anchorOf(each)}}\n\n${entry(targetOf(each), each, links)}`);
    return entries.length === 0 ? [] : [`## ${title}`, ...entries];
  });
  const notice = name.startsWith('synod/machines/') ? [UNSTABLE] : [];
  return [`# ${name}`, ...notice, '## Example', example, ...sections].join('\n\n');
}

const targetOf = (each: DeclarationReflection) =>
  (each instanceof ReferenceReflection ? each.getTargetReflectionDeep() : each) as DeclarationReflection;

/** A type and a value may have the same name. */
const anchorOf = (each: Reflection): string =>
  (targetOf(each as DeclarationReflection).kindOf(GROUPS[3][1]) ? 'type-' : 'value-') + each.name;

function entry(target: DeclarationReflection, exported: Reflection, links: ApiLinks): string {
  if (target !== exported)
    return `${prose(target.comment ?? target.signatures?.[0]?.comment)} [Declaration](${links.urlOf(target)})`;
  const used = new Set<Reflection>();
  const own = headOf(target, used).flatMap(({ code, comment, fields }) => [
    code && `<pre class="signature" v-pre>${escapeMarkdown(code)}</pre>`,
    prose(comment),
    listOf(fields).join('\n'),
  ]);
  const members = listOf(membersOf(target, used)).join('\n');
  const related = [...used]
    .filter((each) => each !== target && links.urlOf(each))
    .map((each) => `[${escapeMarkdown(each.name)}](${links.urlOf(each)})`);
  return [...own, members, related.length > 0 ? `See ${related.join(', ')}.` : ''].filter(Boolean).join('\n\n');
}

const listOf = (lines: readonly Line[]): string[] =>
  lines.flatMap(({ code, comment, fields }) => [
    `- <code v-pre>${escapeMarkdown(code)}</code>${comment ? `<br>${prose(comment).replace(/\s+/g, ' ')}` : ''}`,
    ...listOf(fields).map((line) => `  ${line}`),
  ]);

/** Converts a doc comment to Markdown, escaping everything except code spans. */
function prose(comment: Comment | undefined): string {
  const parts = comment?.summary ?? [];
  return parts.map(({ kind, text }) => (kind === 'code' ? withInstalledImports(text) : escapeMarkdown(text))).join('');
}
