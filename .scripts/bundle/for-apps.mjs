// Plugins for the installed package: tree shaking, install size and licences.
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { decode, encode } from '@jridgewell/sourcemap-codec';
import { RolldownMagicString } from 'rolldown';
import { minifySync } from 'rolldown/utils';
import { root } from '../run.mjs';
import { withSlashes } from '../workspace.mjs';
import { isLibrary } from './libraries.mjs';

/**
 * Initializers that bundlers can drop without an annotation.
 * A wrapper would also cost functions and classes their inferred names.
 */
const PLAIN = /Function|Class|^Literal$|^Identifier$/;

/**
 * An app's bundler drops an unused file of a package without side effects, but keeps an unused `const x = f()` in a
 * file that it needs. A chunk has many modules, so this marks their constants as pure.
 */
export const pureConstants = () => ({
  name: 'pure-constants',
  renderChunk(code, { fileName }) {
    // Skip libraries: their constant initializers may have side effects.
    if (isLibrary(fileName)) return null;
    const text = new RolldownMagicString(code);
    const { body } = this.parse(code);
    for (const { expression, start } of body)
      if (expression?.callee?.name === '__name') text.appendLeft(start, '/* @__PURE__ */ ');
    for (const { id, init } of body.flatMap(({ declarations = [] }) => declarations)) {
      if (id.type !== 'Identifier' || !init || PLAIN.test(init.type)) continue;
      if (/\bawait\b/.test(code.slice(init.start, init.end))) continue;
      text.appendLeft(id.end + ' = '.length, '/* @__PURE__ */ (() => (').appendLeft(init.end, '))()');
    }
    // Each line stays where it is, so the source map still holds.
    return { code: text.toString(), map: null };
  },
});

/** Libraries get no source maps. ECharts is minified, which saves 0.6 MB. */
export const shrinkLibraries = () => ({
  name: 'small-libraries',
  generateBundle(_, files) {
    for (const [name, file] of Object.entries(files).filter(([name]) => isLibrary(name))) {
      if (file.type !== 'chunk') delete files[name];
      else if (name.includes('echarts')) file.code = minifySync(name, file.code, { module: true }).code;
      else file.code = file.code.replace(/^\/\/# sourceMappingURL=.*/m, '');
    }
  },
});

/** Keeps the files and lines of the source maps. Their columns and names would take 3 MB more. */
export const mapOnlyLines = () => ({
  name: 'map-only-lines',
  generateBundle(_, files) {
    const startsLine = ([, file, line], at, all) => at === 0 || file !== all[at - 1][1] || line !== all[at - 1][2];
    for (const file of Object.values(files).filter(({ fileName }) => fileName.endsWith('.js.map'))) {
      const map = JSON.parse(file.source);
      const lines = decode(map.mappings).map((segments) => segments.filter(startsLine).map((each) => each.slice(0, 4)));
      file.source = JSON.stringify({ ...map, names: [], mappings: encode(lines) });
    }
  },
});

/** Writes the licences and notices of all bundled libraries into one file. */
export const licences = () => ({
  name: 'licences',
  async generateBundle(_, files) {
    const ids = Object.values(files).flatMap(({ moduleIds = [] }) => moduleIds);
    const folders = new Set(
      ids.flatMap((id) => /^.*\/node_modules\/(@[^/]+\/)?[^/]+/.exec(withSlashes(id.replace(root, '')))?.[0] ?? []),
    );
    const sections = await Promise.all([...folders].sort().map((folder) => licenceOf(join(root, folder))));
    this.emitFile({ type: 'asset', fileName: '.package/LICENSES.md', source: sections.join('\n\n') });
  },
});

async function licenceOf(folder) {
  const { name, version, license } = JSON.parse(await readFile(join(folder, 'package.json'), 'utf8'));
  const all = (await readdir(folder, { recursive: true })).map(withSlashes);
  const files = all.filter((file) => /^(licenses\/)?(licen[cs]e(?!s$)|notice)[^/]*$/i.test(file)).sort();
  if (files.length === 0) throw new Error(`${name} is bundled, but has no file with its licence.`);
  const texts = await Promise.all(files.map((file) => readFile(join(folder, file), 'utf8')));
  return [`# ${name} ${version}${license ? ` (${license})` : ''}`, ...texts].join('\n\n');
}
