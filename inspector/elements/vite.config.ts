import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { defineConfig } from 'vite';
import { elkLicence } from '../elk-licence.ts';

const path = (relative: string): string => fileURLToPath(new URL(relative, import.meta.url));

/** Replaces ELK's bundle, which has a second copy of the worker. The manifests list the worker under `sideEffects`. */
const ELK_IN_PAGE = `import Elk from './elk-api.js';
import './elk-worker.min.js';
const { Worker } = globalThis[Symbol.for('synod.elk')].exports;
export default class extends Elk {
  constructor() {
    super({ workerFactory: () => new Worker() });
  }
}`;

// Builds self-contained modules that work without a bundler. Only React stays external.
export default defineConfig({
  root: path('.'),
  plugins: [
    elkLicence(),
    {
      name: 'elk-worker',
      load: (id) => (id.endsWith('elk.bundled.js') ? ELK_IN_PAGE : null),
      generateBundle() {
        const worker = readFileSync(path('../node_modules/elkjs/lib/elk-worker.min.js'));
        // The file runs as a classic worker and as an ES module, so it can export only through a global.
        const source = `(function (module, exports) {${worker}\n})((globalThis[Symbol.for('synod.elk')] = { exports: {} }), {});\n`;
        this.emitFile({ type: 'asset', fileName: 'elk-worker.min.js', source });
      },
    },
  ],
  define: { 'process.env.NODE_ENV': '"production"' },
  build: {
    outDir: '../dist/elements',
    emptyOutDir: true,
    target: 'es2022',
    minify: true,
    license: { fileName: 'LICENSES.md' },
    lib: { entry: { index: path('index.ts'), react: path('react.ts') }, formats: ['es'] },
    rolldownOptions: {
      external: ['react', './elk-worker.min.js'],
      makeAbsoluteExternalsRelative: false,
      output: { entryFileNames: '[name].js', chunkFileNames: '[name].js' },
    },
  },
});
