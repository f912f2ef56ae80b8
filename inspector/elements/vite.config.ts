import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { defineConfig, minifySync } from 'vite';
import { elkLicence } from '../elk-licence.ts';

const path = (relative: string): string => fileURLToPath(new URL(relative, import.meta.url));

// Builds self-contained modules that work without a bundler. Only React stays external.
export default defineConfig({
  root: path('.'),
  plugins: [
    {
      // Vite formats the modules of a library, which would add 0.6 MB to ELK.
      name: 'compact-elk',
      generateBundle(_options, { 'elk.bundled.js': elk }) {
        if (elk?.type === 'chunk')
          elk.code = minifySync(elk.fileName, elk.code, { compress: false, mangle: false }).code;
      },
    },
    elkLicence(),
    {
      name: 'elk-worker',
      generateBundle() {
        const source = readFileSync(path('../node_modules/elkjs/lib/elk-worker.min.js'));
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
      external: ['react'],
      output: { entryFileNames: '[name].js', chunkFileNames: '[name].js' },
    },
  },
});
