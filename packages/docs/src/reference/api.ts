import { mkdirSync, realpathSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { basename, dirname, join, sep } from 'node:path';
import {
  Application,
  Comment,
  type Context,
  Converter,
  type DeclarationReflection,
  ReflectionKind,
  TSConfigReader,
  TypeScript as ts,
  UnionType,
} from 'typedoc';
import { read } from '../pages.ts';
import { DOCS, ROOT } from '../paths.ts';
import { snippets } from '../snippets.ts';
import { exampleOf } from './api-example.ts';
import { namesByImport, slugOf } from './api-names.ts';
import { ApiLinks, apiFileOf, modulePage, SHAPES_FILE, shapesPage } from './api-page.ts';

const INTRODUCTION = `# API

One page for each import of the package, made from its declarations. The [book](../book/index.md) explains how the
parts work together.

These pages list the public API.

[Shapes](api/${SHAPES_FILE}) lists the fields of the other types that appear in signatures.
`;

/** The built declarations of an import path. */
function declarationsOf(path: string): string {
  const { exports } = JSON.parse(read('package.json'));
  const { types } = exports[path.replace('synod', '.')] ?? exports['./machines/*'];
  return realpathSync(types.replace('*', basename(path)).replace('./.package', `${ROOT}${DOCS}/node_modules/@synod`));
}

/** Writes a module that exports only `names` of an import path. Returns its file. */
function writePublicEntry(folder: string, path: string, names: readonly string[]): string {
  const file = join(folder, `${slugOf(path)}.d.ts`);
  const from = declarationsOf(path).replace(/\.d\.ts$/, '.js');
  writeFileSync(file, `export { ${names.join(', ')} } from ${JSON.stringify(from)};\n`);
  return file;
}

/** Replaces an alias such as `InferOutput<typeof schema>` with the type that it stands for. */
function resolveInferredAlias(context: Context, alias: DeclarationReflection): void {
  const node = context.getSymbolFromReflection(alias)?.declarations?.find(ts.isTypeAliasDeclaration);
  if (!node || !alias.kindOf(ReflectionKind.TypeAlias) || !/InferOutput<|typeof \w+\)?\[/.test(node.type.getText()))
    return;
  alias.comment ??= new Comment();
  alias.comment.modifierTags.add('@useDeclaredType');
  // TypeDoc writes a union that carries the alias's name as a reference to itself.
  const type = context.checker.getTypeAtLocation(node.name);
  if (!type.isUnion() || type.aliasSymbol?.name !== node.name.text) return;
  const union = new UnionType(type.types.map((part) => context.converter.convertType(context.withScope(alias), part)));
  context.converter.on(Converter.EVENT_END, () => {
    alias.type = union;
  });
}

/**
 * The pages of the API, one for each import. TypeDoc reads the built declarations: it does not know TypeScript 7.
 * Its input files are written to `scratch`.
 */
export async function apiPages(scratch = `${DOCS}/.pages/api-entries`): Promise<Map<string, string>> {
  const byName = namesByImport();
  const tsconfig = join(ROOT, scratch, 'tsconfig.json');
  const compilerOptions = { module: 'NodeNext', target: 'ESNext', strict: true, skipLibCheck: true, types: ['node'] };
  mkdirSync(dirname(tsconfig), { recursive: true });
  const files = [...byName].map(([path, names]) => writePublicEntry(dirname(tsconfig), path, names));
  writeFileSync(tsconfig, JSON.stringify({ compilerOptions, files }));
  const options = {
    // TypeDoc reads these as patterns, in which `\` is no separator.
    entryPoints: files.map((file) => file.replaceAll(sep, '/')),
    tsconfig,
    plugin: [createRequire(import.meta.url).resolve('typedoc-plugin-missing-exports')],
    skipErrorChecking: true,
    excludeExternals: true,
    disableSources: true,
    readme: 'none',
    sortEntryPoints: false,
    maxTypeConversionDepth: 20,
  };
  const typedoc = await Application.bootstrapWithPlugins({ ...options, logLevel: 'Error' }, [new TSConfigReader()]);
  typedoc.converter.on(Converter.EVENT_CREATE_DECLARATION, resolveInferredAlias);
  const project = await typedoc.convert();
  const pages = new Map<string, string>();
  const names = [...byName.keys()];
  const modules = new Map(project?.children?.map((module, at) => [module, names[at] ?? '']));
  if (modules.size !== names.length) throw new Error(`TypeDoc read ${modules.size} of ${names.length} imports`);
  const links = new ApiLinks(modules);
  const tested = snippets();
  for (const [module, name] of modules)
    pages.set(`api/${apiFileOf(name)}`, modulePage(name, module, links, exampleOf(name, tested)));
  pages.set(`api/${SHAPES_FILE}`, shapesPage(links));
  const list = names.map((name) => `- [\`${name}\`](api/${apiFileOf(name)})`);
  return pages.set('api.md', `${INTRODUCTION}\n${list.join('\n')}\n`);
}
