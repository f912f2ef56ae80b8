import {
  type Comment,
  type DeclarationReflection,
  makeRecursiveVisitor,
  ReferenceReflection,
  type Reflection,
  ReflectionKind,
  type SignatureReflection,
  type SomeType,
} from 'typedoc';
import { escapeMarkdown } from '../markdown.ts';
import { slugOf } from './api-names.ts';

// typedoc-plugin-markdown writes each inferred type in full, and that of one XState machine fills many screens.
const LONGEST_TYPE = 400;

export const apiFileOf = (name: string): string => `${slugOf(name)}.md`;

const GROUPS = [
  ['Functions', ReflectionKind.Function],
  ['Classes', ReflectionKind.Class],
  ['Constants', ReflectionKind.Variable | ReflectionKind.Namespace | ReflectionKind.Enum],
  ['Types', ReflectionKind.Interface | ReflectionKind.TypeAlias],
] as const;

/** The page of one module. `modules` maps every module to its import path. */
export function modulePage(
  name: string,
  module: DeclarationReflection,
  modules: ReadonlyMap<Reflection, string>,
  example: string,
): string {
  const siteUrlOf = (target: Reflection): string | undefined => {
    const home = target.parent && modules.get(target.parent);
    return home && `${apiFileOf(home)}#${anchorOf(target)}`;
  };
  const exported = module.children ?? [];
  const sections = GROUPS.flatMap(([title, kinds]) => {
    const entries = exported
      .filter((each) => targetOf(each).kindOf(kinds))
      .map(
        (each) => `### ${escapeMarkdown(each.name)} {#${anchorOf(each)}}\n\n${entry(targetOf(each), each, siteUrlOf)}`,
      );
    return entries.length === 0 ? [] : [`## ${title}`, ...entries];
  });
  return [`# ${name}`, '## Example', example, ...sections].join('\n\n');
}

const targetOf = (each: DeclarationReflection) =>
  (each instanceof ReferenceReflection ? each.getTargetReflectionDeep() : each) as DeclarationReflection;

/** A type and a value may have the same name. */
const anchorOf = (each: Reflection): string =>
  (targetOf(each as DeclarationReflection).kindOf(GROUPS[3][1]) ? 'type-' : 'value-') + each.name;

function entry(
  target: DeclarationReflection,
  exported: Reflection,
  siteUrlOf: (target: Reflection) => string | undefined,
): string {
  if (target !== exported)
    return `${prose(target.comment ?? target.signatures?.[0]?.comment)} [Declaration](${siteUrlOf(target)})`;
  const used = new Set<Reflection>();
  const { type: show, signature } = printer(used);
  const lines = (each: DeclarationReflection): (readonly [string, Comment | undefined])[] =>
    each.signatures?.map((one) => [signature(each.name, one), one.comment ?? each.comment] as const) ?? [
      [
        `${each.name}${each.flags.isOptional ? '?' : ''}: ${show(each.type ?? each.getSignature?.type)}`,
        each.comment ?? each.getSignature?.comment,
      ],
    ];
  const bases = target.extendedTypes?.map(show).join(', ');
  const head = `${target.name}${generics(target)}`;
  const own = target.signatures
    ? lines(target).map(
        ([code, comment]) => `<pre class="signature" v-pre>${escapeMarkdown(code)}</pre>\n\n${prose(comment)}`,
      )
    : [
        target.type || bases
          ? `<pre class="signature" v-pre>${escapeMarkdown(bases ? `${head} extends ${bases}` : `${head}${target.kindOf(ReflectionKind.TypeAlias) ? ' =' : ':'} ${show(target.type)}`)}</pre>`
          : '',
        prose(target.comment),
      ];
  const members = (target.children ?? [])
    .filter(({ flags }) => !flags.isPrivate && !flags.isExternal)
    .flatMap(lines)
    .map(
      ([code, comment]) =>
        `- <code v-pre>${escapeMarkdown(code)}</code>${comment ? `<br>${prose(comment).replace(/\s+/g, ' ')}` : ''}`,
    );
  const links = [...used]
    .filter((each) => each !== target && siteUrlOf(each))
    .map((each) => `[${escapeMarkdown(each.name)}](${siteUrlOf(each)})`);
  return [...own, members.join('\n'), links.length > 0 ? `See ${links.join(', ')}.` : ''].filter(Boolean).join('\n\n');
}

const generics = ({ typeParameters }: DeclarationReflection | SignatureReflection): string =>
  typeParameters?.length ? `<${typeParameters.map(({ name }) => name).join(', ')}>` : '';

/** Writes types as TypeScript, and adds the declarations that they name to `used`. */
function printer(used: Set<Reflection>) {
  const type = (shown: SomeType | undefined): string => {
    shown?.visit(
      makeRecursiveVisitor({
        reference: ({ reflection }) => void (reflection && used.add(reflection)),
        reflection: ({ declaration }) => void declaration.signatures?.map((each) => signature('', each)),
      }),
    );
    const text = shown?.toString() ?? 'unknown';
    if (text.length <= LONGEST_TYPE) return text;
    return shown?.type === 'reference' ? `${shown.name}<…>` : `${text.slice(0, LONGEST_TYPE)} …`;
  };
  const signature = (name: string, each: SignatureReflection): string => {
    const parameters = (each.parameters ?? []).map(({ name, flags, type: its }) => {
      const shown = name === '__namedParameters' ? 'options' : name;
      return `${flags.isRest ? '...' : ''}${shown}${flags.isOptional ? '?' : ''}: ${type(its)}`;
    });
    return `${name}${generics(each)}(${parameters.join(', ')}): ${type(each.type)}`;
  };
  return { type, signature };
}

/** Converts a doc comment to Markdown, escaping everything except code spans. */
function prose(comment: Comment | undefined): string {
  const deprecated = comment?.getTag('@deprecated')?.content;
  const parts = [
    ...(comment?.summary ?? []),
    ...(deprecated ? [{ kind: 'text', text: ' Deprecated: ' }, ...deprecated] : []),
  ];
  return parts.map(({ kind, text }) => (kind === 'code' ? text : escapeMarkdown(text))).join('');
}
