import { createHash } from 'node:crypto';
import { canonical, SourceCode, sourceOf, stringLiteral } from '@synod/protocol/internal/values';
import type { MachineShape, Outline } from '@synod/statechart/internal/host';
import type { MachineChanges } from './changes.ts';
import { braced, commented, inComment, TypeWriter } from './code.ts';
import type { InitialValue, MachineVersion } from './read-machine.ts';
import { ANY, fieldOf, isOptional, isSameType, membersOf, presentOf, type StoredType } from './stored-type.ts';

// The text of a module of versions. It has a header, then a section for each version with the migration that leads to
// it, and a footer. The command rewrites the last section and the footer, and keeps all that stands before them.

/** The part of a version that the app loads. */
export interface ShapeData extends MachineShape {
  readonly delayed?: readonly string[];
  readonly added?: readonly string[];
  readonly children?: Readonly<Record<string, ShapeData>>;
}

export interface RecordedVersion {
  readonly version: number;
  readonly machine: MachineVersion;
  readonly data: ShapeData;
}

/** The machine of a module. */
export interface ModuleSubject {
  /** The path of the machine's module, as the module of versions imports it. */
  readonly specifier: string;
  /** Its export, and the arguments of a factory: `createOrder(3)`. */
  readonly name: string;
  readonly isJavaScript: boolean;
}

export const sectionLineOf = (version: number): string => `// Version ${version}`;
export const FOOTER_LINE = '// The current version';

const hashOf = (text: string): string => createHash('sha256').update(text).digest('hex').slice(0, 8);

const aliasOf = (name: string, text: string, { isJavaScript }: ModuleSubject): string =>
  isJavaScript ? `/** @typedef {${inComment(text)}} ${name} */` : `export type ${name} = ${text};`;

export const constantOf = (name: string, type: string, value: string, subject: ModuleSubject, modifier = ''): string =>
  subject.isJavaScript
    ? `/** @type {${inComment(type)}} */\n${modifier}const ${name} = ${value};`
    : `${modifier}const ${name}: ${type} = ${value};`;

export function headerOf({ specifier, name, isJavaScript }: ModuleSubject): string {
  const text = `The versions of a stored machine. "npx synod shape" writes this module; commit it, and pass ...versions to storedMachine, entities or spawn. You may edit the migrations and the defaults.`;
  const imports = isJavaScript
    ? "/** @import { Migration } from 'synod' */"
    : "import type { Migration } from 'synod';";
  return commented(text, `// Machine: ${specifier}#${name}\n${imports}\n`);
}

function kindOf(type: StoredType): string {
  const kinds = membersOf(presentOf(type)).map((each) => {
    if (each.kind === 'literal') return typeof each.value;
    return (
      { fields: 'object', object: 'any', tuple: 'list', Date: 'date' }[each.kind as string] ??
      each.kind.replace('Temporal.', '')
    );
  });
  return new Set(kinds).size === 1 ? (kinds[0] as string) : 'any';
}

/**
 * The fields that each context has. A type may claim more than is true, as `draft: {} as Draft` does. So a field counts
 * only if the initial value does not show it missing, and a nested one only if that value shows it.
 */
function outlineOf(type: StoredType, initial: InitialValue | undefined, isTop: boolean): Outline {
  const own = presentOf(type);
  const entries = [...(own.kind === 'fields' ? own.fields : [])].flatMap(([name, field]) => {
    const value = initial?.fields?.get(name);
    const mayLack = isOptional(field) || (!value && !!initial?.fields && !(isTop && initial.isOpen));
    if (mayLack) return isTop ? [[name, 'optional']] : [];
    return [[name, value?.fields && kindOf(field) === 'object' ? outlineOf(field, value, false) : kindOf(field)]];
  });
  return Object.fromEntries(entries);
}

/**
 * `kept` is the data that this one replaces, for the same version. The rows of that version were stored under it, so
 * its fields and defaults stay.
 */
export function dataOf(
  machine: MachineVersion,
  changes: MachineChanges | undefined,
  kept: ShapeData | undefined,
): ShapeData {
  const { states, events, keys, delayed, types, initial } = machine;
  const added = [...new Set([...(kept?.added ?? []), ...(changes?.unasked ?? [])])];
  const context = fieldOf(types, 'context') ?? ANY;
  const constants = [...(initial?.fields ?? [])].flatMap(([name, { constant }]) =>
    constant ? [[name, constant[0]]] : [],
  );
  const children = [...machine.children].map(([src, child]) => [
    src,
    dataOf(child, changes?.children.get(src), kept?.children?.[src]),
  ]);
  return {
    states,
    events,
    ...(keys && { keys }),
    ...(delayed.length > 0 && { delayed }),
    ...(added.length > 0 && { added }),
    fields: { ...outlineOf(context, initial, true), ...kept?.fields },
    defaults: { ...Object.fromEntries([...constants, ...(changes?.constants ?? [])]), ...kept?.defaults },
    ...(children.length > 0 && { children: Object.fromEntries(children) }),
  };
}

/** Declares a machine's types under names that end in `suffix`. A type that `previous` has too refers to that. */
function typesOf(
  machine: MachineVersion,
  suffix: string,
  previous: RecordedVersion | undefined,
  subject: ModuleSubject,
): string {
  const former = `V${previous?.version}`;
  const parts = ['context', 'input', 'events', 'actors'].map((name) => {
    const type = fieldOf(machine.types, name) ?? ANY;
    const old = fieldOf(previous?.machine.types, name);
    return { name, type, isKept: !!old && isSameType(old, type) };
  });
  const [context, ...others] = parts as [(typeof parts)[number], ...typeof parts];
  const writer = new TypeWriter(
    parts.flatMap(({ type, isKept }) => (isKept ? [] : type)),
    suffix,
    [`Context${suffix}`, `Types${suffix}`],
  );
  if (context.type.kind === 'fields') writer.name(context.type, `Context${suffix}`);
  const fields = others.map(
    ({ name, type, isKept }) => `${name}: ${isKept ? `Types${former}['${name}']` : writer.write(type)}`,
  );
  const aliases = [
    [`Context${suffix}`, context.isKept ? `Context${former}` : writer.definitionOf(context.type)] as const,
    [`Types${suffix}`, braced([`context: Context${suffix}`, ...fields], ';')] as const,
    ...writer.declarations(),
  ];
  return aliases.map(([name, text]) => aliasOf(name, text, subject)).join('\n');
}

/**
 * Lets the migration in `text` go on returning the types that `last` has now, under new names. Those of its version are
 * about to gain a field that a context gets only after the migration.
 */
export function withMigratedTypes(
  text: string,
  last: RecordedVersion,
  previous: RecordedVersion | undefined,
  subject: ModuleSubject,
): string {
  const renamed = text.replaceAll(new RegExp(`(?<![\\w$.'"])(Context|Types)V${last.version}\\b`, 'g'), '$&Migrated');
  if (renamed === text) return text;
  const types = typesOf(last.machine, `V${last.version}Migrated`, previous, subject);
  return `${renamed}\n${commented(`Version ${last.version} as the migration makes it, before its later defaults.`, types)}\n`;
}

/** The types and the data of a version. A part that `previous` has too refers to that. */
export function sectionOf(
  { version, machine, data }: RecordedVersion,
  previous: RecordedVersion | undefined,
  subject: ModuleSubject,
): string {
  const suffix = `V${version}`;
  const values = Object.entries(data).map(([name, value]) => {
    const isKept = canonical(value) === canonical(previous?.data[name as keyof ShapeData]);
    return [name, isKept ? new SourceCode(`shapeV${previous?.version}.${name}`) : value];
  });
  const types = typesOf(machine, suffix, previous, subject);
  const id = hashOf(`${suffix} ${types} ${canonical(data)}`);
  return `${sectionLineOf(version)}\n\n${types}\n\nconst shape${suffix} = ${sourceOf({ id, ...Object.fromEntries(values) })};\n`;
}

export const OPEN_QUESTIONS = 'Answer each TODO in this module, and then delete this line.';

/** Keeps a module with open questions from loading. */
export const openQuestionsLineOf = (file: string): string =>
  `throw new Error(${stringLiteral(`${file}: ${OPEN_QUESTIONS}`)});\n`;

/** The migration that leads to `version`, with the `notes` for its reader. */
export function migrationOf(
  version: number,
  fields: readonly string[],
  notes: readonly string[],
  subject: ModuleSubject,
): string {
  const type = `Migration<keyof typeof shapeV${version}.states>`;
  const declaration = constantOf(`fromV${version - 1}`, type, braced(fields), subject);
  const code = notes.reduceRight((below, note) => commented(note, below), declaration);
  return `// From version ${version - 1} to ${version}\n\n${code}\n`;
}

/**
 * `section` is that of the last version. `states` is the type of the machine's state values; without it, the app's type
 * check does not compare the types.
 */
export function footerOf(
  first: number,
  version: number,
  hasEarlier: boolean,
  section: string,
  states: StoredType | undefined,
  subject: ModuleSubject,
): string {
  const all = Array.from({ length: version - first + 1 }, (_, at) => first + at);
  const migrate = [
    ...(hasEarlier ? ['...earlierMigrations'] : []),
    ...all.slice(0, -1).map((each) => `${each}: fromV${each}`),
  ];
  const shapes = braced(all.map((each) => `${each}: shapeV${each}`));
  const parts = [
    `${FOOTER_LINE}\n// This line differs for each change (${hashOf(section)}), so that the changes of two branches conflict.`,
    constantOf('migrate', 'Record<number, Migration>', braced(migrate), subject),
    `export const versions = ${braced([`version: ${version}`, `shapes: ${shapes}`, 'migrate'])};`,
  ];
  if (states) {
    const name = stringLiteral(subject.name.replace(/\(.*/s, ''));
    const machine = `(typeof import(${stringLiteral(subject.specifier)}))[${name}]`;
    const type = `import('synod').MatchesShape<${machine}, TypesV${version}, States>`;
    const check = constantOf('isCurrent', type, 'true', subject, 'export ');
    parts.push(
      aliasOf('States', new TypeWriter([], '', []).write(states), subject),
      commented('The type check fails here if the machine has changed.', check),
    );
  }
  return `${parts.join('\n\n')}\n`;
}
