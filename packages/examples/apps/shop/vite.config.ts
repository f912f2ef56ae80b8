import { getRequestListener } from '@hono/node-server';
import { defineConfig, type Plugin } from 'vite';

/** Runs the API and the dashboard inside the dev server, and loads the API again after an edit. */
const backend: Plugin = {
  name: 'backend',
  apply: (_config, { mode }) => mode === 'development',
  async configureServer(vite) {
    const handle = getRequestListener(async (request) => (await vite.ssrLoadModule('/instance.ts')).api(request));
    vite.middlewares.use('/api/orders', handle);
    await vite.ssrLoadModule('/instance.ts');
    await vite.ssrLoadModule('/dashboard.ts');
  },
  async handleHotUpdate({ server }) {
    // Vite logs a failure. A throw would also cover the page with an error that outlasts its repair.
    await server.ssrLoadModule('/instance.ts').catch(() => {});
  },
};

export default defineConfig({
  plugins: [backend],
  clearScreen: false,
  // Other instances may be serving the folder while this one builds.
  build: { emptyOutDir: false },
  // The dev server must not serve the stored orders as files.
  server: { host: '127.0.0.1', fs: { allow: ['index.html', 'page', 'node_modules'] } },
});
