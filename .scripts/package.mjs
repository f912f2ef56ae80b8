// Builds the installable package `synod` from the workspace. Each published package becomes a folder in `.package`;
// the root package.json gets their exports and dependencies.
import { existsSync } from 'node:fs';
import { cp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { basename, dirname, join, relative } from 'node:path';
import { convertToCommonJs, withCommonJs } from './bundle/commonjs.mjs';
import { isBundled, isInternal } from './bundle/entries.mjs';
import { BUNDLED_LIBRARIES } from './bundle/libraries.mjs';
import { manualPatterns } from './manual.mjs';
import { root } from './run.mjs';
import { filesBelow, publishedPackages, withSlashes } from './workspace.mjs';

const OUT = '.package';

/** `@synod/protocol` becomes `synod`, and the Vite plugin `synod/vite`; the other packages become its subpaths. */
const publicName = (text) =>
  text
    .replaceAll('@synod/protocol', 'synod')
    .replaceAll('@synod/inspector/vite', 'synod/vite')
    .replaceAll('@synod/', 'synod/');

/** Whether a key of a package's `exports` is only for the other packages. */
const isUnpublished = (path) => /^\.\/internal(\/|$)/.test(path);

/**
 * Rewrites the imports of unpublished entries in `file` to relative paths, because `synod` has no subpaths for them.
 */
const withRelativeInternals = (text, file, all) =>
  text.replace(/(?<=['"])(@synod\/[\w-]+)\/internal(\/[\w/-]+)?(?=['"])/g, (_, name, rest = '') => {
    const { to, manifest } = all.find((part) => part.manifest.name === name);
    const target = manifest.exports[`./internal${rest}`] ?? manifest.exports['./internal/*'];
    return relative(dirname(file), join(to, target.default.replace('/*', rest)))
      .replaceAll('\\', '/')
      .replace(/^(?!\.)/, './');
  });

/**
 * Drops the last type arguments that tsc writes for a machine, which equal their defaults. XState accepts them only
 * from 5.33 on.
 */
const forOlderXState = (text) => text.replaceAll(/(, import\("xstate"\)\.MetaObject)+>/g, '>');

/** Indents declarations with tabs. Blanks the names of modules in chunks, because their source maps have them. */
function shortened(text, file) {
  if (file.endsWith('.chunk.js')) return text.replace(/^\/\/ [\w/-]+\/src\/[\w/.-]+\.ts$/gm, '');
  if (!file.endsWith('.d.ts')) return text;
  return text
    .replace(/^\/\/# sourceMappingURL=.*\n?/m, '')
    .replace(/^(?: {4})+/gm, (spaces) => '\t'.repeat(spaces.length / 4));
}

/** The published packages, with their folders in the workspace and in `.package`. */
const parts = async () =>
  (await publishedPackages()).map((part) => ({ ...part, to: `${OUT}/${part.manifest.name.slice('@synod/'.length)}` }));

/** Whether `path` declares a source that was moved or deleted. tsc leaves such files in `dist`. */
function isStaleDeclaration(path) {
  const [, folder, name] = /^(.*)\/dist\/(?!elements\/)(.*)\.d\.ts$/.exec(withSlashes(relative(root, path))) ?? [];
  return name !== undefined && !existsSync(join(root, folder, 'src', `${name}.ts`));
}

/**
 * Copies declarations and other files, and bundles the code. Only the machines' sources are included, for users to
 * read.
 */
export async function assemble() {
  await rm(join(root, OUT), { recursive: true, force: true });
  // Tests leave temporary files in `dist`: `elements-…`, `readme-example-…`.
  const isLeftover = (path) => /\.(map|tsbuildinfo)$|^test$|^(elements|readme-example)-/.test(basename(path));
  // The package has the machines' pages at their paths in the repository, where their links resolve.
  const isPage = (path) => path.endsWith('.md') && path.startsWith(join(root, 'machines/src'));
  const isWanted = (path) => !isLeftover(path) && !isBundled(path) && !isPage(path) && !isStaleDeclaration(path);
  const all = await parts();
  for (const { from, to, manifest } of all)
    for (const file of manifest.files.filter((each) => each !== 'src' || from === 'machines'))
      await cp(join(root, from, file), join(root, to, file), { recursive: true, filter: isWanted });
  const { bundle } = await import('./bundle/build.mjs');
  await bundle(all, { forApps: true });
  for (const file of await filesBelow(OUT)) {
    if (!/\.(js|ts)$/.test(file)) continue;
    const text = await readFile(join(root, file), 'utf8');
    const changed = shortened(publicName(withRelativeInternals(forOlderXState(text), file, all)), file);
    if (changed !== text) await writeFile(join(root, file), changed);
  }
  await shareElk(join(root, OUT, 'inspector/dist'));
  await dropUnreachedTypes();
  const manifest = { ...JSON.parse(await readFile(join(root, 'package.json'), 'utf8')), ...(await mergedManifest()) };
  await convertToCommonJs(OUT, manifest);
  // Rolldown can be imported only after the installation.
  await (await import('./stored-package.mjs')).writeStoredPackage(manifest);
}

/**
 * ELK's worker is 1.6 MB, so the page and Node share the custom elements' copy; as a dependency, ELK would bring 8 MB.
 */
async function shareElk(dist) {
  const elk = join(root, 'inspector/node_modules/elkjs');
  const worker = join(dist, 'elements/elk-worker.min.js');
  const assets = join(dist, 'page/assets');
  const copy = (await readdir(assets)).find((name) => name.startsWith('elk-worker'));
  await rm(join(assets, copy));
  await writeFile(join(assets, `${copy}.link`), relative(assets, worker).replaceAll('\\', '/'));

  const index = join(dist, 'chart/index.js');
  await cp(join(elk, 'lib/elk-api.js'), join(dist, 'chart/elk-api.cjs'));
  await cp(join(elk, 'LICENSE.md'), join(dist, 'chart/LICENSE-elk.md'));
  await writeFile(join(dist, 'chart/elk.bundled.cjs'), ELK_IN_NODE);
  await writeFile(index, (await readFile(index, 'utf8')).replace('elkjs/lib/elk.bundled.js', './elk.bundled.cjs'));
}

const ELK_IN_NODE = `// Runs ELK in this thread. Its worker exports through a global, and gets an object of its own for that.
const filename = require.resolve('../elements/elk-worker.min.js');
const source = require('node:fs').readFileSync(filename, 'utf8');
const globals = {};
require('node:vm').compileFunction(source, ['globalThis'], { filename })(globals);
const worker = globals[Symbol.for('synod.elk')];

module.exports = class extends require('./elk-api.cjs') {
  constructor() {
    super({ workerFactory: () => new worker.exports.Worker() });
  }
};
`;

/** Removes the declarations that no export of the package leads to. */
async function dropUnreachedTypes() {
  const { exports, imports } = await mergedManifest();
  const all = (await filesBelow(OUT)).map((file) => join(root, file)).filter((file) => file.endsWith('.d.ts'));
  const entries = JSON.stringify([exports, imports]).match(/[^"]+\.d\.ts/g);
  const isEntry = (file) => entries.some((entry) => join(root, entry.replace('*', basename(dirname(file)))) === file);
  const reached = new Set(all.filter(isEntry));
  for (const file of reached)
    for (const [, path] of (await readFile(file, 'utf8')).matchAll(/['"](\.\.?\/[^'"]+)\.[jt]sx?['"]/g)) {
      const next = join(dirname(file), `${path}.d.ts`);
      if (all.includes(next)) reached.add(next);
    }
  for (const file of all) if (!reached.has(file)) await rm(file);
}

/** The fields of the root package.json that are derived from the published packages. */
export async function mergedManifest() {
  const all = await parts();
  const versions = await catalog();
  const merged = (field) => Object.assign({}, ...all.map(({ manifest }) => manifest[field]));
  // A peer would conflict with a project's XState 6. As a dependency, XState is shared with a project on 5, and nested
  // beside a 6.
  const { xstate, ...peers } = merged('peerDependencies');
  // ws stays a dependency although it is bundled, because the declarations of the servers import it.
  const needed = Object.entries({ ...merged('dependencies'), xstate }).filter(
    ([name]) => !name.startsWith('@synod/') && (name === 'ws' || !BUNDLED_LIBRARIES.includes(name)),
  );
  const exported = all.flatMap(({ to, manifest: { name, exports = {} } }) =>
    Object.entries(exports)
      .filter(([path, target]) => path !== './package.json' && !isUnpublished(path) && !isInternal(target))
      .map(([path, target]) => [publicName(name + path.slice(1)).replace(/^synod/, '.'), located(target, to)]),
  );
  const command = all.find(({ manifest }) => manifest.bin);
  return {
    bin: { synod: `./${command.to}/${command.manifest.bin.synod}` },
    files: [OUT, ...manualPatterns()],
    exports: {
      ...sorted(exported.map(([path, target]) => [path, withCommonJs(path, target)])),
      './package.json': './package.json',
    },
    // TypeScript ignores `exports` under the resolution `node10`, which projects with ts-jest use.
    typesVersions: {
      '*': sorted(exported.flatMap(([path, to]) => (to?.types ? [[path.slice(2) || 'index', [to.types]]] : []))),
    },
    imports: Object.assign({}, ...all.map(({ to, manifest: { imports = {} } }) => located(imports, to))),
    dependencies: sorted(
      needed.map(([name, version]) => [name, version === 'catalog:' ? versions.get(name) : version]),
    ),
    peerDependencies: sorted(Object.entries(peers)),
    peerDependenciesMeta: merged('peerDependenciesMeta'),
  };
}

const sorted = (entries) => Object.fromEntries(entries.toSorted(([a], [b]) => (a < b ? -1 : 1)));

/** Rewrites export targets to paths in `.package`, and drops the workspace-only `@synod/source` condition. */
function located(target, to) {
  if (target === null) return null;
  if (typeof target === 'string') return target.replace(/^\./, `./${to}`);
  const conditions = Object.entries(target).filter(([condition]) => condition !== '@synod/source');
  return Object.fromEntries(conditions.map(([condition, each]) => [condition, located(each, to)]));
}

/** The versions that all packages share. */
async function catalog() {
  const text = await readFile(join(root, 'pnpm-workspace.yaml'), 'utf8');
  const [, lines] = text.split(/^catalog:\n/m);
  return new Map([...lines.matchAll(/^ {2}"?([^":#]+)"?: (.+)$/gm)].map(([, name, version]) => [name, version]));
}
