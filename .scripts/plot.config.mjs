// For Vite: bundles the parts of ECharts that the pictures use into the installed package. As a dependency, ECharts would take 60 MB.
import { readFileSync } from 'node:fs';

/** ECharts wants these kept beside its licence. */
const NOTICES = ['NOTICE', 'licenses/LICENSE-d3'];

export default {
  define: { 'process.env.NODE_ENV': '"production"' },
  plugins: [
    {
      name: 'notices',
      generateBundle() {
        for (const fileName of NOTICES)
          this.emitFile({
            type: 'asset',
            fileName,
            source: readFileSync(`packages/experiments/node_modules/echarts/${fileName}`),
          });
      },
    },
  ],
  build: {
    outDir: '.package/experiments/dist/plot',
    emptyOutDir: false,
    target: 'es2022',
    license: { fileName: 'LICENSES.md' },
    lib: { entry: 'packages/experiments/dist/plot/chart.js', formats: ['es'], fileName: 'chart' },
    rolldownOptions: { output: { minify: true } },
  },
};
