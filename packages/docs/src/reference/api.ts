import { mkdirSync, realpathSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { Application, TSConfigReader } from 'typedoc';
import { read } from '../pages.ts';
import { DOCS, ROOT } from '../paths.ts';
import { snippets } from '../snippets.ts';
import { exampleOf } from './api-example.ts';
import { namesByImport, slugOf } from './api-names.ts';
import { apiFileOf, modulePage } from './api-page.ts';

const INTRODUCTION = `# API

One page for each import of the package, made from its declarations. The [manual](../../../README.md) explains how the
parts work together.

These pages list the public API. Other names and import paths of earlier releases keep working, but are deprecated.
Your editor marks them, and names the replacement if there is one.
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

/** The pages of the API, one for each import. TypeDoc reads the built declarations: it does not know TypeScript 7. */
export async function apiPages(): Promise<Map<string, string>> {
  const byName = namesByImport('public');
  const tsconfig = join(ROOT, DOCS, '.pages/api-entries/tsconfig.json');
  const compilerOptions = { module: 'NodeNext', target: 'ESNext', strict: true, skipLibCheck: true, types: ['node'] };
  mkdirSync(dirname(tsconfig), { recursive: true });
  const files = [...byName].map(([path, names]) => writePublicEntry(dirname(tsconfig), path, names));
  writeFileSync(tsconfig, JSON.stringify({ compilerOptions, files }));
  const options = {
    entryPoints: files,
    tsconfig,
    skipErrorChecking: true,
    excludeExternals: true,
    disableSources: true,
    readme: 'none',
    sortEntryPoints: false,
    maxTypeConversionDepth: 3,
  };
  const typedoc = await Application.bootstrap({ ...options, logLevel: 'Error' }, [new TSConfigReader()]);
  const project = await typedoc.convert();
  const pages = new Map<string, string>();
  const names = [...byName.keys()];
  const modules = new Map(project?.children?.map((module, at) => [module, names[at] ?? '']));
  if (modules.size !== names.length) throw new Error(`TypeDoc read ${modules.size} of ${names.length} imports`);
  const tested = snippets();
  for (const [module, name] of modules)
    pages.set(`api/${apiFileOf(name)}`, modulePage(name, module, modules, exampleOf(name, tested)));
  const list = names.map((name) => `- [\`${name}\`](api/${apiFileOf(name)})`);
  return pages.set('api.md', `${INTRODUCTION}\n${list.join('\n')}\n`);
}
