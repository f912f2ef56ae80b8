// The table of rooms in ARCHITECTURE.md: which way imports run.

/** What each room may import of the others. */
const ROOMS = {
  'packages/statechart': [],
  'packages/protocol': ['packages/statechart'],
  'packages/clocks': [],
  'packages/quorum': [],
  machines: ['packages/protocol', 'packages/clocks', 'packages/quorum'],
  'packages/compiler': ['packages/statechart'],
  'packages/files': ['packages/protocol'],
  'packages/terminal': ['packages/protocol'],
  'packages/trace': ['packages/protocol', 'packages/clocks', 'packages/files'],
  'packages/checker': ['packages/protocol', 'packages/trace'],
  'packages/simulator': [
    'packages/protocol',
    'packages/clocks',
    'packages/files',
    'packages/trace',
    'packages/checker',
  ],
  runtime: ['packages/statechart', 'packages/protocol', 'packages/clocks'],
  'packages/testgen': [
    'packages/statechart',
    'packages/protocol',
    'packages/files',
    'packages/trace',
    'packages/checker',
    'packages/simulator',
    'runtime',
  ],
  'packages/validator': ['packages/protocol', 'packages/trace', 'packages/testgen'],
  inspector: ['packages/statechart', 'packages/protocol', 'packages/trace'],
  'packages/examples': [],
  'packages/replicated': ['packages/protocol', 'machines', 'runtime'],
  'packages/kv': ['packages/protocol', 'packages/quorum', 'machines', 'runtime', 'packages/replicated'],
  'packages/ntp': ['packages/protocol', 'machines', 'runtime'],
  'packages/rpc': ['packages/protocol', 'machines', 'runtime'],
  'packages/nats': ['packages/protocol', 'runtime'],
  'packages/cluster': [
    'packages/protocol',
    'packages/files',
    'packages/terminal',
    'machines',
    'runtime',
    'inspector',
    'packages/replicated',
    'packages/kv',
    'packages/nats',
  ],
  'packages/torture': [
    'packages/protocol',
    'packages/files',
    'packages/terminal',
    'packages/checker',
    'runtime',
    'packages/kv',
    'packages/cluster',
  ],
  'packages/experiments': [
    'packages/protocol',
    'packages/files',
    'packages/terminal',
    'machines',
    'packages/checker',
    'packages/simulator',
  ],
  'packages/cli': [
    'packages/protocol',
    'packages/files',
    'packages/terminal',
    'machines',
    'packages/trace',
    'packages/checker',
    'packages/simulator',
    'packages/validator',
    'packages/testgen',
    'runtime',
    'inspector',
    'packages/replicated',
    'packages/kv',
    'packages/nats',
    'packages/cluster',
    'packages/torture',
    'packages/experiments',
  ],
};

// These are not published. They may import every package above, and none of those imports them.
const published = Object.keys(ROOMS);
ROOMS['packages/test-support'] = published;
ROOMS['packages/bench'] = published;
ROOMS['packages/docs'] = [...published, 'packages/test-support'];

const all = Object.keys(ROOMS);
const pattern = (rooms) => `^(${rooms.join('|')})/`;

const forbidden = Object.entries(ROOMS).map(([room, allowed]) => ({
  name: `${room.replace('/', '-')}-imports`,
  comment: `${room} may import ${allowed.join(', ') || 'no other room'}`,
  severity: 'error',
  from: { path: `^${room}/(src|page|elements)/`, pathNot: '/test/' },
  to: { path: pattern(all.filter((other) => other !== room && !allowed.includes(other))) },
}));

/** What of the runtime needs a disk, a server or another part of Node. Its face in browsers is `runtime/src/browser.ts`. */
const ON_NODE =
  '^runtime/src/(index|wire-node|platform/node|faults/faulty-storage|storage/(?!(memory|storable|storage|storage-errors)[.])[^/]+|transport/(admission|certificates|cluster-key|credentials|dial|identify|listener|lobby|mutual-tls|options|trust|websocket|ws-frame|ws-socket)[.])';

module.exports = {
  forbidden: [
    ...forbidden,
    { name: 'no-circles', severity: 'error', from: {}, to: { circular: true } },
    {
      name: 'faces-only',
      comment: 'a room is reached by its package name, through what it exports, and not by a path into it',
      severity: 'error',
      // This holds for tests too. What they need beyond the exports comes from the test harnesses.
      from: { path: '^((?:packages/)?[^/]+)/', pathNot: '^packages/test-support/' },
      to: { path: pattern(all), pathNot: '^$1/', dependencyTypes: ['local'] },
    },
    {
      name: 'runs-in-browsers',
      comment: "machines, what they need, and what the inspector's page needs have no Node code",
      severity: 'error',
      from: {
        path: '^((machines|packages/(protocol|statechart|clocks|quorum|compiler))/src|inspector/src/pure|packages/files/src/text)/',
        pathNot: '/test/',
      },
      to: { dependencyTypes: ['core'] },
    },
    {
      name: 'runtime-runs-in-browsers',
      comment: 'what the face of the runtime in browsers reaches has no Node code; what differs is behind #platform',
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
      name: 'page-code-is-pure',
      comment: "the inspector's pure code runs in the page, so it does not import the server",
      severity: 'error',
      from: { path: '^inspector/src/pure/' },
      to: { path: '^inspector/src/(?!pure/)' },
    },
    {
      name: 'resolved',
      comment: 'every import leads somewhere',
      severity: 'error',
      from: {},
      to: { couldNotResolve: true },
    },
    {
      name: 'declared',
      comment: "what a room imports stands in its package.json; tests may use the workspace's tools",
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
    // The parser reads neither JSX, where the linter holds the same rule (biome.json), nor `await using`.
    // Example apps, and a program of the install test, import what they install elsewhere.
    exclude: {
      path: '(^|/)(dist|node_modules|[.]pages)/|^packages/(cli/template|cli/test/fixtures/embedding[.]ts|examples/apps)(/|$)|[.]tsx$|/await-using[.]test[.]ts$',
    },
    enhancedResolveOptions: {
      exportsFields: ['exports'],
      conditionNames: ['@synod/source', 'import', 'node', 'default', 'types'],
      extensions: ['.ts', '.tsx', '.mjs', '.js'],
    },
  },
};
