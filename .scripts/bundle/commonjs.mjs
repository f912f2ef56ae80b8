// The CommonJS build, for Jest, whose `require` cannot load ES modules. Each module gets a `.cjs` file beside it.
import { isAbsolute, join } from 'node:path';
import { root } from '../run.mjs';
import { filesBelow } from '../workspace.mjs';

/** The subpaths without a CommonJS build. They are only for pages, or read their own location with `import.meta`. */
const ONLY_MODULES = [
  './inspector',
  './inspector/chart',
  './inspector/elements',
  './inspector/react',
  './simulator',
  './testgen',
  './testgen/load',
  './vite',
];

/**
 * Adds the CommonJS build to the target of a subpath. Node and Jest set the condition `node-addons`, and bundlers do
 * not, so a bundle never has both builds. Node and Bun can require ES modules, so they get the same ones as `import`.
 */
export function withCommonJs(path, target) {
  if (!target?.default || ONLY_MODULES.includes(path)) return target;
  const { default: file, ...conditions } = target;
  // Jest 29 does not go on to the outer `default` if no inner condition matches.
  const forNode = { 'module-sync': file, bun: file, require: file.replace(/\.js$/, '.cjs'), default: file };
  return { ...conditions, 'node-addons': forNode, default: file };
}

/** Converts the built modules in `folder` that the CommonJS targets of the package's `exports` need. */
export async function convertToCommonJs(folder, { exports, imports }) {
  const patterns = Object.values(exports)
    .filter((target) => target?.['node-addons'])
    .map((target) => new RegExp(`^${target.default.slice('./'.length).replace('*', '[^/]+')}$`));
  const entries = (await filesBelow(folder)).filter((file) => patterns.some((pattern) => pattern.test(file)));
  // Rolldown can be imported only after the installation.
  const { rolldown } = await import('rolldown');
  const build = await rolldown({
    cwd: root,
    input: entries.map((file) => join(root, file)),
    platform: 'node',
    tsconfig: false,
    optimization: { inlineConst: false },
    checks: { pluginTimings: false },
    plugins: [resolveForNode(imports), refuseImportMeta()],
  });
  await build.write({
    dir: join(root, folder),
    format: 'cjs',
    strict: true,
    exports: 'named',
    // All entries share one file for each module, so each class exists once.
    preserveModules: true,
    preserveModulesRoot: join(root, folder),
    entryFileNames: '[name].cjs',
    // Jest supports `import()` only with an experimental flag of Node.
    dynamicImportInCjs: false,
    minify: false,
    comments: false,
  });
  await build.close();
}

/** Resolves imports such as `#platform` to their files for Node, and leaves dependencies to `require`. */
const resolveForNode = (imports) => ({
  name: 'resolve-for-node',
  resolveId(id) {
    if (id in imports) return join(root, imports[id].node ?? imports[id].default);
    return id.startsWith('.') || isAbsolute(id) ? null : { id, external: true, moduleSideEffects: false };
  },
});

const refuseImportMeta = () => ({
  name: 'refuse-import-meta',
  transform: {
    filter: { code: 'import.meta.url' },
    handler(_, id) {
      this.error(`${id} uses import.meta, so the subpaths that load it must be in ONLY_MODULES.`);
    },
  },
});
