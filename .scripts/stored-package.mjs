// Cuts the small package for apps that only store machines from the built `.package`, and writes its tarball there.
// It is named `synod` too, and has the files that its entries reach, so that both packages run the same code.
import { existsSync, readFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { join, posix } from 'node:path';
import { pathToFileURL } from 'node:url';
import { gzipSync } from 'node:zlib';
import { rolldown } from 'rolldown';
import { parseSync, Visitor } from 'rolldown/utils';
import { libraryOf } from './bundle/libraries.mjs';
import { root } from './run.mjs';

const OWN_PATHS = ['.', './cron', './stored', './stored/test'];

/** The name under which such an app installs the full package for development. */
const TOOLS = 'synod-tools';

/**
 * The paths that lead to the full package. Paths for servers, such as `synod/entities`, are left out: they would work
 * in development, and fail in production.
 */
const TOOL_PATH = /^\.\/(checker|inspector|simulator|testgen|trace|validator|vite)(\/|$)/;

/** valibot names TypeScript as an optional peer, so as a dependency it would keep the compiler in production. */
const VALIBOT = { from: 'node_modules/valibot', to: '.package/valibot' };

const read = (path) => readFileSync(join(root, path), 'utf8');

const filesOf = (target) => (typeof target === 'string' ? [target] : Object.values(target).flatMap(filesOf));

/** The string literals by which a module or a declaration file imports others. */
function importsOf(path, text) {
  const { program, errors } = parseSync(path, text);
  if (errors.length > 0) throw new Error(`${path} cannot be parsed: ${errors[0].message}`);
  const found = [];
  const addSource = ({ source }) => source && found.push(source);
  new Visitor({
    ImportDeclaration: addSource,
    ExportAllDeclaration: addSource,
    ExportNamedDeclaration: addSource,
    ImportExpression: addSource,
    TSImportType: addSource,
    CallExpression: ({ callee, arguments: [first] }) => callee.name === 'require' && found.push(first),
  }).visit(program);
  return found;
}

function withoutComments(path) {
  const text = read(path);
  const { comments } = parseSync(path, text);
  const starts = [0, ...comments.map(({ end }) => end)];
  return starts.map((start, at) => text.slice(start, comments[at]?.start)).join('');
}

/** The names that a module takes from `import * as v from 'valibot'`. */
function valibotNamesOf(path, text) {
  const { program } = parseSync(path, text);
  const [{ type, local }] = program.body.find(({ source }) => source?.value === 'valibot').specifiers;
  if (type !== 'ImportNamespaceSpecifier') throw new Error(`${path} must import valibot as a namespace.`);
  const names = [];
  const MemberExpression = ({ object, property }) => object.name === local.name && names.push(property.name);
  new Visitor({ MemberExpression }).visit(program);
  return names;
}

/** Adds valibot with only these functions. No app can import this copy, so none reads its comments. */
async function addValibot(files, names) {
  const code = `export { ${[...names].sort()} } from ${JSON.stringify(join(root, VALIBOT.from, 'dist/index.mjs'))};`;
  const entry = {
    name: 'entry',
    resolveId: (id) => (id === 'entry' ? id : null),
    load: (id) => (id === 'entry' ? code : null),
  };
  const bundle = await rolldown({ input: 'entry', cwd: root, plugins: [entry] });
  for (const [format, file] of Object.entries({ esm: 'index.mjs', cjs: 'index.cjs' }))
    files.set(`${VALIBOT.to}/${file}`, (await bundle.generate({ format })).output[0].code);
  await bundle.close();
  files.set(`${VALIBOT.to}/index.d.mts`, withoutComments(`${VALIBOT.from}/dist/index.d.mts`));
  files.set(`${VALIBOT.to}/LICENSE.md`, read(`${VALIBOT.from}/LICENSE.md`));
}

/** The files that the entries reach, by their paths, and the names of the libraries that these import. */
async function reachedFiles(exports) {
  const files = new Map();
  const libraries = new Set();
  const valibotNames = new Set();
  const paths = new Set(OWN_PATHS.flatMap((path) => filesOf(exports[path])).map(posix.normalize));
  // The loop also visits the paths that it adds.
  for (const path of paths) {
    const isDeclaration = path.endsWith('.d.ts');
    let text = read(path);
    // From the end, so that a replacement moves none of the others.
    for (const { value, start, end } of importsOf(path, text).toSorted((a, b) => b.start - a.start)) {
      const pointTo = (file) => {
        const specifier = posix.relative(posix.dirname(path), file).replace(/^(?!\.\.\/)/, './');
        text = text.slice(0, start) + JSON.stringify(specifier) + text.slice(end);
      };
      if (value.startsWith('.')) {
        const file = posix.join(posix.dirname(path), value);
        paths.add(isDeclaration ? file.replace(/\.[jt]s$/, '.d.ts') : file);
      } else if (libraryOf(value) === 'synod' && isDeclaration) {
        const file = posix.normalize(exports[value.replace('synod', '.')].types);
        paths.add(file);
        pointTo(file.replace(/\.d\.ts$/, '.js'));
      } else if (value === 'valibot') {
        if (path.endsWith('.js')) for (const name of valibotNamesOf(path, text)) valibotNames.add(name);
        pointTo(`${VALIBOT.to}/index.${path.endsWith('.cjs') ? 'cjs' : 'mjs'}`);
      } else libraries.add(libraryOf(value));
    }
    files.set(path, text);
    if (existsSync(join(root, `${path}.map`))) files.set(`${path}.map`, read(`${path}.map`));
  }
  await addValibot(files, valibotNames);
  return { files, libraries };
}

/** The target of a tool's path: modules that pass on the exports of the full package. It adds them to `files`. */
function forwarded(path, target, files) {
  const specifier = `'${TOOLS}${path.slice(1)}'`;
  const moved = (each) => {
    if (typeof each !== 'string')
      return Object.fromEntries(Object.entries(each).map(([condition, inner]) => [condition, moved(inner)]));
    const [extension] = /\.(d\.ts|c?js)$/.exec(each);
    const file = `.package/tools${path.slice(1)}${extension}`;
    files.set(
      file,
      extension === '.cjs' ? `module.exports = require(${specifier});\n` : `export * from ${specifier};\n`,
    );
    return `./${file}`;
  };
  return moved(target);
}

const readme = (version) => `# Synod for stored machines

This is the part of Synod ${version} that an app with stored machines needs in production: \`synod\`, \`synod/cron\`,
\`synod/stored\` and \`synod/stored/test\`.

The command \`synod\`, the other tools and the manual are in the full package. Install that as a development dependency
under the name \`${TOOLS}\`, as its page \`packages/docs/book/install.md\` shows. Neither is in the npm registry.
`;

/** `full` is the manifest of the full package. */
export async function writeStoredPackage(full) {
  const { name, version, license, type, engines } = full;
  const { files, libraries } = await reachedFiles(full.exports);
  const undeclared = [...libraries].filter((library) => !full.dependencies[library]);
  if (undeclared.length > 0) throw new Error(`The small package imports ${undeclared}, which is no dependency.`);
  const exported = Object.entries(full.exports).flatMap(([path, target]) => {
    if (OWN_PATHS.includes(path)) return [[path, target]];
    return TOOL_PATH.test(path) ? [[path, forwarded(path, target, files)]] : [];
  });
  const manifest = {
    ...{ name, version, description: 'The part of Synod that stores XState machines in your own database' },
    ...{ license, type, engines },
    sideEffects: false,
    exports: { ...Object.fromEntries(exported), './package.json': './package.json' },
    typesVersions: { '*': Object.fromEntries(exported.map(([path, to]) => [path.slice(2) || 'index', [to.types]])) },
    dependencies: Object.fromEntries([...libraries].sort().map((library) => [library, full.dependencies[library]])),
  };
  files.set('package.json', `${JSON.stringify(manifest, null, 2)}\n`);
  files.set('README.md', readme(version));
  files.set('LICENSE', read('LICENSE'));
  // An entry may reach a bundled library.
  if ([...files.keys()].some((path) => path.includes('/dist/libraries/')))
    files.set('.package/LICENSES.md', read('.package/LICENSES.md'));

  const tar = createRequire(join(root, 'packages/cli/package.json')).resolve('modern-tar');
  const { packTar } = await import(pathToFileURL(tar).href);
  // A fixed time makes the same build give the same file.
  const entries = [...files].map(([path, body]) => ({
    header: { name: `package/${path}`, size: Buffer.byteLength(body), mtime: new Date(0) },
    body,
  }));
  await writeFile(join(root, `.package/synod-stored-${version}.tgz`), gzipSync(await packTar(entries)));
}
