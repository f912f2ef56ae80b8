// Decides which modules share a file.
// Rolldown's own choice would mix packages, and would split each into dozens of files.
//
// Modules share a chunk if they have the same package, the same entries of that package import them, and they have the
// same needs: the libraries that they import, directly or not.
// Along an import the entries only grow and the needs only shrink, so chunks form no cycles.
import { withSlashes } from '../workspace.mjs';
import { libraryOf } from './libraries.mjs';

/** Libraries that nearly every module needs, and that run everywhere. */
const COMMON = /^(xstate|valibot|#platform)$/;

/** Modules that count as entries, so that `synod check` or a page loads them without the rest of their packages. */
const LOADED_ALONE = [
  'inspector/src/record/predicate-reads',
  'statechart/src/option-names',
  'statechart/src/realms',
  'testgen/src/findings/findings',
  'testgen/src/saved/file',
  'testgen/src/saved/run-secrets',
];

/**
 * Whether a module reads its own path. A chunk may hold only one such module, so that it can be written to that
 * module's folder.
 */
export const readsOwnPath = ({ code }) => /import\.meta\.(url|dirname|filename)/.test(code ?? '');

/**
 * Whether a module has a top-level side effect. It must not share a chunk with modules that an app may use without
 * it.
 */
const hasStatement = ({ code }) => /^(if|for|try) |^[\w.]+\(/m.test(code);

/**
 * An entry and its internal list count as one entry, so that the list does not split its chunks.
 * The list of secrets stays apart, because `synod/stored` loads it without the rest, which needs valibot.
 */
const mainEntryOf = (id) =>
  withSlashes(id)
    .replace(/\/protocol\/src\/(?!secrets)\w+\/internal\.ts$/, '/protocol/src/index.ts')
    .replace(/\/internal\.ts$/, '/index.ts');

/**
 * A plugin that reads the graph of modules, and `nameOf`, which then gives each module's chunk as a path without
 * extension.
 */
export function chunksOf({ entries, partOf, distPathOf }) {
  const names = new Map();
  function buildEnd(error) {
    if (error) return;
    const modules = new Map([...this.getModuleIds()].sort().map((id) => [id, this.getModuleInfo(id)]));
    const needsOf = needs(modules, partOf);
    const chunks = new Map();
    for (const [id, importers] of entriesByModule(entries, modules, partOf)) {
      // A module that nothing imports stays in its own entry.
      if (modules.get(id).importers.length === 0) continue;
      const key = JSON.stringify([[...new Set(importers.map(mainEntryOf))].sort(), needsOf(id)]);
      chunks.set(key, [...(chunks.get(key) ?? []), id]);
    }
    for (const ids of chunks.values()) {
      const first = ids.find((id) => readsOwnPath(modules.get(id))) ?? ids[0];
      for (const id of ids) names.set(id, `${distPathOf(first)}.chunk`);
    }
    nameLibraries(modules, partOf, names);
  }
  return { plugin: { name: 'chunks', buildEnd }, nameOf: (id) => names.get(id) ?? null };
}

/**
 * For each module, the entries of its own package that import it.
 * The target of an `import()` or of another package is an entry too.
 */
function entriesByModule(entries, modules, partOf) {
  const found = new Map();
  for (const [entry, { importers, dynamicImporters }] of modules) {
    const isImported = dynamicImporters.length > 0 || importers.some((id) => partOf(id) !== partOf(entry));
    const isListed = entries.includes(entry) || LOADED_ALONE.some((path) => withSlashes(entry).endsWith(`/${path}.ts`));
    if (!partOf(entry) || !(isImported || importers.length === 0 || isListed)) continue;
    // The loop also visits the ids that it adds to the set.
    const reached = new Set([entry]);
    for (const id of reached) {
      found.set(id, [...(found.get(id) ?? []), entry]);
      for (const next of modules.get(id).importedIds) if (partOf(next) === partOf(entry)) reached.add(next);
    }
  }
  return found;
}

function needs(modules, partOf) {
  const known = new Map();
  return function needsOf(id) {
    if (!partOf(id)) return COMMON.test(id) ? [] : [libraryOf(id)];
    if (!known.has(id)) {
      const info = modules.get(id);
      const all = [...(readsOwnPath(info) || hasStatement(info) ? [id] : []), ...info.importedIds.flatMap(needsOf)];
      known.set(id, [...new Set(all)].sort());
    }
    return known.get(id);
  };
}

/** Gives each bundled library a chunk, with the libraries that it needs, in the first package that imports it. */
function nameLibraries(modules, partOf, names) {
  const isBundled = (id) => !partOf(id) && typeof modules.get(id)?.code === 'string';
  const name = (id, chunk) => {
    if (names.has(id) || !isBundled(id)) return;
    names.set(id, chunk);
    for (const next of modules.get(id).importedIds) name(next, chunk);
  };
  const homes = new Map();
  for (const [importer, { importedIds }] of [...modules].filter(([id]) => partOf(id)))
    for (const id of importedIds.filter(isBundled)) {
      const library = libraryOf(id);
      if (!homes.has(library)) homes.set(library, partOf(importer).to);
      name(id, `${homes.get(library)}/dist/libraries/${library.replace('@', '').replace('/', '-')}.chunk`);
    }
}
