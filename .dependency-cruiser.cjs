// Enforces the table of packages in ARCHITECTURE.md.

const { readFileSync } = require('node:fs');
const { basename } = require('node:path');

const rows = [...readFileSync(`${__dirname}/ARCHITECTURE.md`, 'utf8').matchAll(/^\| `([a-z/-]+)` \| (.+) \|$/gm)];

/** The folders that each package may import, by its own folder. */
const ALLOWED_IMPORTS = {};
for (const [, folder, imports] of rows) {
  const above = Object.keys(ALLOWED_IMPORTS);
  const folderOf = (name) => {
    const found = above.find((each) => basename(each) === name);
    if (!found) throw new Error(`ARCHITECTURE.md: ${folder} imports ${name}, which has no row above it.`);
    return found;
  };
  ALLOWED_IMPORTS[folder] = imports === 'all above' ? above : (imports.match(/[a-z-]+/g) ?? []).map(folderOf);
}

const all = Object.keys(ALLOWED_IMPORTS);
const pattern = (folders) => `^(${folders.join('|')})/`;

const forbidden = Object.entries(ALLOWED_IMPORTS).map(([folder, allowed]) => ({
  name: `${folder.replace('/', '-')}-imports`,
  comment: `${folder} may import ${allowed.join(', ') || 'no other package'}`,
  severity: 'error',
  from: { path: `^${folder}/(src|page|elements)/`, pathNot: '/test/' },
  to: { path: pattern(all.filter((other) => other !== folder && !allowed.includes(other))) },
}));

/**
 * Enforces the table of folders in a package's `page`: a folder of `src` imports only from the rows above it.
 * The row `a/` stands for the files directly in that folder. The row `a/**` also includes its subfolders.
 */
function orderOfFolders(name, page = 'DESIGN.md') {
  const design = `packages/${name}/${page}`;
  const src = `^packages/${name}/src/`;
  const rows = readFileSync(`${__dirname}/${design}`, 'utf8').match(/(?<=^\| `)([a-z-]+\/)+(\*\*)?(?=` \|)/gm);
  const paths = rows.map((row) => src + (row.endsWith('**') ? row.slice(0, -2) : `${row}[^/]+$`));
  const unlisted = { path: `${src}[^/]+/`, pathNot: paths };
  const listed = {
    name: `${name}-folders-are-listed`,
    comment: `add the folder to the table in ${design}`,
    severity: 'error',
  };
  return [
    ...rows.map((row, index) => ({
      name: `${name}-${row.match(/[a-z-]+/g).join('-')}-imports`,
      comment: `${row} imports only from the rows above it in ${design}`,
      severity: 'error',
      from: { path: paths[index] },
      to: { path: src, pathNot: paths.slice(0, index + 1) },
    })),
    { ...listed, from: {}, to: unlisted },
    { ...listed, from: unlisted, to: {} },
  ];
}

/** The runtime's modules that need Node. Its browser entry point is `runtime/src/browser.ts`. */
const ON_NODE =
  '^runtime/src/(index|internal|record-trace|wire-node|platform/node|postgres/.*|faults/faulty-storage|storage/(?!(backup-record|memory|memory-table|replica-lags|sorted-pages|storable|storage|storage-errors)[.])[^/]+|transport/(admission|app-server|guarded-transport|hosts|name-owners|server-tls|certificates|cluster-key|credentials|dial|identify|listener|opening-connections|mutual-tls|options|trust|websocket|ws-frame|ws-socket)[.])';

/** The modules of entities that a page loads. */
const IN_PAGES = '^packages/entities/src/(web/(client/)?[^/]+|progress/(logs|shown)[.]ts)$';

module.exports = {
  forbidden: [
    ...forbidden,
    ...orderOfFolders('statechart'),
    ...orderOfFolders('protocol'),
    ...orderOfFolders('testgen'),
    ...orderOfFolders('entities'),
    ...orderOfFolders('workbench', 'README.md'),
    {
      name: 'entity-stores-are-apart',
      comment: 'a store imports no other store; stores share only sorted/',
      severity: 'error',
      from: { path: '^packages/entities/src/stores/([^/]+)/' },
      to: { path: '^packages/entities/src/stores/', pathNot: '/stores/($1|sorted)/' },
    },
    {
      name: 'entity-handler-imports-no-client',
      comment: 'the HTTP handler of entities and its client share only wire.ts',
      severity: 'error',
      from: { path: '^packages/entities/src/web/server/' },
      to: { path: '^packages/entities/src/web/client/' },
    },
    {
      name: 'entity-client-imports-no-server',
      comment: 'a page must load no code of the server',
      severity: 'error',
      from: { path: IN_PAGES },
      to: { path: '^packages/entities/src/', pathNot: IN_PAGES },
    },
    { name: 'no-circles', severity: 'error', from: {}, to: { circular: true } },
    {
      name: 'exports-only',
      comment: 'import another package by its name, not by a relative path',
      severity: 'error',
      // This holds for tests too. They reach internals through packages/test-support.
      from: { path: '^((?:packages/)?[^/]+)/', pathNot: '^packages/test-support/' },
      to: { path: pattern(all), pathNot: '^$1/', dependencyTypes: ['local'] },
    },
    {
      name: 'runs-in-browsers',
      comment: "machines, the inspector's page and their dependencies import no Node module",
      severity: 'error',
      from: {
        path: '^((machines|packages/(protocol|statechart|stored|clocks|quorum))/src|inspector/src/model|packages/files/src/text)/',
        pathNot: '/test/',
      },
      to: { dependencyTypes: ['core'] },
    },
    {
      name: 'runtime-runs-in-browsers',
      comment: 'the browser build of the runtime imports no Node module; use #platform',
      severity: 'error',
      from: { path: '^runtime/src/', pathNot: ON_NODE },
      to: { dependencyTypes: ['core'] },
    },
    {
      name: 'runtime-runs-in-browsers-throughout',
      severity: 'error',
      from: { path: '^runtime/src/', pathNot: ON_NODE },
      to: { path: ON_NODE, dependencyTypesNot: ['aliased-subpath-import'] },
    },
    {
      name: 'protocols-do-not-import-verify',
      comment: "a protocol's charts and rules import no models, mutants or simulations",
      severity: 'error',
      from: {
        path: '^machines/src/',
        pathNot: '/(verify|test|store-comparison)/|/(index|internal)[.]ts$',
      },
      to: { path: '^machines/src/[^/]+/verify/(?!properties[.]ts)' },
    },
    {
      name: 'page-code-is-pure',
      comment: "the inspector's model runs in the page, so it does not import the server",
      severity: 'error',
      from: { path: '^inspector/src/model/' },
      to: { path: '^inspector/src/(?!model/)' },
    },
    {
      name: 'page-and-elements-share-widgets',
      comment: "the inspector's page and its elements share DOM code only through widgets/",
      severity: 'error',
      from: { path: '^inspector/(src|widgets|page|elements)/' },
      to: { path: '^inspector/(page|elements)/', pathNot: '^inspector/$1/' },
    },
    {
      name: 'resolved',
      comment: 'every import resolves',
      severity: 'error',
      // A module of versions imports types from "synod", which the benchmarks' tsconfig.json maps.
      from: { pathNot: '^packages/bench/.*[.]versions[.]ts$' },
      // Only Cloudflare's runtime has this module.
      to: { couldNotResolve: true, pathNot: '^cloudflare:workers$' },
    },
    {
      name: 'declared',
      comment: "a package declares its dependencies in its package.json; tests may use the workspace's tools",
      severity: 'error',
      from: { pathNot: '/test/|^packages/test-support/|vite[.]config' },
      to: { dependencyTypes: ['npm-no-pkg', 'npm-unknown'] },
    },
  ],
  options: {
    parser: 'swc',
    tsPreCompilationDeps: true,
    combinedDependencies: false,
    doNotFollow: { path: 'node_modules' },
    // The parser reads neither JSX, where the linter enforces the same rule (biome.json), nor `await using`.
    // Example apps, and the programs of tests that install Synod, import packages that are not installed here.
    exclude: {
      path: '(^|/)(dist|node_modules|[.]pages)/|^packages/(cli/template|cli/test/fixtures/(embedding[.]ts|oldest-peers)|cli/test/support/react-native/app[.]mjs|examples/(apps|minimal-app))(/|$)|[.](tsx|vue|svelte)$|/await-using[.]test[.]ts$',
    },
    enhancedResolveOptions: {
      exportsFields: ['exports'],
      conditionNames: ['@synod/source', 'import', 'node', 'default', 'types'],
      extensions: ['.ts', '.tsx', '.mjs', '.js'],
    },
  },
};
